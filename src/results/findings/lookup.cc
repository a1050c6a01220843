// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "findings/table.h"

namespace raftperf::conclude {
namespace {

constexpr auto kEffectNames = std::to_array<std::string_view>(
    {"violation", "failure", "interrupted", "unfinished", "usage", "no_cluster", "invalid",
     "overloaded", "slow", "not_written", "cut_short", "result", "suspect"});
static_assert(kEffectNames.size() == static_cast<std::size_t>(Effect::kSuspect) + 1);

}  // namespace

std::string_view to_string(Effect effect) noexcept {
  return kEffectNames[static_cast<std::size_t>(effect)];
}

std::optional<Effect> parse_effect(std::string_view text) noexcept {
  const auto* found = std::ranges::find(kEffectNames, text);
  return found == kEffectNames.end()
             ? std::nullopt
             : std::optional(static_cast<Effect>(found - kEffectNames.begin()));
}

const Definition* find_definition(std::string_view code) noexcept {
  const auto all = definitions();
  const auto found = std::ranges::find(all, code, &Definition::code);
  return found == all.end() ? nullptr : &*found;
}

Definition definition_of(std::string_view code) noexcept {
  const Definition* known = find_definition(code);
  return known != nullptr ? *known
                          : Definition{.code = code, .effect = Effect::kSuspect, .words = code};
}

bool is_machine_pause(std::string_view code) noexcept {
  return code == "machine_pauses" || code == "quota_pauses";
}

std::string_view advice_for(const Definition& definition, Circumstances circumstances) noexcept {
  for (const Advice& advice : definition.advice) {
    if (!advice.text.empty() && (advice.when & ~circumstances) == 0) {
      return advice.text;
    }
  }
  return "";
}

}  // namespace raftperf::conclude
