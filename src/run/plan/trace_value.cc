// SPDX-License-Identifier: Apache-2.0
#include "plan/trace_value.h"

#include <algorithm>
#include <cmath>
#include <string_view>

#include "base/text_input.h"
#include "base/units.h"
#include "plan/column_names.h"

namespace raftperf::run {
namespace {

constexpr std::string_view kDigits = "0123456789";

/// The size of a mark at the start of `text` that three digits follow; 0 if there is none.
std::size_t group_mark_size(std::string_view text) {
  for (const std::string_view mark : {"'", " ", "\u00A0", "\u2019", "\u202F"}) {
    if (text.starts_with(mark) &&
        std::min(text.find_first_not_of(kDigits, mark.size()), text.size()) == mark.size() + 3) {
      return mark.size();
    }
  }
  return 0;
}

}  // namespace

std::optional<TraceValue> parse_trace_value(const std::string& cell) {
  TraceValue value{.digits = cell};
  auto number = parse_digits<double>(cell);
  if (!number) {
    value.digits.clear();
    std::string_view rest = cell;
    for (bool has_more = true; has_more;) {
      const std::size_t size = std::min(rest.find_first_not_of("0123456789.,eE+-"), rest.size());
      const std::size_t mark = size > 0 && size <= 3 ? group_mark_size(rest.substr(size)) : 0;
      const bool is_grouped = mark > 0 && rest.find_first_not_of(kDigits) == size;
      value.digits += rest.substr(0, size);
      rest.remove_prefix(size + (is_grouped ? mark : 0));
      has_more = is_grouped;
    }
    if (const std::string unit(strip_blanks(rest)); !unit.empty()) {
      value.per = rate_unit_of(unit.starts_with('/') ? "ops" + unit : unit);
      if (!value.per) {
        return std::nullopt;
      }
    }
    std::string digits = value.digits;
    std::ranges::replace(digits, ',', '.');
    number = parse_digits<double>(digits);
  }
  if (!number || !std::isfinite(*number) || *number < 0) {
    return std::nullopt;
  }
  value.number = *number;
  return value;
}

}  // namespace raftperf::run
