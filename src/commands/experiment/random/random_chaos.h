// SPDX-License-Identifier: Apache-2.0
//
// `chaos --random` runs new rounds until its time is over, and follows up each different failure
// beside them. It ends with the stalls, which it repeats alone.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "experiment/random/follow_up.h"
#include "experiment/random/random_evidence.h"
#include "experiment/random/random_plan.h"
#include "experiment/random/symptom.h"
#include "experiment/series/series.h"

namespace raftperf::experiment {

/// A run in which the system failed. Its directory is kept, and has a repeat.toml.
struct FailedRun {
  RandomRound round;
  std::filesystem::path folder;
  HitRate rate{};  ///< How often the repetitions of its round failed.
  std::optional<conclude::Statement> statement{};  ///< Its own, if it is not the first run.
  /// The knobs that differed from their defaults, and the server's flags, without credentials.
  std::string settings{};
};

/// One of the distinct failures that the rounds have shown.
struct RandomFinding {
  enum class Status : std::uint8_t {
    kFailed,
    kUndecided,  ///< A stall that was seen only beside other rounds.
    kExplained,  ///< A stall seen only beside other rounds, and always caused by the machine.
  };

  Symptom symptom;
  FailedRun first;
  /// The round in which the failure first occurred. A repetition has its original's number.
  std::uint64_t number = 0;
  bool is_of_repetition = false;
  load::Duration found_after{0};
  std::uint64_t count = 0;  ///< The number of rounds that showed it, without repetitions.
  Status status = Status::kFailed;
  std::uint64_t tries_alone = 0;
  /// A failed run with fewer kinds of fault, or fewer variations.
  std::optional<FailedRun> reduced{};
  std::vector<std::string> needed{};  ///< Variations without which it did not occur.

  [[nodiscard]] const FailedRun& smallest() const { return reduced ? *reduced : first; }
};

struct RandomOutcome {
  std::string version{};
  std::uint64_t rounds = 0;  ///< All rounds, including those that failed.
  std::uint64_t faults = 0;  ///< The confirmed faults of all rounds.
  std::size_t jobs = 0;      ///< The most rounds that ran at a time.
  RandomEvidence evidence{};
  std::uint64_t undecided = 0;  ///< Rounds that neither passed nor failed.
  /// Whether an undecided round had unreadable data. `caveat` then describes that round.
  bool has_unreadable_data = false;
  std::string caveat{};                   ///< Why the first undecided round proves nothing.
  std::filesystem::path caveat_folder{};  ///< That round's directory; empty if it has no logs.
  std::uint64_t slow_stops = 0;           ///< Nodes that had to be killed after SIGTERM.
  std::uint64_t refused_starts = 0;       ///< Starts that a node refused after a torn write.
  std::vector<std::string> left_out{};
  /// Sorted: failures before unconfirmed stalls, then new before known, then violations first.
  std::vector<RandomFinding> findings{};
  std::optional<Ending> ending{};  ///< Why the rounds could not go on.
  std::string trouble{};           ///< A file that could not be written.
  bool is_interrupted = false;
  /// The statements of `Series::completed`, without the failures.
  conclude::Statements of_series{};
};

/// Starts no run whose load would end after `within`, except the first, and one for each
/// unconfirmed stall. `out` must be empty, and keeps only runs that failed or were undecided.
/// `step` gets a line before each run.
RandomOutcome run_random_chaos(RandomPlan plan, load::Duration within,
                               const std::filesystem::path& out, const Context& context,
                               const cluster::Notice& step);

}  // namespace raftperf::experiment
