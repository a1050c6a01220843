// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/generator.h"
#include "base/result.h"
#include "engine/run.h"
#include "plan/load_request.h"
#include "record/run_record.h"

namespace raftperf::verify {

/// One thing that has to hold if the figures of a system are to be trusted.
struct Check {
  enum class Outcome {
    kPassed,
    kFailed,
    kUndecided,  ///< This machine, or what is installed on it, cannot tell. Not a pass.
  };

  struct Attempt {
    Outcome outcome = Outcome::kFailed;
    std::string measured;
  };

  std::string name;
  std::string expected;
  std::string measured;
  std::string published{};  ///< By the original's rigs, for comparison; "" if it has none.
  Outcome outcome = Outcome::kUndecided;
  std::string remark{};             ///< Why it is undecided or has failed, or what limits a pass.
  std::vector<Attempt> attempts{};  ///< All of them, in order; empty if it is never repeated.
};

/// The check with its outcome: undecided if there is a reason for that.
inline Check decided(Check check, bool passed, const std::string& undecided_because) {
  check.remark = undecided_because;
  check.outcome = !undecided_because.empty() ? Check::Outcome::kUndecided
                  : passed                   ? Check::Outcome::kPassed
                                             : Check::Outcome::kFailed;
  return check;
}

/// The figures that were published with the checks, sweep/published/*.csv.
class Published {
 public:
  explicit Published(std::filesystem::path folder) : folder_(std::move(folder)) {}

  /// The figure of a system, as "7.9"; for one that was not published the range of those
  /// that were, as "1.9 to 13.8"; "" if there is no such table.
  [[nodiscard]] std::string figure(const std::string& table, const std::string& column,
                                   const std::string& system) const;

 private:
  std::filesystem::path folder_;
};

/// A run that a check needs.
struct Step {
  std::string name;  ///< Of its folder.
  run::LoadRequest request;
};

/// One second of a run's window.
struct Second {
  std::uint64_t scheduled = 0;
  std::uint64_t sent = 0;
  std::uint64_t ok_by_completion = 0;
  std::uint64_t slow = 0;  ///< Answers that took at least `kSlow`.
  std::uint64_t ok = 0;    ///< Of those due in this second, as is the median.
  std::optional<std::int64_t> p50_ns{};
};

/// Half of a leader's stop: an answer this slow must have waited for the stopped leader.
inline constexpr load::Duration kSlow = std::chrono::milliseconds{250};

/// The seconds of the window from the files beside a run.json: timeline.csv and run.hlog.
Result<std::vector<Second>> read_seconds(const std::filesystem::path& folder);

struct Measured {
  record::RunRecord record;
  std::filesystem::path folder;
  std::vector<Second> seconds;
  bool core_of_its_own = false;  ///< The client shared none with the servers.
};

/// The runs of a group of checks. The caller puts the result of each into the group's `last` before
/// it asks for the next, and abandons the group if there is none.
using Steps = Generator<Step>;

/// The leader is stopped for half a second. An open loop must go on sending and charge the
/// wait to whoever was due in it; a closed loop must fall silent and show one slow answer for
/// each client. A load generator that counts latency from the actual send fails both.
Steps check_stall(std::string system, Published published, const Measured& last,
                  std::vector<Check>& checks);

struct ModesChecked {
  std::vector<Check> checks;
  Measured open;  ///< The run in the open loop.
};

/// A lightly loaded system answers alike however arrivals are spaced: the median of a closed
/// loop and that of an open loop at the same rate must agree, far below the knee. The runs for
/// it serve for Little's law and for the driver's floor too. With 0 `chains` it finds a number.
Steps check_modes(std::string system, Published published, std::uint64_t chains,
                  const Measured& last, Result<ModesChecked>& checked);

/// Has the percentiles of a run in an open loop computed again from its run.hlog by
/// HdrHistogram's own tool, in Java, and compares them with the record's. Fetches the
/// library with Maven into `cache` once; without Java or Maven it stays undecided. Blocks
/// for seconds.
Check check_percentiles(const Measured& measured, const std::filesystem::path& cache);

/// The total percentiles (p50, p90, p99, p99.9, p99.99) in ns from what
/// HistogramLogProcessor has written: those of its last line. None if it is not that.
std::optional<std::vector<std::int64_t>> total_percentiles(const std::string& output);

/// Whether both name the same percentile. The tool gives the upper end of its bucket, the
/// record no more than the largest value, which it knows exactly.
bool is_same(std::int64_t tools_ns, std::int64_t records_ns, std::int64_t records_max_ns);

/// How many of the `total_percentiles` are those of the record.
std::size_t count_same(const std::vector<std::int64_t>& tools_ns,
                       const record::LatencyRecord& ours);

}  // namespace raftperf::verify
