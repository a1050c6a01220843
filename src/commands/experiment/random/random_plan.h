// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "experiment/random/random_round.h"
#include "experiment/systems.h"
#include "plan/plan.h"
#include "plan/settings.h"

namespace raftperf::experiment {

/// Converts the rounds of `chaos --random` into runs of one system. The user's options win over
/// those of a round.
struct RandomPlan {
  std::string system;  ///< The name or path that the user passed.
  Options flags;
  std::uint64_t seed = 0;
  std::string name{};  ///< The system's name in its records.
  bool has_uniform_profile = false;
  bool has_store_by_flags = false;  ///< The user's options choose profile `kv` for every round.
  RoundConfig config{};
  /// The knobs for fast elections, without those that the user set.
  run::Settings fast_elections{};
  /// The slower values of those knobs, for `RoundConfig::has_slow_timers`.
  run::Settings slow_elections{};
  std::map<std::string, cluster::SystemDescriptor::Defect> defects{};
  std::size_t jobs = 1;  ///< Rounds at a time; 0: as many as the machine bears.
  bool runs_on_jvm = false;
  std::vector<std::string> left_out{};  ///< What the rounds cannot use, each with its reason.

  [[nodiscard]] RandomRound round(std::uint64_t number) const;
  /// What these variations set: "log_store=boltdb".
  [[nodiscard]] std::string settings_text(const std::vector<std::string>& variations) const;
  [[nodiscard]] Result<run::Plan> run_of(const RandomRound& round, const Place& place) const;
  /// A file for `raftperf run --config` that repeats the run, without its credentials.
  [[nodiscard]] std::string config_of(const run::Plan& run) const;
};

/// What the user has chosen beside the options of a run.
struct RandomChoices {
  std::uint64_t seed = 0;
  std::size_t jobs = 0;
  std::vector<std::string> without{};  ///< Kinds of fault.
};

/// Finds out which faults and checks are possible. It is an error if no fault is.
/// REQUIRES: the process has one thread, so that it can get namespaces.
Result<RandomPlan> plan_random(const std::string& system, const Options& flags,
                               const RandomChoices& choices, const Place& place);

}  // namespace raftperf::experiment
