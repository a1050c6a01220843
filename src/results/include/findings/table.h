// SPDX-License-Identifier: Apache-2.0
//
// Every finding is defined once, in table.cc. The code that observes one names only its code and
// what it measured.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace raftperf::conclude {

/// Whose problem a finding is. Only the first three can make a measurement SUSPECT.
enum class Subject : std::uint8_t { kLoadGenerator, kEnvironment, kConfiguration, kSystem };

/// What a finding does to verdicts and to the exit status. An earlier one takes precedence.
enum class Effect : std::uint8_t {
  kViolation,
  kFailure,
  kInterrupted,
  kUnfinished,  ///< Something that the user asked for was not completed.
  kUsage,
  kNoCluster,
  kInvalid,
  kOverloaded,
  kSlow,
  kNotWritten,
  kCutShort,  ///< A stored result was cut short. That is stated first, and fails nothing.
  kResult,
  kSuspect,
};

/// As in the record: "violation", "invalid", "suspect", ...
std::string_view to_string(Effect effect) noexcept;
std::optional<Effect> parse_effect(std::string_view text) noexcept;

/// What a finding means for a trial of a capacity search, and for the points that follow.
enum class InSearch : std::uint8_t {
  kCounts,
  kOnlyWorse,        ///< It can only raise latency, so even an INVALID trial passes or fails.
  kDisturbs,         ///< The trial's pass is left out.
  kSpoils,           ///< An INVALID trial decides nothing.
  kReplacesCluster,  ///< Later trials get new nodes.
  kEndsSystem,       ///< Later trials of this system would end in the same way.
  kEndsCommand,      ///< No more load may be sent.
};

/// What is true of a run and decides which advice fits it. A set of the flags below.
using Circumstances = std::uint32_t;
inline constexpr Circumstances kAlways = 0;
inline constexpr Circumstances kClosedLoop = 1U << 0U;
inline constexpr Circumstances kSharedCore = 1U << 1U;  ///< The client has no core of its own.
inline constexpr Circumstances kAutoWarmup = 1U << 2U;
inline constexpr Circumstances kExternal = 1U << 3U;   ///< raftperf did not start the cluster.
inline constexpr Circumstances kRefusing = 1U << 4U;   ///< It refused everything until the end.
inline constexpr Circumstances kDisrupted = 1U << 5U;  ///< It lost a node or its leader.
inline constexpr Circumstances kSynced = 1U << 6U;     ///< raftperf started it with synced logs.

struct Advice {
  Circumstances when = kAlways;
  std::string_view text;
};

struct Definition {
  std::string_view code;
  Subject subject = Subject::kConfiguration;
  Effect effect = Effect::kInvalid;
  InSearch in_search = InSearch::kSpoils;
  std::string_view words;  ///< A clause: "the leader changed".
  /// The first whose circumstances all hold applies. A finding may have none.
  std::array<Advice, 5> advice{};
};

/// Among findings that compete for the one piece of advice, the earlier wins: a cause stands
/// before its symptoms, and both before caveats.
std::span<const Definition> definitions() noexcept;

/// Null for a code that this release does not know.
const Definition* find_definition(std::string_view code) noexcept;

/// The definition of a code from a stored result. An unknown code stands for itself and spoils a
/// trial.
Definition definition_of(std::string_view code) noexcept;

/// Whether the finding is that a whole machine stood still.
bool is_machine_pause(std::string_view code) noexcept;

/// Empty if there is none.
std::string_view advice_for(const Definition& definition, Circumstances circumstances) noexcept;

/// docs/FINDINGS.md.
std::string findings_reference();

}  // namespace raftperf::conclude
