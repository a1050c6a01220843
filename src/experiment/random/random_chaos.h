// SPDX-License-Identifier: Apache-2.0
//
// `chaos --random` has three phases. It hunts until a round fails, repeats that round to measure
// how often it fails, and then reduces it to the kinds of fault that the failure needs.
#pragma once

#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "experiment/random/random_plan.h"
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
};

/// A run in which the system failed. Its directory is kept, and has a repeat.toml.
struct FailedRun {
  RandomRound round;
  record::RunRecord record;
  std::filesystem::path folder;
  std::uint64_t tries = 0;  ///< Repetitions, without this run itself.
  std::uint64_t hits = 0;   ///< Those that failed, in whatever way.
  bool is_repetition = false;
};

struct RandomOutcome {
  std::string version{};
  std::uint64_t rounds = 0;  ///< Including the one that failed.
  RandomEvidence evidence{};
  std::uint64_t undecided = 0;           ///< Rounds that neither passed nor failed.
  std::string doubt{};                   ///< The reason for the first of them.
  std::filesystem::path doubt_folder{};  ///< Of that round; empty if it has no logs.
  std::uint64_t slow_stops = 0;          ///< Nodes that had to be killed after SIGTERM.
  std::vector<std::string> left_out{};
  /// The first run with each kind of failure, of the failed round or its repetitions. A violation
  /// of safety leads.
  std::vector<FailedRun> failures{};
  std::optional<FailedRun> reduced{};  ///< The leading failure with fewer kinds of fault.
  std::optional<Ending> ending{};      ///< Why the rounds could not go on.
  std::string trouble{};               ///< A file that could not be written.
  bool is_interrupted = false;
  conclude::Statements of_series{};  ///< By `Series::completed`.
};

/// "safety_violated", the code of the system's first failure, or empty. The validity of the
/// measurement plays no part.
std::string failure_code(const record::RunRecord& record);

/// Starts no run whose load would end after `within`, except the first. `out` must be empty, and
/// keeps only runs that failed or were undecided. `step` gets a line before each run.
RandomOutcome run_random_chaos(RandomPlan plan, load::Duration within,
                               const std::filesystem::path& out, const Context& context,
                               const cluster::Notice& step);

}  // namespace raftperf::experiment
