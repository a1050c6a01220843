// SPDX-License-Identifier: Apache-2.0
#include "findings/codes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <sstream>

namespace raftperf::conclude {

Codes::Codes(std::string_view cell) {
  std::istringstream words{std::string(cell)};
  for (std::string code; words >> code;) {
    add(code);
  }
}

std::string Codes::cell() const { return fmt::format("{}", fmt::join(codes_, " ")); }

bool Codes::has(std::string_view code) const noexcept {
  return std::ranges::find(codes_, code) != codes_.end();
}

bool Codes::any_means(InSearch meaning) const noexcept {
  return std::ranges::any_of(codes_, [meaning](const std::string& code) {
    return definition_of(code).in_search == meaning;
  });
}

std::string Codes::first_with(Effect effect) const {
  const auto found = std::ranges::find_if(
      codes_, [effect](const std::string& code) { return definition_of(code).effect == effect; });
  return found == codes_.end() ? "" : *found;
}

}  // namespace raftperf::conclude
