// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>
#include <vector>

namespace raftperf::diagnose {

struct Span {
  double from = 0;
  double to = 0;

  [[nodiscard]] double length() const noexcept { return to - from; }
};

/// The union of some spans of time.
class Spans {
 public:
  explicit Spans(std::vector<Span> spans);

  /// The disjoint spans, in order.
  [[nodiscard]] const std::vector<Span>& all() const noexcept { return spans_; }
  /// The spans that have a point in common with `other`.
  [[nodiscard]] std::span<const Span> touching(Span other) const;
  /// How much of `other` they cover.
  [[nodiscard]] double overlap(Span other) const;

 private:
  std::vector<Span> spans_;
};

}  // namespace raftperf::diagnose
