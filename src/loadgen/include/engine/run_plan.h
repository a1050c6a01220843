// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "drivers/addresses.h"
#include "drivers/driver_factory.h"
#include "engine/pacer.h"
#include "load/worker_options.h"

namespace raftperf::load {
class History;
struct LastValues;
}  // namespace raftperf::load

namespace raftperf::run {

enum class HistoryCheck : std::uint8_t {
  kOff,
  kLinearizable,
  kNoReads,             ///< Requested for a profile without reads: only the write count is checked.
  kLinearizableWrites,  ///< Reads may be stale.
  kWrites,              ///< No history, but every write must be accounted for.
};

/// One run, every option resolved.
struct RunPlan {
  load::LoadMode mode = load::LoadMode::kClosed;
  load::ScheduleOptions schedule;   ///< In a closed loop only warm-up and measurement count.
  std::uint32_t outstanding = 100;  ///< Chains of a closed loop, or the in-flight cap.
  std::uint32_t workers = 1;
  /// Processes that share the load, of which this is one: each has so many workers.
  std::uint32_t clients = 1;
  std::uint32_t client = 0;
  load::WorkloadOptions workload;
  load::Duration timeout = std::chrono::seconds{5};
  load::Duration drain = std::chrono::seconds{5};
  load::NoLeaderPolicy no_leader = load::NoLeaderPolicy::kHold;
  load::SendStamp send_stamp = load::SendStamp::kOperation;
  int leader = load::kNoNode;
  std::uint32_t nodes_down = 0;  ///< Known not to answer: the run does without them.
  Pace pace = Pace::kAuto;
  bool core_of_its_own = false;  ///< This and the next two are what `share_cores` finds.
  double realtime_share = 0;     ///< See PaceOptions.
  std::vector<int> cpus;         ///< Workers are pinned to them in turn; none: not pinned.
  drivers::DriverConfig driver;  ///< Without the slots, which the run fills in.
  load::SendTo send_to = load::SendTo::kLeader;
  HistoryCheck check = HistoryCheck::kOff;
  bool has_ledger = false;  ///< The servers list the writes that they applied, by their identities.
  bool is_check_implied = false;  ///< By a fault. The user did not ask for it.
  load::Duration check_timeout = std::chrono::seconds{60};
  std::uint64_t state_bytes = 0;     ///< Loaded before the warm-up, beside the workload's keys.
  load::WriteNumbering numbering{};  ///< For one execution only, since numbers must not repeat.
  // State of this process, which is not sent to other clients. Any may be null.
  std::shared_ptr<load::LastValues> last_values{};  ///< Left by the preload.
  std::shared_ptr<load::History> history{};         ///< Records the next execution.
  /// May replace or wrap the hook of each worker.
  std::function<void(load::WorkerOptions&)> add_hook{};
  std::uint32_t spare_nodes = 0;  ///< Room for members that `Signals` name during the load.

  /// How many keys the workload can touch.
  [[nodiscard]] std::uint64_t key_count() const noexcept {
    return workload.keys > 0 ? workload.keys : outstanding;
  }
  [[nodiscard]] std::uint32_t all_workers() const noexcept { return workers * clients; }
  [[nodiscard]] bool has_key_per_write() const noexcept {
    return check == HistoryCheck::kWrites && workload.kind == OperationKind::kSet && !has_ledger;
  }
  [[nodiscard]] bool records_history() const noexcept {
    return check == HistoryCheck::kLinearizable || check == HistoryCheck::kLinearizableWrites;
  }
};

/// Shares the cores that this process may use among the plan's workers and `servers_here`, the
/// servers on this machine. `quota` is how many cores its control groups leave it, if they limit
/// it.
void share_cores(RunPlan& plan, std::uint64_t servers_here, std::optional<double> quota);

/// What is wrong with a plan, without starting anything.
Result<void> check(const RunPlan& plan);
/// With what the workload says of its operations.
drivers::DriverConfig driver_config(const RunPlan& plan);
/// The plan's driver, not connected: it says what is wrong with settings and sizes, or which
/// library is missing, and how long its requests are.
Result<drivers::DriverPtr> make_driver(const RunPlan& plan, const drivers::DriverFactory& factory);

/// When a plan's operations are due.
struct Timing {
  std::optional<load::ArrivalSchedule> schedule;  ///< None in a closed loop.
  load::Window window;
};
Result<Timing> timing_of(load::LoadMode mode, const load::ScheduleOptions& schedule);

}  // namespace raftperf::run
