// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <filesystem>
#include <functional>
#include <future>
#include <optional>
#include <utility>
#include <vector>

#include "base/machine_cpu.h"
#include "cluster/cluster.h"
#include "engine/run.h"
#include "host/keeper.h"
#include "load/judgement.h"
#include "net/socket.h"
#include "record/run_record.h"

namespace raftperf::run {

/// Nothing where a reading is missing, or the node was started again in between.
std::optional<load::NodeActivity> activity_between(const std::optional<cluster::NodeUsage>& from,
                                                   const std::optional<cluster::NodeUsage>& to);

/// For each node; nothing where it is not known.
using NodeActivities = std::vector<std::optional<load::NodeActivity>>;

/// The share of the allowed CPUs that neither this process nor the nodes used between two readings.
/// Unknown if no node runs here, if the CPU time of any node is unknown (it may run here, in a
/// container), or if the readings are too close for the kernel's 10 ms ticks.
std::optional<double> neighbour_share_between(const AllowedCpu& from, const AllowedCpu& to,
                                              const cluster::NodeUsages& nodes_from,
                                              const cluster::NodeUsages& nodes_to);

/// Watches what the nodes do in each second of the window. Everything but `whole` is called on the
/// observer's thread, which never waits for an answer.
class NodeWatch {
 public:
  /// Called with each second of the window, from 0 on. One whose answer took longer than that is
  /// missing: the next has its time as well.
  using Second = std::function<void(std::int64_t second, const NodeActivities& nodes)>;

  NodeWatch(const cluster::Keepers& keepers, Second report)
      : keepers_(keepers), report_(std::move(report)) {}

  void window_started();
  void sampled();  ///< Many times a second.
  void window_ended();

  /// Of the whole window. Waits for the last answer. REQUIRES: the observer has ended.
  [[nodiscard]] NodeActivities whole();
  /// REQUIRES: `whole` was called.
  [[nodiscard]] std::optional<double> neighbour_share() const {
    return neighbour_share_between(cpu_at_start_, cpu_at_end_, first_, last_);
  }

 private:
  struct Reading {
    std::int64_t second = 0;  ///< That ends with it.
    std::future<cluster::NodeUsages> usages;
  };

  void ask();
  void take_first();

  const cluster::Keepers& keepers_;
  const Second report_;
  std::optional<std::chrono::steady_clock::time_point> next_;  ///< None outside of the window.
  std::int64_t second_ = -1;
  std::deque<Reading> under_way_;
  cluster::NodeUsages first_;
  cluster::NodeUsages last_;
  AllowedCpu cpu_at_start_;
  AllowedCpu cpu_at_end_;
};

/// Clusters of `raftperf cluster start` that run on this machine beside the one that is measured:
/// most likely forgotten, and in competition for its cores.
class Bystanders {
 public:
  /// Those of this user's state directory. `measured` are the run's nodes.
  explicit Bystanders(const std::vector<net::Endpoint>& measured);

  /// At both ends of the window. Does not wait for the answers.
  void read_usage();

  /// A line for each: what it is, the CPU time it took in the window, and how to end it.
  [[nodiscard]] std::vector<std::string> describe();

 private:
  struct Bystander {
    cluster::RunningNodes nodes;
    std::vector<std::future<cluster::NodeUsages>> readings;
  };

  std::vector<Bystander> all_;
};

/// Runs the plan's driver, workload and pace against the stub, for less than a second: once with
/// one outstanding, once with as many as the plan allows. Then, in an open loop, the plan's own
/// load for two seconds: what it misses there no cluster on this machine can be blamed for. What
/// cannot be measured stays absent; a run does without its floor. `signals` end it.
record::FloorRecord measure_floor(const RunPlan& plan, const drivers::DriverFactory& factory,
                                  const std::filesystem::path& stub_program,
                                  const std::vector<std::string>& stub_arguments,
                                  const Signals& signals);

/// Waits, at most for half a minute, until a cluster has got over earlier load: until a client that
/// is alone is answered as fast as `first_p50`, its median latency before the first run. Returns
/// its median latency now. 0: there was no run before, and it is only measured. Blocks; `signals`
/// end it.
load::Duration wait_until_idle(RunPlan plan, const drivers::DriverFactory& factory,
                               load::Duration first_p50, const Signals& signals);

/// What a run says of its client: workers, connections, CPU time.
void describe(const RunResult& result, record::ClientRecord& client);

}  // namespace raftperf::run
