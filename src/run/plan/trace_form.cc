// SPDX-License-Identifier: Apache-2.0
#include "plan/trace_form.h"

#include <algorithm>

#include "base/units.h"
#include "plan/timestamp.h"

namespace raftperf::run {

Result<void> TraceForm::set(const TraceOption& option) {
  constexpr std::array<std::string_view, 5> kMeanings{"times", "gaps", "rates", "counts",
                                                      "counter"};
  const auto& [name, value] = option;
  if (name == "arrival-as") {
    meaning = static_cast<Meaning>(std::ranges::find(kMeanings, value) - kMeanings.begin());
  } else if (name == "arrival-missing") {
    missing = value == "zero" ? Missing::kZero : Missing::kHold;
  } else if (name == "arrival-unit") {
    unit = parse_time_unit(value);
    if (!unit) {
      return Error::invalid(
          "--arrival-unit {}: expected d, h, min, s, ms, us, ns or ticks, or a "
          "multiple such as 5min",
          in_quotes(value));
    }
  } else if (name == "arrival-where") {
    where = value;
    if (where.find('=') == std::string::npos) {
      return Error::invalid("--arrival-where {}: expected COLUMN=VALUE", in_quotes(value))
          .advise("example: label=put");
    }
  } else {
    (name == "arrival-column" ? column : name == "arrival-time" ? time : series) = value;
  }
  return {};
}

}  // namespace raftperf::run
