// SPDX-License-Identifier: Apache-2.0
//
// `chaos --random` hunts with new rounds until its time is over, and follows up each different
// failure beside them. It ends with the stalls, which it repeats alone.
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
  HitRate rate{};  ///< Of its round's repetitions.
};

/// One of the different failures of a search.
struct RandomFinding {
  enum class Status : std::uint8_t {
    kFailed,
    kUndecided,  ///< A stall that was seen only beside other rounds.
    kExplained,  ///< Likewise, and the machine was to blame each time.
  };

  Symptom symptom;
  FailedRun first;
  std::uint64_t number = 0;  ///< Of the round that it was first seen in, or in a repetition of.
  bool is_of_repetition = false;
  load::Duration found_after{0};
  std::uint64_t count = 0;  ///< Of the rounds that showed it, without repetitions.
  Status status = Status::kFailed;
  std::uint64_t tries_alone = 0;
  std::optional<FailedRun> reduced{};  ///< With fewer kinds of fault, or fewer variations.
  std::vector<std::string> needed{};   ///< Variations without which it did not occur.

  [[nodiscard]] const FailedRun& smallest() const { return reduced ? *reduced : first; }
};

struct RandomOutcome {
  std::string version{};
  std::uint64_t rounds = 0;  ///< Including those that failed.
  std::uint64_t faults = 0;  ///< Confirmed, in all those rounds.
  std::size_t jobs = 0;      ///< The most that ran at a time.
  RandomEvidence evidence{};
  std::uint64_t undecided = 0;            ///< Rounds that neither passed nor failed.
  bool has_unreadable_data = false;       ///< In one of them, which is then the one described.
  std::string caveat{};                   ///< The reason for the first of them.
  std::filesystem::path caveat_folder{};  ///< Of that round; empty if it has no logs.
  std::uint64_t slow_stops = 0;           ///< Nodes that had to be killed after SIGTERM.
  std::uint64_t refused_starts = 0;       ///< After a torn write.
  std::vector<std::string> left_out{};
  /// Failures before stalls that are in doubt; then the new ones first, and violations among them.
  std::vector<RandomFinding> findings{};
  std::optional<Ending> ending{};  ///< Why the rounds could not go on.
  std::string trouble{};           ///< A file that could not be written.
  bool is_interrupted = false;
  conclude::Statements of_series{};  ///< By `Series::completed`, without the failures.
};

/// Starts no run whose load would end after `within`, except the first, and one for each stall that
/// is in doubt. `out` must be empty, and keeps only runs that failed or were undecided. `step` gets
/// a line before each run.
RandomOutcome run_random_chaos(RandomPlan plan, load::Duration within,
                               const std::filesystem::path& out, const Context& context,
                               const cluster::Notice& step);

}  // namespace raftperf::experiment
