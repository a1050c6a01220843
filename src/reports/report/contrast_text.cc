// SPDX-License-Identifier: Apache-2.0
#include "report/contrast_text.h"

#include <fmt/format.h>

#include <cmath>

namespace raftperf::report {

std::string factor_text(double factor) {
  return factor >= 999.5 ? fmt::format("{:.0e}", factor)
                         : fmt::format("{:.{}f}", factor,
                                       factor < 0.1  ? 3
                                       : factor < 10 ? 2
                                                     : 0);
}

std::string ratio_text(const analysis::Contrast& contrast) {
  const auto [low, high] = contrast.interval.value_or(analysis::Shift::Interval{0, HUGE_VAL});
  if (std::isinf(high)) {
    return low > 0 ? "at least " + factor_text(low) : "-";
  }
  return low > 0 ? fmt::format("{} ({} to {})", factor_text(*contrast.change), factor_text(low),
                               factor_text(high))
                 : "at most " + factor_text(high);
}

std::string margin_text() { return fmt::format("within {:g} %", 100 * analysis::kEqualMargin); }

Cell comparison_cell(analysis::Verdict verdict) {
  return {std::string(to_string(verdict)),
          verdict == analysis::Verdict::kUnresolved ? Tone::kQuiet : Tone::kPlain};
}

}  // namespace raftperf::report
