// SPDX-License-Identifier: Apache-2.0
#include "base/number_lists.h"

#include <cstdint>

#include "base/numbers.h"
#include "base/units.h"

namespace raftperf {

std::optional<std::string> as_one_number(std::string_view list) {
  constexpr std::size_t kDigitsMax = 7;       // Nobody means 100,200,500 as one number.
  constexpr std::size_t kWholeDigitsMax = 2;  // 500,1k is an ordinary list.
  std::string digits(list);
  const std::size_t commas = std::erase(digits, ',');
  if (commas == 0 || digits.empty()) {
    return std::nullopt;
  }
  const bool has_unit = std::string_view("kKM").find(digits.back()) != std::string_view::npos;
  const auto number = parse_digits<std::uint64_t>(
      std::string_view(digits).substr(0, digits.size() - (has_unit ? 1 : 0)));
  if (!number) {
    return std::nullopt;
  }
  if (!has_unit) {
    const bool is_grouped = digits.size() <= kDigitsMax && report::count_text(*number) == list;
    return is_grouped ? std::optional(digits) : std::nullopt;
  }
  const std::size_t comma = list.find(',');
  return commas == 1 && comma <= kWholeDigitsMax ? std::optional(digits.insert(comma, "."))
                                                 : std::nullopt;
}

}  // namespace raftperf
