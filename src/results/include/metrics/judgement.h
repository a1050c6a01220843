// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/verdicts.h"
#include "findings/table.h"
#include "metrics/summary.h"

namespace raftperf::load {

using raftperf::LoadStatus;
using raftperf::RigStatus;

/// How much a doubt matters. It is left at kFull for any other finding.
enum class Weight : std::uint8_t {
  kNote,    ///< Too small to change a result.
  kFull,    ///< It has the effect that the table gives it.
  kSevere,  ///< It makes the measurement INVALID.
};

/// One criterion that was not met: what was measured, against which limit, and what to
/// do about it. `unit` is empty for plain numbers.
struct Finding {
  std::string_view code;  ///< A row of findings/table.cc.
  double measured = 0;
  double limit = 0;
  std::string_view unit{};
  Weight weight = Weight::kFull;
  std::string_view remedy{};  ///< From the table; set by the judgement, not by the observer.

  [[nodiscard]] conclude::Effect effect() const noexcept;
};

/// A lasting change of p50 or of throughput within the window.
struct Change {
  std::string quantity;  ///< p50_us or throughput_per_s.
  double before = 0;
  double after = 0;
  double from_s = 0;  ///< Since the start of the window. Equal for a sudden change.
  double to_s = 0;
};

struct RigJudgement {
  RigStatus status = RigStatus::kValid;
  std::vector<Finding> reasons;
  std::vector<Finding> notes{};       ///< Findings too small to change the status.
  std::vector<RigJudgement> steps{};  ///< One per step of a load that changes.
  std::vector<Finding> results{};     ///< Findings that say nothing against the measurement.
  std::optional<Change> change{};

  /// Files the finding by its effect, with the advice that fits. REQUIRES: a code of the table.
  void add(Finding finding, conclude::Circumstances circumstances);
};

struct LoadJudgement {
  LoadStatus status = LoadStatus::kCarried;
  std::vector<Finding> reasons;
};

/// What a node did in a stretch of time, as shares of that time. Absent is unknown.
struct NodeActivity {
  double cpu_share = 0;             ///< Of one core, by all its threads.
  std::string thread;               ///< The one that had something to do for longest.
  double thread_share = 0;          ///< That thread ran.
  double thread_waiting_share = 0;  ///< It could have run, but others had the cores.
  double disk_written_per_s = 0;    ///< Bytes.
  // Of its machine, with all that runs there:
  std::optional<double> machine_busy_share;  ///< Of all cores; what the hypervisor took is in it.
  std::optional<double> disk_wait_share;     ///< Some program waited for a disk.
  std::optional<double> sent_per_s;          ///< Bytes over the network.
  std::optional<double> received_per_s;
  double compiler_share = 0;  ///< The part of `cpu_share` used by JIT compiler threads.
};

/// A machine of the client or of nodes, with the times in which it stood still.
struct WatchedMachine {
  std::string name;                     ///< As `record::PausesRecord::machine`.
  std::vector<Pause> pauses{};          ///< In order, and cut to the window.
  std::optional<double> quota_cores{};  ///< Of a control group that used up its quota.
  bool is_decisive = true;  ///< No operation completes without it, which is untrue of a follower's.
};

/// The responses to what was due in some seconds of the window.
struct JudgedSeconds {
  std::shared_ptr<const Histogram> response;
  std::int64_t first = 0;
  std::int64_t end = 0;
};

/// What a judgement needs and the load generator cannot know by itself. Absent is unknown, and an
/// unknown is not judged.
struct Surroundings {
  std::optional<double> steal_share;        ///< Of the machine's CPU time, in the window.
  std::optional<double> servers_cpu_share;  ///< Of one core, of the busiest server process.
  std::uint64_t throttled_periods = 0;      ///< In the window, by a CPU quota over the client.
  bool core_of_its_own = true;              ///< The client has a core that no local server needs.
  std::uint64_t leader_changes_unplanned = 0;
  std::uint64_t nodes_down = 0;            ///< Did not answer before the run began.
  std::uint64_t acknowledged_missing = 0;  ///< Operations acknowledged and not applied.
  bool replicas_differ = false;
  bool leader_elsewhere = false;  ///< The leader was not where it was asked for.
  bool fault_planned = false;
  std::vector<std::optional<NodeActivity>> nodes;  ///< In the window.
  std::optional<int> leader;                       ///< Where one node led all the time.
  /// Share of the CPU time available to client and local nodes that other programs used.
  std::optional<double> neighbour_share{};
  bool misses_expected = false;  ///< The run reads keys that it has not written yet, by design.
  conclude::Circumstances circumstances = conclude::kAlways;
  bool access_denied = false;  ///< Then the run says nothing about the cluster's capacity.
  /// The quickest response of the whole run, warm-up included: it met no queue.
  std::optional<Duration> fastest_service{};
  std::vector<std::uint64_t> completed_by_second{};  ///< Ok responses in each second of the window.
  std::vector<Finding> observed{};                   ///< By the session and its hooks.
  std::vector<WatchedMachine> machines{};            ///< The client's first.
  std::vector<Quantile> judged{
      kP99};  ///< The percentiles of the tail that are reported or limited.
  /// Of a run with faults that misses its target even apart from them: the seconds that show it.
  std::optional<JudgedSeconds> slow_apart_from_faults{};
};

/// All that decides which advice fits a run.
conclude::Circumstances circumstances_of(LoadMode mode, const Surroundings& surroundings) noexcept;

/// A worker that works for more of the time may be the limit.
inline constexpr double kBusyShareMax = 0.9;

/// The limits of a load that was carried; what a sweep calls comfortable rests on the same.
inline constexpr double kFailedShareMax = 0.001;  ///< Of the scheduled; dropped ones likewise.
inline constexpr std::uint64_t kAchievedJudgedFrom = 1000;  ///< Scheduled operations.

/// A finding's code as a person reads it: "p50 changed during the run" for "drift". A code that
/// this program does not know, of a newer one, stands for itself.
std::string_view words_of(std::string_view code) noexcept;

/// Of a load that changes: OVERLOADED if one of its steps is, for the reasons of the first that is.
LoadJudgement judge_load(const Summary& summary, const Surroundings& surroundings);
/// One part of a load that changes.
LoadJudgement judge_step(const StepSummary& step, const Surroundings& surroundings);

}  // namespace raftperf::load
