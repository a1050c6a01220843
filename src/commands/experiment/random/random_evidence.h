// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "experiment/random/random_round.h"
#include "experiment/series/series.h"

namespace raftperf::experiment {

/// What the rounds that passed have exercised.
struct RandomEvidence {
  std::uint64_t rounds = 0;
  std::uint64_t faults = 0;                  ///< Confirmed.
  std::optional<std::uint64_t> elections{};  ///< None if they cannot be observed.
  std::optional<std::uint64_t> snapshots{};  ///< At least so many were installed. Likewise.
  std::uint64_t writes = 0;                  ///< Acknowledged.
  std::set<std::string_view> tested{};       ///< `fault::Kind::tests` of the confirmed faults.
  bool has_history = false;                  ///< Reads were checked too.
  /// What the round with the widest check left out: `SafetyRecord::not_checked`.
  std::string not_checked{};
  std::map<Pair, std::uint64_t> episodes{};           ///< In which both faults were confirmed.
  std::map<std::string, std::uint64_t> variations{};  ///< With the number of their rounds.

  /// REQUIRES: the run has passed, and its logs are still there.
  void add(const RandomRound& round, const run::Plan& plan, const RunReport& report);
};

std::uint64_t confirmed_faults(const record::RunRecord& record);

/// Why a run without a failure proves nothing; empty if it passed.
std::string caveat_about(const run::SessionResult& result);

}  // namespace raftperf::experiment
