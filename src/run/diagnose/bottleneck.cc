// SPDX-License-Identifier: Apache-2.0
#include "diagnose/bottleneck.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cmath>

#include "base/collections.h"
#include "base/numbers.h"
#include "diagnose/stalls.h"
#include "record/stall_wording.h"

namespace raftperf::diagnose {
namespace {

using load::NodeActivity;
using load::Summary;
using load::Surroundings;
using Bottleneck = record::BottleneckRecord;

// Work that arrives at random waits for 4 to 9 times as long as it takes, where whoever does it is
// busy for so much of the time: there the knee is.
constexpr double kExhaustedShare = 0.9;
// Lower, since a disk that syncs one write after another is idle in between.
constexpr double kDiskExhaustedShare = 0.7;
constexpr double kDiskNamedFrom = 0.01;
constexpr double kSlowSyncS = 0.005;
// An operation waits for the sync in progress and its own, on the leader and on a follower.
constexpr double kSyncsPerLatencyMax = 4;
// In the tail, an operation also waits for the round trip in progress.
constexpr double kRoundTripsPerLatencyMax = 2;
constexpr double kSyncingShare = 0.6;
constexpr double kLongRoundTripS = 0.001;
constexpr load::Quantile kUnqueued{"p1", "p1", 1, 100};
constexpr int kQueuedLatencies = 10;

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

std::optional<Bottleneck> used_up_client(const Summary& summary) {
  if (summary.busy_share > load::kBusyShareMax) {
    return Bottleneck{"client", fmt::format("the load generator was busy {} of the time",
                                            percent(summary.busy_share))};
  }
  if (summary.busy_share + summary.cpu_wait_share > load::kBusyShareMax) {
    return Bottleneck{"cores",
                      fmt::format("the load generator ran {} of the time and waited for a core {}",
                                  percent(summary.busy_share), percent(summary.cpu_wait_share))};
  }
  return std::nullopt;
}

/// Nothing where the node could have done more.
std::optional<Bottleneck> used_up(const NodeActivity& node, const std::string& name) {
  if (node.thread_share >= kExhaustedShare) {
    return Bottleneck{"thread", fmt::format("thread \"{}\" of {} was busy {} of the time",
                                            node.thread, name, percent(node.thread_share))};
  }
  const double machine = node.machine_busy_share.value_or(0);
  if (machine >= kExhaustedShare) {
    return Bottleneck{
        "cores",
        fmt::format("the machine of {} had no core free: {} of its CPU time was used, and "
                    "thread \"{}\" waited for a core {} of the time",
                    name, percent(machine), node.thread, percent(node.thread_waiting_share))};
  }
  if (had_work(node) >= kExhaustedShare) {
    return Bottleneck{
        "cores",
        fmt::format("thread \"{}\" of {} ran {} of the time and waited for a core {}", node.thread,
                    name, percent(node.thread_share), percent(node.thread_waiting_share))};
  }
  if (node.disk_written_per_s > 0 && node.disk_wait_share.value_or(0) >= kDiskExhaustedShare) {
    return Bottleneck{
        "disk", fmt::format("{} wrote {:.1f} MB/s, and its machine waited for the disk {} of the "
                            "time",
                            name, node.disk_written_per_s / 1e6, percent(*node.disk_wait_share))};
  }
  return std::nullopt;
}

std::string time_text(double seconds) { return report::latency_text(std::llround(seconds * 1e9)); }

/// The node that holds up commits by this metric: the leader, or the fastest node of the slowest
/// majority.
std::optional<std::size_t> slowest_needed(const std::vector<std::optional<double>>& figures,
                                          std::optional<int> leader) {
  std::vector<std::size_t> nodes;
  for (std::size_t node = 0; node < figures.size(); ++node) {
    if (figures[node]) {
      nodes.push_back(node);
    }
  }
  if (nodes.empty()) {
    return std::nullopt;
  }
  std::ranges::sort(nodes, {}, [&figures](std::size_t node) { return figures[node]; });
  const auto middle = nodes.begin() + std::ssize(nodes) / 2;
  const auto leads = std::find(middle, nodes.end(), static_cast<std::size_t>(leader.value_or(-1)));
  return leads == nodes.end() ? *middle : *leads;
}

/// The round trips that every operation waits for.
struct Distance {
  double majority_s = 0;
  double client_s = 0;

  [[nodiscard]] double total_s() const { return majority_s + client_s; }
};

Distance distance_in(const record::RunRecord& record, const SteadyEvidence& evidence) {
  std::vector<double> links_s;
  const int leader = record.cluster.leader_at_start.value_or(0);
  const record::NetworkRecord network = record.network.value_or(record::NetworkRecord{});
  for (const record::LinkRecord& link : network.links) {
    if (link.from == leader || link.to == leader) {
      links_s.push_back(link.measured_rtt_us / 1e6);
    }
  }
  std::ranges::sort(links_s);
  return {.majority_s = links_s.empty() ? 0 : links_s[(links_s.size() - 1) / 2],
          .client_s = seconds_of(evidence.round_trip.value_or(load::Duration{0}))};
}

/// A cause is named only if it can explain most of the median, and of p99.
struct Latency {
  double p50_s = 0;
  double p99_s = 0;
};

std::optional<Bottleneck> slow_disk(Latency latency, const Surroundings& surroundings,
                                    const record::RunRecord& record,
                                    const SteadyEvidence& evidence) {
  const auto [p50_s, p99_s] = latency;
  const double beside_network_s =
      p50_s - kRoundTripsPerLatencyMax * distance_in(record, evidence).total_s();
  auto means_us =
      to_vector<std::optional<double>>(record.cost, &record::NodeCostRecord::sync_mean_us);
  if (const auto node = slowest_needed(means_us, surroundings.leader)) {
    const double mean_s = means_us[*node].value_or(0) / 1e6;
    if (mean_s < kSlowSyncS || kSyncsPerLatencyMax * mean_s < std::max(p50_s, p99_s / 2)) {
      return std::nullopt;
    }
    return Bottleneck{"disk", fmt::format("a slow disk: a log sync of node{} took {} on average, "
                                          "and p50 was {}",
                                          *node, time_text(mean_s), time_text(p50_s))};
  }
  // A log that syncs all the time may do so beside a longer wait.
  const auto emulated_us = record.sync_time && record.durability != "fsync"
                               ? record.sync_time->measured_us
                               : std::nullopt;
  const double explained_s =
      emulated_us ? 2 * kSyncsPerLatencyMax * *emulated_us / 1e6 : 2 * beside_network_s;
  const auto node = slowest_needed(evidence.sync_shares, surroundings.leader);
  const double share = node ? evidence.sync_shares[*node].value_or(0) : 0;
  if (!node || p50_s < kSlowSyncS || share < kSyncingShare ||
      explained_s < std::max(p50_s, p99_s / 2)) {
    return std::nullopt;
  }
  return Bottleneck{"disk", fmt::format("a slow disk: node{} was waiting for a sync in {} of the "
                                        "samples, and p50 was {}",
                                        *node, percent(share), time_text(p50_s))};
}

std::optional<Bottleneck> long_round_trip(Latency latency, Distance distance) {
  const double total_s = distance.total_s();
  if (latency.p50_s <= 0 || total_s < std::max(kLongRoundTripS, latency.p50_s / 2) ||
      kRoundTripsPerLatencyMax * total_s < latency.p99_s / 2) {
    return std::nullopt;
  }
  const double least_s = total_s / 10;
  const char* path = distance.majority_s < least_s ? "from the client to the leader"
                     : distance.client_s < least_s
                         ? "to the majority"
                         : "from the client through the leader to the majority";
  const int decimals = latency.p50_s < 0.01 ? 1 : 0;
  return Bottleneck{"round_trip",
                    fmt::format("{:.{}f} of the {:.{}f} ms of p50 are one round trip {}",
                                1e3 * std::min(total_s, latency.p50_s), decimals,
                                1e3 * latency.p50_s, decimals, path)};
}

/// A receiver opens its window again in parts, so a full one passes from a quarter to all of its
/// bytes in a round trip.
std::optional<Bottleneck> full_window(const Summary& summary, double p50_s,
                                      const record::RunRecord& record,
                                      const SteadyEvidence& evidence) {
  constexpr double kLeastShare = 0.25;
  constexpr double kKibibyte = 1024;
  const Distance distance = distance_in(record, evidence);
  const double round_trip_s = std::max(distance.majority_s, distance.client_s);
  if (!evidence.window || !record.request_bytes || summary.measure_s() <= 0 ||
      p50_s < kRoundTripsPerLatencyMax * distance.total_s()) {
    return std::nullopt;
  }
  const auto in_round_trip = [&](double per_s) {
    return per_s * *record.request_bytes * round_trip_s;
  };
  const auto window = static_cast<double>(evidence.window->bytes);
  const double passed =
      in_round_trip(static_cast<double>(summary.completed_in_window) / summary.measure_s());
  if (passed < kLeastShare * window) {
    return std::nullopt;
  }
  const double wanted = summary.offered ? in_round_trip(summary.offered->per_second()) : window;
  const auto advised =
      std::bit_ceil(static_cast<std::uint64_t>(std::max(wanted, window) / kLeastShare / kKibibyte));
  return Bottleneck{
      "window",
      fmt::format("a window of {:g} KiB per round trip of {} limits the rate; try --set {}={}KiB",
                  window / kKibibyte, time_text(round_trip_s), evidence.window->knob, advised)};
}

/// A closed loop queues by design.
std::optional<Bottleneck> long_queue(const Summary& summary, load::Duration p50) {
  const load::Duration unqueued = std::min(summary.histograms.response.at(kUnqueued).value_or(p50),
                                           summary.p50_warmup.value_or(p50));
  const bool is_behind = static_cast<double>(summary.completed_in_window) <
                         load::kAchievedShareMin * static_cast<double>(summary.books.scheduled);
  const bool is_full = summary.counts.at_cap > 0;
  if (summary.mode != load::LoadMode::kOpen || !is_behind ||
      (!is_full && p50 < kQueuedLatencies * unqueued)) {
    return std::nullopt;
  }
  return Bottleneck{"queue", fmt::format("requests queued: they arrived faster than the cluster "
                                         "completed them, and p50 was {}",
                                         time_text(seconds_of(p50)))};
}

/// Any overload fills the default limit, so only a lower one can be what holds the rate down.
std::string tight_limit(const Summary& summary, double p50_s) {
  const double offered = summary.offered ? summary.offered->per_second() : 0;
  const double slots = summary.slots;
  if (summary.counts.at_cap == 0 || slots >= std::max(1000.0, offered / 10) ||
      slots >= offered * p50_s) {
    return "";
  }
  return fmt::format("the in-flight limit of {} allows only {} at a p50 of {}",
                     report::count_text(summary.slots),
                     report::offered_text(std::round(slots / p50_s)), time_text(p50_s));
}

/// Whether p99 would be less than half without the stalls, and the cluster kept up between them.
bool stalls_decide(const Summary& summary, const record::StallsRecord& stalls) {
  const auto p99 = summary.histograms.response.at(load::kP99);
  if (stalls.causes.empty() || !p99 || summary.mode != load::LoadMode::kOpen ||
      2 * stalls.p99_without_ns.value_or(p99->count()) > p99->count()) {
    return false;
  }
  auto stalled_s = sum_of<double>(stalls.causes, [&](const auto& cause) {
    return static_cast<double>(cause.count) * cause.length_ms.value_or(0) / 1e3;
  });
  return static_cast<double>(summary.completed_in_window) >=
         (load::kAchievedShareMin - 1.5 * stalled_s / summary.measure_s()) *
             static_cast<double>(summary.books.scheduled);
}

/// Stalls of no cause of their own are the symptom of a saturated resource, if there is one.
Bottleneck of_stalls(const record::StallsRecord& stalls,
                     const std::optional<Bottleneck>& resource) {
  using namespace record::cause;
  const record::CauseRecord& main = stalls.causes.front();
  const bool is_symptom = main.cause == kCpuWait || main.cause == kSteal || main.cause == kClient ||
                          (main.cause == kUnexplained && !stalls.period_s);
  if (resource && is_symptom) {
    return *resource;
  }
  if (main.cause == kClient) {
    return {"client", "the load generator paused " + rhythm_words(stalls)};
  }
  return {"stalls", fmt::format("it stalls {} ({})", rhythm_words(stalls), main.detail)};
}

/// A runtime such as Go's spreads one operation over its threads, so that none of them looks busy.
std::optional<Bottleneck> spread_computing(double p50_s, const NodeActivity& node,
                                           std::optional<double> cpu_us_per_operation,
                                           const std::string& name) {
  constexpr double kWorkingShare = 0.25;  // Below it, the timers of an idle node can be most of it.
  const double cpu_s = cpu_us_per_operation.value_or(0) / 1e6;
  if (node.cpu_share < kWorkingShare || p50_s <= 0 || cpu_s < p50_s / 2) {
    return std::nullopt;
  }
  return Bottleneck{"none", fmt::format("no resource was saturated, but {} computed for {} per "
                                        "operation, in all its threads together, and p50 was {}",
                                        name, time_text(cpu_s), time_text(p50_s))};
}

Bottleneck nothing_saturated(const NodeActivity& node, const std::string& name) {
  const double disk_share = node.disk_wait_share.value_or(0);
  const std::string disk =
      node.disk_written_per_s == 0 || disk_share < kDiskNamedFrom
          ? " or batches"
          : fmt::format(", batches or its disk ({} of the time)", percent(disk_share));
  return Bottleneck{
      "none",
      fmt::format("no resource was saturated, so the cluster waited for timers, round trips{}; the "
                  "busiest thread of {}, \"{}\", ran {} of the time",
                  disk, name, node.thread, percent(node.thread_share))};
}

}  // namespace

std::optional<Bottleneck> find_bottleneck(const Summary& summary, const Surroundings& surroundings,
                                          const record::RunRecord& record,
                                          const SteadyEvidence& evidence) {
  if (surroundings.fault_planned || (surroundings.circumstances & conclude::kRefusing) != 0) {
    return std::nullopt;
  }
  const auto index = decisive_node(surroundings);
  const NodeActivity node = index ? *surroundings.nodes[*index] : NodeActivity{};
  const std::string name =
      fmt::format("node{}{}", index.value_or(0), surroundings.leader ? " (leader)" : "");
  auto resource = used_up(node, name);
  if (!resource) {
    resource = used_up_client(summary);
  }
  const load::Duration p50 = summary.histograms.response.at(load::kP50).value_or(load::Duration{0});
  const double p50_s = seconds_of(p50);
  const Latency latency{p50_s,
                        seconds_of(summary.histograms.response.at(load::kP99).value_or(p50))};
  const std::string limit = tight_limit(summary, p50_s);
  const auto distant = long_round_trip(latency, distance_in(record, evidence));
  const bool is_stalled = record.stalls && stalls_decide(summary, *record.stalls);
  if (distant && !is_stalled) {
    return limit.empty() ? distant : Bottleneck{"in_flight", limit};
  }
  // A paused machine makes its cores look busy, and its threads look starved.
  if (std::ranges::any_of(record.rig.reasons, conclude::is_machine_pause,
                          &record::FindingRecord::code)) {
    return Bottleneck{"machine", pause_words(record.pauses)};
  }
  // The waits for the window also look like stalls.
  if (auto window = full_window(summary, p50_s, record, evidence); window && !resource) {
    return window;
  }
  if (is_stalled) {
    return of_stalls(*record.stalls, resource);
  }
  auto saturated = slow_disk(latency, surroundings, record, evidence);
  saturated = saturated ? saturated : resource;
  if (!limit.empty() && !saturated) {
    return Bottleneck{"in_flight", limit};
  }
  if (saturated) {
    saturated->detail += limit.empty() ? "" : "; " + limit;
    return saturated;
  }
  if (surroundings.leader_changes_unplanned > 0) {
    return std::nullopt;  // It waited for a leader.
  }
  if (auto queue = long_queue(summary, p50); queue && p50_s > 0) {
    return queue;
  }
  if (!index) {
    return std::nullopt;
  }
  const auto cpu_us =
      *index < record.cost.size() ? record.cost[*index].cpu_us_per_operation : std::nullopt;
  return spread_computing(p50_s, node, cpu_us, name).value_or(nothing_saturated(node, name));
}

}  // namespace raftperf::diagnose
