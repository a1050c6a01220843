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
  std::uint64_t faults = 0;                  ///< Confirmed faults.
  std::optional<std::uint64_t> elections{};  ///< None if they cannot be observed.
  /// A lower bound on the installed snapshots; none if they cannot be observed.
  std::optional<std::uint64_t> snapshots{};
  std::uint64_t writes = 0;             ///< Acknowledged writes.
  std::set<std::string_view> tested{};  ///< `fault::Kind::tests` of the confirmed faults.
  bool has_history = false;             ///< Reads were checked too.
  /// What the round with the widest check left out: `SafetyRecord::not_checked`.
  std::string not_checked{};
  /// The number of episodes in which both faults of a pair were confirmed.
  std::map<Pair, std::uint64_t> episodes{};
  std::map<std::string, std::uint64_t> variations{};  ///< The number of rounds with each variation.

  /// REQUIRES: the run has passed, and its logs are still there.
  void add(const RandomRound& round, const run::Plan& plan, const RunReport& report);
};

std::uint64_t confirmed_faults(const record::RunRecord& record);

/// Why a run without a failure proves nothing; empty if it passed.
std::string caveat_about(const run::SessionResult& result);

}  // namespace raftperf::experiment
