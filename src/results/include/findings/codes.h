// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "findings/table.h"

namespace raftperf::conclude {

/// The findings of a stored result. A code may be one that this release does not know.
class Codes {
 public:
  Codes() = default;
  /// Parses a cell of a sweep table, which has a blank between the codes.
  explicit Codes(std::string_view cell);
  [[nodiscard]] std::string cell() const;

  void add(std::string code) { codes_.push_back(std::move(code)); }
  [[nodiscard]] const std::vector<std::string>& all() const noexcept { return codes_; }

  [[nodiscard]] bool has(std::string_view code) const noexcept;
  /// Whether one of them has this meaning for a search.
  [[nodiscard]] bool any_means(InSearch meaning) const noexcept;
  /// The first with this effect; empty if there is none.
  [[nodiscard]] std::string first_with(Effect effect) const;

  friend bool operator==(const Codes&, const Codes&) = default;

 private:
  std::vector<std::string> codes_;
};

}  // namespace raftperf::conclude
