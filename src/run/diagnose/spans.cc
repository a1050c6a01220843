// SPDX-License-Identifier: Apache-2.0
#include "diagnose/spans.h"

#include <algorithm>

#include "base/collections.h"

namespace raftperf::diagnose {

Spans::Spans(std::vector<Span> spans) {
  std::ranges::sort(spans, {}, &Span::from);
  for (const Span& span : spans) {
    if (spans_.empty() || span.from > spans_.back().to) {
      spans_.push_back(span);
    }
    spans_.back().to = std::max(spans_.back().to, span.to);
  }
}

std::span<const Span> Spans::touching(Span other) const {
  const auto first = std::ranges::lower_bound(spans_, other.from, {}, &Span::to);
  return {first, std::ranges::upper_bound(first, spans_.end(), other.to, {}, &Span::from)};
}

double Spans::overlap(Span other) const {
  return sum_of<double>(touching(other), [&](const auto& span) {
    return std::min(span.to, other.to) - std::max(span.from, other.from);
  });
}

}  // namespace raftperf::diagnose
