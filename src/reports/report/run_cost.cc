// SPDX-License-Identifier: Apache-2.0
#include "report/run_cost.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "base/escape.h"
#include "base/numbers.h"
#include "base/table.h"
#include "record/cost.h"
#include "record/stall_record.h"
#include "report/cost_text.h"

namespace raftperf::report {
namespace {

using record::NodeCostRecord;
using Nodes = std::vector<NodeCostRecord>;
using Quantity = analysis::CostMetric::Quantity;

constexpr std::size_t kNodeRowsMax = 7;
// Less is what a cache or a garbage collector's heap does in any run.
constexpr double kNotableGrowthBytes = 32 * 0x1p20;
constexpr double kNotableGrowthShare = 0.25;

std::vector<std::pair<Quantity, std::optional<double>>> metrics_of(const NodeCostRecord& node) {
  return {{Quantity::kCpu, node.cpu_us_per_operation},
          {Quantity::kDisk, node.disk_bytes_per_operation},
          {Quantity::kNetwork, node.network_bytes_per_operation},
          {Quantity::kPackets, node.packets_per_operation},
          {Quantity::kEntriesPerSync, node.entries_per_sync},
          {Quantity::kSyncTime, node.sync_mean_us},
          {Quantity::kMemory, std::optional<double>(node.resident_end_bytes)}};
}

bool has_metric(const NodeCostRecord& node) {
  return std::ranges::any_of(
      metrics_of(node), [](const auto& cost_metric) { return cost_metric.second.has_value(); });
}

Blocks cost_table(const Nodes& nodes, std::optional<double> client_cpu_us) {
  Table table{.columns = {{"cost per op", Align::kText}}};
  for (const auto& [quantity, value] : metrics_of({})) {
    table.columns.push_back({quantity_title(quantity)});
  }
  const auto add = [&table](const std::string& label, const NodeCostRecord& node) {
    table.rows.push_back({Cell(label)});
    for (const auto& [quantity, value] : metrics_of(node)) {
      table.rows.back().emplace_back(quantity_text(quantity, value));
    }
  };
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (nodes.size() <= kNodeRowsMax || nodes[i].role == record::kLeaderRole) {
      add(fmt::format("{}{}", nodes[i].role.empty() ? "node" : nodes[i].role + " ", i), nodes[i]);
    }
  }
  if (nodes.size() > kNodeRowsMax) {
    const bool has_roles = !nodes.front().role.empty();
    add(has_roles ? "followers" : "nodes",
        record::mean_cost(nodes, has_roles ? record::kFollowerRole : ""));
  }
  if (client_cpu_us) {
    table.rows.push_back({"client", quantity_text(Quantity::kCpu, client_cpu_us)});
    table.rows.back().resize(table.columns.size(), Cell(""));
  }
  return table_block(std::move(table));
}

/// "disk, packets of node1: the node was down or restarted", for each reason.
Blocks unknown_lines(const Nodes& nodes) {
  struct Affected {
    std::vector<std::string> figures;
    std::set<std::size_t> nodes;
  };
  std::map<std::string, Affected> reasons;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    for (const record::UnknownCostRecord& unknown : nodes[i].unknown) {
      Affected& affected = reasons[unknown.reason];
      if (std::ranges::count(affected.figures, unknown.figures) == 0) {
        affected.figures.push_back(unknown.figures);
      }
      affected.nodes.insert(i);
    }
  }
  Blocks text;
  for (const auto& [reason, affected] : reasons) {
    const std::string whose = affected.nodes.size() == nodes.size()
                                  ? ""
                                  : fmt::format(" of node{}", fmt::join(affected.nodes, ", node"));
    text += field(text.empty() ? "not known" : "",
                  {printable_text(
                      fmt::format("{}{}: {}", fmt::join(affected.figures, ", "), whose, reason))});
  }
  return text;
}

Blocks slow_disk_line(const Nodes& nodes) {
  std::vector<std::string> slow;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (record::has_slow_disk(nodes[i])) {
      slow.push_back(fmt::format("{} ms on node{}",
                                 quantity_text(Quantity::kSyncTime, nodes[i].sync_mean_us), i));
    }
  }
  if (slow.empty()) {
    return {};
  }
  return field("slow disk",
               {fmt::format("{}: a log sync takes {}",
                            2 * slow.size() >= nodes.size() ? "every write waits for the disk"
                                                            : "the disk of a minority is slow",
                            fmt::join(slow, ", "))});
}

/// A mean hides the rare sync that stalls a cluster.
Blocks slow_syncs_line(const Nodes& nodes) {
  constexpr double kNotableUs = 100'000;
  std::vector<std::string> parts;
  std::size_t others = 0;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const auto& slowest = nodes[i].slowest_syncs;
    if (slowest && slowest->over_us >= kNotableUs) {
      parts.push_back(fmt::format("{} over {} on node{}", count_text(slowest->count),
                                  latency_text(std::llround(1e3 * slowest->over_us)), i));
    } else if (slowest) {
      ++others;
    }
  }
  if (parts.empty()) {
    return {};
  }
  if (others > 0 && parts.size() + others == nodes.size()) {
    parts.emplace_back(others == 1 ? "none on the other node" : "none on the other nodes");
  }
  return field("slow syncs", parts);
}

Blocks memory_line(const Nodes& nodes, double seconds) {
  std::vector<std::string> parts;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const auto start = static_cast<double>(nodes[i].resident_start_bytes.value_or(0));
    // The peak is what gets a process killed. Older records have none.
    const double growth =
        nodes[i].resident_peak_bytes && start > 0
            ? static_cast<double>(nodes[i].resident_peak_bytes.value_or(0)) - start
            : nodes[i].resident_growth_bytes().value_or(0);
    if (growth >= kNotableGrowthBytes && growth >= kNotableGrowthShare * start) {
      parts.push_back(fmt::format(
          "node{}{} {}from {} to {} MiB", i, nodes[i].role == "leader" ? " (leader)" : "",
          parts.empty() ? "grew " : "", quantity_text(Quantity::kMemory, start),
          quantity_text(Quantity::kMemory, start + growth)));
    }
  }
  if (parts.empty()) {
    return {};
  }
  parts.front() += " in " + seconds_text(seconds);
  return field("memory", parts);
}

/// "node1: 3 compactions, the longest 2.01 s at about 28.5 s"; empty without such an event.
std::string maintenance_of(const record::RunRecord& record, std::size_t node, std::string_view code,
                           std::uint64_t count) {
  const record::EventRecord* longest = nullptr;
  for (const record::EventRecord& event : record.cluster.events) {
    if (event.code == code && event.node == static_cast<int>(node) && event.length_s &&
        (longest == nullptr || event.length_s > longest->length_s)) {
      longest = &event;
    }
  }
  if (count == 0 || longest == nullptr) {
    return "";
  }
  // etcd counts whole milliseconds.
  const auto length = static_cast<std::int64_t>(longest->length_s.value_or(0) * 1e9);
  return fmt::format(
      "node{}: {} {}{} at about {:.1f} s", node,
      count == 1 ? fmt::format("{} of", code) : fmt::format("{} {}s, the longest", count, code),
      longest->detail.ends_with("still running at the end") ? "at least " : "",
      length == 0 ? "under 1 ms" : latency_text(length), longest->at_s);
}

Blocks maintenance_lines(const record::RunRecord& record) {
  Blocks text;
  for (std::size_t i = 0; i < record.cost.size(); ++i) {
    const NodeCostRecord& node = record.cost[i];
    for (const auto& [code, count] :
         {std::pair(record::cause::kDefragmentation, node.defragmentations),
          std::pair(record::cause::kCompaction, node.compactions)}) {
      if (const std::string what = maintenance_of(record, i, code, count.value_or(0));
          !what.empty()) {
        text += field(text.empty() ? "maintenance" : "", {what});
      }
    }
  }
  return text;
}

Blocks member_lines(const Nodes& nodes) {
  Blocks text;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (const auto& response = nodes[i].response) {
      text += field(text.empty() ? "by member" : "",
                    {response->count == 0
                         ? fmt::format("node{}: no successful response", i)
                         : fmt::format("node{}: p50 {}, p99 {}, max {}, {} ok", i,
                                       latency_text(response->p50), latency_text(response->p99),
                                       latency_text(response->max), count_text(response->count))});
    }
  }
  return text;
}

}  // namespace

Blocks memory_during_faults(const record::RunRecord& record) {
  return record.faults.empty() ? Blocks() : memory_line(record.cost, record.window.measure_s);
}

Blocks run_cost_text(const record::RunRecord& record, std::optional<double> client_cpu_us) {
  const Nodes& nodes = record.cost;
  Blocks text =
      member_lines(nodes) + slow_disk_line(nodes) + slow_syncs_line(nodes) +
      maintenance_lines(record) +
      (record.faults.empty() ? details(memory_line(nodes, record.window.measure_s)) : Blocks());
  if (std::ranges::any_of(nodes, has_metric)) {
    return text + details(cost_table(nodes, client_cpu_us) + unknown_lines(nodes));
  }
  if (!client_cpu_us) {
    return text;
  }
  std::vector<std::string> parts{
      fmt::format("client {} us CPU", quantity_text(Quantity::kCpu, client_cpu_us))};
  if (!nodes.empty() && !nodes.front().unknown.empty()) {
    parts.push_back("nodes -: " + printable_text(nodes.front().unknown.front().reason));
  }
  return text + details(field("cost per op", parts));
}

}  // namespace raftperf::report
