// SPDX-License-Identifier: Apache-2.0
#include "load/judgement.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/enum_name.h"

namespace raftperf::load {
namespace {

double share(std::uint64_t part, std::uint64_t whole) noexcept {
  return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

}  // namespace

std::string_view words_of(std::string_view code) noexcept {
  using Words = std::pair<std::string_view, std::string_view>;
  constexpr std::array kWords{Words{"books", "the counts do not add up"},
                              Words{"driver_stamps", "answers have impossible times"},
                              Words{"few_scheduled", "there were too few operations"},
                              Words{"fault_missed", "the planned fault did not happen"},
                              Words{"histogram_overflow", "latencies are longer than the run"},
                              Words{"rig_late", "operations were not sent in time"},
                              Words{"rig_share_p50", "the load generator delayed p50"},
                              Words{"rig_share_p99", "the load generator delayed p99"},
                              Words{"lag_p99", "operations were sent late"},
                              Words{"read_delay_p99", "answers were read late"},
                              Words{"turn_gap_p99", "answers may have been read late"},
                              Words{"client_paused", "the load generator stood still"},
                              Words{"client_bound", "the load generator was too busy"},
                              Words{"client", "one of the clients measured badly"},
                              Words{"client_lost", "a client was lost"},
                              Words{"unsent_at_start", "the warm-up left operations unsent"},
                              Words{"backlog_at_start", "the warm-up left a backlog"},
                              Words{"drift", "p50 changed during the run"},
                              Words{"little", "latency does not fit what was in flight"},
                              Words{"steal", "the hypervisor took CPU time"},
                              Words{"throttled", "a CPU quota stopped the load generator"},
                              Words{"quota", "the database came close to its quota"},
                              Words{"neighbour", "other programs competed for the CPU"},
                              Words{"jit", "the JVM was still compiling"},
                              Words{"step", "some steps could not be measured"},
                              Words{"cap_bound", "--max-inflight held operations back"},
                              Words{"acknowledged_missing", "acknowledged writes are missing"},
                              Words{"replicas_differ", "the nodes hold different data"},
                              Words{"replies_unasked", "answers came that nobody asked for"},
                              Words{"node_exited", "a node ended"},
                              Words{"node_down", "a node was down"},
                              Words{"leader_changed", "the leader changed"},
                              Words{"leader_elsewhere", "another node led than was asked for"},
                              Words{"failed", "operations failed"},
                              Words{"dropped", "operations were never sent"},
                              Words{"achieved", "the offered rate was not achieved"}};
  const auto found = std::find_if(kWords.begin(), kWords.end(),
                                  [code](const Words& each) { return each.first == code; });
  return found == kWords.end() ? code : found->second;
}

namespace {

/// What is judged of a load, or of a part of it.
struct Carried {
  LoadMode mode;
  const Books& books;
  double length_s;
  double achieved_per_s;
};

LoadJudgement judge(const Carried& carried, const Surroundings& surroundings) {
  LoadJudgement judgement;
  const Books& books = carried.books;
  const double failed = share(books.rejected + books.unknown_total(), books.scheduled);
  if (failed >= kFailedShareMax) {
    judgement.reasons.push_back({"failed", 100 * failed, 100 * kFailedShareMax, "%",
                                 "rejected or unknown: look at the cluster's health and logs"});
  }
  if (carried.mode == LoadMode::kOpen) {
    const double dropped = share(books.dropped_total(), books.scheduled);
    if (dropped >= kFailedShareMax) {
      judgement.reasons.push_back(
          {"dropped", 100 * dropped, 100 * kFailedShareMax, "%", "lower the rate"});
    }
    const double due_per_s = static_cast<double>(books.scheduled) / carried.length_s;
    if (books.scheduled >= kAchievedJudgedFrom &&
        carried.achieved_per_s < kAchievedShareMin * due_per_s) {
      judgement.reasons.push_back({"achieved", carried.achieved_per_s,
                                   kAchievedShareMin * due_per_s, "/s", "lower the rate"});
    }
  }
  if (!judgement.reasons.empty()) {
    judgement.status = LoadStatus::kOverloaded;
  }
  if (surroundings.fault_planned) {
    judgement.status = LoadStatus::kFaulted;
  }
  return judgement;
}

}  // namespace

LoadJudgement judge_step(const StepSummary& step, const Surroundings& surroundings) {
  return judge({.mode = LoadMode::kOpen,
                .books = step.books,
                .length_s = step.length_s,
                .achieved_per_s = step.achieved_per_s},
               surroundings);
}

LoadJudgement judge_load(const Summary& summary, const Surroundings& surroundings) {
  for (const StepSummary& step : summary.steps) {
    if (LoadJudgement judged = judge_step(step, surroundings); !judged.reasons.empty()) {
      return judged;
    }
  }
  if (!summary.steps.empty()) {
    return {.status = surroundings.fault_planned ? LoadStatus::kFaulted : LoadStatus::kCarried,
            .reasons = {}};
  }
  return judge({.mode = summary.mode,
                .books = summary.books,
                .length_s = summary.measure_s(),
                .achieved_per_s = summary.achieved_per_s()},
               surroundings);
}

namespace {

// Work that arrives at random waits for 4 to 9 times as long as it takes, where whoever does it is
// busy for so much of the time: there the knee is.
constexpr double kExhaustedShare = 0.9;
// Lower, since a disk that syncs one write after another is idle in between.
constexpr double kDiskExhaustedShare = 0.7;
constexpr double kDiskNamedFrom = 0.01;

std::string percent(double share) { return fmt::format("{:.0f} %", 100 * share); }

double had_work(const NodeActivity& node) { return node.thread_share + node.thread_waiting_share; }

/// The node whose limits are the cluster's.
std::optional<std::size_t> decisive_node(const Surroundings& surroundings) {
  const auto& nodes = surroundings.nodes;
  if (surroundings.leader) {
    const auto leader = static_cast<std::size_t>(*surroundings.leader);
    return leader < nodes.size() && nodes[leader] ? std::optional(leader) : std::nullopt;
  }
  std::optional<std::size_t> busiest;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (nodes[i] && (!busiest || had_work(*nodes[i]) > had_work(*nodes[*busiest]))) {
      busiest = i;
    }
  }
  return busiest;
}

/// Nothing where the node could have done more.
std::optional<Bottleneck> used_up(const NodeActivity& node, const std::string& name) {
  if (node.thread_share >= kExhaustedShare) {
    return Bottleneck{"thread", fmt::format("thread \"{}\" of {} was busy {} of the time",
                                            node.thread, name, percent(node.thread_share))};
  }
  const double machine = node.machine_busy_share.value_or(0);
  if (machine >= kExhaustedShare || had_work(node) >= kExhaustedShare) {
    return Bottleneck{
        "cores",
        fmt::format("the machine of {} had no core free: {} of its CPU time was used, and "
                    "thread \"{}\" waited for a core {} of the time",
                    name, percent(machine), node.thread, percent(node.thread_waiting_share))};
  }
  if (node.disk_written_per_s > 0 && node.disk_wait_share.value_or(0) >= kDiskExhaustedShare) {
    return Bottleneck{
        "disk", fmt::format("{} wrote {:.1f} MB/s, and its machine waited for the disk {} of the "
                            "time",
                            name, node.disk_written_per_s / 1e6, percent(*node.disk_wait_share))};
  }
  return std::nullopt;
}

}  // namespace

std::optional<Bottleneck> find_bottleneck(const Summary& summary,
                                          const Surroundings& surroundings) {
  if (surroundings.fault_planned) {
    return std::nullopt;
  }
  const auto index = decisive_node(surroundings);
  const NodeActivity node = index ? *surroundings.nodes[*index] : NodeActivity{};
  const std::string name =
      fmt::format("node{}{}", index.value_or(0), surroundings.leader ? " (leader)" : "");
  if (auto found = used_up(node, name)) {
    return found;
  }
  // After the nodes: where no core is free, whoever waits for one looks busy.
  if (summary.busy_share > kBusyShareMax) {
    return Bottleneck{"client", fmt::format("the load generator was busy {} of the time",
                                            percent(summary.busy_share))};
  }
  if (!index || surroundings.leader_changes_unplanned > 0) {
    return std::nullopt;  // Nobody looked, or it waited for a leader.
  }
  const double disk_share = node.disk_wait_share.value_or(0);
  const std::string disk =
      node.disk_written_per_s == 0 || disk_share < kDiskNamedFrom
          ? " or batches"
          : fmt::format(", batches or its disk ({} of the time)", percent(disk_share));
  return Bottleneck{
      "none",
      fmt::format("nothing was used up, so the cluster waited for timers, round trips{}; the "
                  "busiest thread of {}, \"{}\", ran {} of the time",
                  disk, name, node.thread, percent(node.thread_share))};
}

}  // namespace raftperf::load
