// SPDX-License-Identifier: Apache-2.0
//
// The verdicts of a run and their released spellings. kNone, spelled "", means not judged.
#pragma once

#include <fmt/format.h>

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace raftperf {

/// Whether the load generator did what it claims. A later value is worse.
enum class RigStatus : std::uint8_t { kNone, kValid, kSuspect, kInvalid };

/// Whether the cluster sustained the load.
enum class LoadStatus : std::uint8_t {
  kNone,
  kCarried,
  kOverloaded,  ///< A result, not a mistake.
  kFaulted,     ///< A planned fault ran: drops, unknowns and leader changes are results.
};

enum class SafetyStatus : std::uint8_t { kNone, kOk, kViolated, kUndecided };
enum class VerificationStatus : std::uint8_t { kNone, kPassed, kFailed, kNotDone };

using Spellings = std::array<std::string_view, 4>;
constexpr Spellings spellings(RigStatus) { return {"", "VALID", "SUSPECT", "INVALID"}; }
constexpr Spellings spellings(LoadStatus) { return {"", "CARRIED", "OVERLOADED", "FAULTED"}; }
constexpr Spellings spellings(SafetyStatus) { return {"", "ok", "violated", "undecided"}; }
constexpr Spellings spellings(VerificationStatus) { return {"", "passed", "failed", "not_done"}; }

template <typename T>
concept VerdictEnum = std::is_enum_v<T> && requires(T value) {
  spellings(value);
};

template <VerdictEnum Status>
constexpr std::string_view to_string(Status status) noexcept {
  return spellings(status)[static_cast<std::size_t>(status)];
}

template <VerdictEnum Status>
constexpr std::optional<Status> parse_verdict(std::string_view text) noexcept {
  for (std::size_t i = 0; i < spellings(Status{}).size(); ++i) {
    if (to_string(static_cast<Status>(i)) == text) {
      return static_cast<Status>(i);
    }
  }
  return std::nullopt;
}

}  // namespace raftperf

template <raftperf::VerdictEnum Status>
struct fmt::formatter<Status> : fmt::formatter<fmt::string_view> {
  template <typename Context>
  auto format(Status status, Context& context) const {
    return fmt::formatter<fmt::string_view>::format(raftperf::to_string(status), context);
  }
};
