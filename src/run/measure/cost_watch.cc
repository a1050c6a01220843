// SPDX-License-Identifier: Apache-2.0
#include "measure/cost_watch.h"

#include <algorithm>
#include <limits>

#include "measure/node_logs.h"
#include "record/cost.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

/// Why a node's metrics are not read; empty if they are.
std::string scrape_obstacle(const ClientPlan& plan, const observe::NodeEvidence& node) {
  const int port = node.client_port + plan.metrics.port_offset;
  if (plan.metrics.path.empty()) {
    return "the description has no [metrics]";
  }
  if (plan.metrics.started_only && !node.supervised) {
    return "raftperf did not start the node";
  }
  if (plan.status_protocol.via_proxy) {
    return "its address may lead to any member (--send-to given)";
  }
  return port > 0 && port <= std::numeric_limits<std::uint16_t>::max()
             ? ""
             : "its metrics port is out of range";
}

record::MemberLatencyRecord latency_of(const load::Histogram& histogram) {
  const record::LatencyRecord all = record::summarize(histogram);
  return {.count = all.count, .p50 = all.at(load::kP50), .p99 = all.at(load::kP99), .max = all.max};
}

}  // namespace

CostWatch::CostWatch(const SessionContext& context, NodeWatch::Second report)
    : context_(context), report_(std::move(report)) {
  const auto& supervisors = context.running.keepers.nodes;
  for (std::size_t i = 0; context.has_cluster && i < context.load.driver.nodes.size(); ++i) {
    const net::Endpoint& client = context.load.driver.nodes[i];
    observe::NodeMeterOptions options{
        .node = static_cast<int>(i),
        .window = context.load.schedule.measure,
        .supervisor = i < supervisors.size() ? supervisors[i] : std::nullopt,
        .metrics = context.plan.metrics,
        .access = context.plan.status_protocol,
        .clock = &context.clock,
        .is_told_of_drain = !context.plan.client_hosts};
    observe::NodeEvidence node{.supervised = options.supervisor.has_value(),
                               .client_port = client.port};
    if (node.supervised) {  // Each name costs a search of the whole page.
      options.metrics.cpu_seconds.clear();
      options.metrics.resident_bytes.clear();
      options.metrics.network_bytes.clear();
    }
    node.not_scraped = scrape_obstacle(context.plan, node);
    if (node.not_scraped.empty()) {
      options.metrics_address = cluster::status_endpoints({client}, options.metrics.port_offset)[0];
    }
    evidence_.push_back(std::move(node));
    meters_.push_back(std::make_unique<observe::NodeMeter>(std::move(options)));
  }
}

void CostWatch::load_started() {
  for (const auto& meter : meters_) {
    meter->window_starts_in(context_.load.schedule.warmup);
  }
}

void CostWatch::drained() {
  for (const auto& meter : meters_) {
    meter->finish();
  }
}

void CostWatch::window_started() {
  for (const auto& meter : meters_) {
    meter->window_started();
  }
}

void CostWatch::window_ended() {
  for (const auto& meter : meters_) {
    meter->window_ended();
  }
}

void CostWatch::add_second(std::int64_t second, const NodeSeconds& nodes) {
  pending_.emplace_back(second, nodes);
}

void CostWatch::follow_leader() {
  const bool to_leader = context_.monitor && context_.load.send_to == load::SendTo::kLeader &&
                         !context_.load.records_history();
  const int leader = to_leader ? context_.monitor->current_leader().leader : -1;
  for (std::size_t i = 0; i < meters_.size(); ++i) {
    meters_[i]->set_serves_load(leader < 0 || leader == static_cast<int>(i));
  }
}

void CostWatch::report_ready() {
  for (; !pending_.empty(); pending_.pop_front()) {
    const std::int64_t second = pending_.front().first;
    if (std::ranges::any_of(meters_, [&](const auto& meter) { return meter->awaits(second); })) {
      return;
    }
    NodeSeconds& nodes = pending_.front().second;
    nodes.resize(std::max(nodes.size(), meters_.size()));
    for (std::size_t i = 0; i < meters_.size(); ++i) {
      record::NodeSecond row = meters_[i]->take(second);
      if (nodes[i].activity) {
        row.activity = nodes[i].activity;
        row.resident_bytes = nodes[i].resident_bytes;
      }
      nodes[i] = row;
      auto& peak = evidence_[i].resident_peak_bytes;
      peak = std::max(peak, row.resident_bytes);
    }
    report_(second, nodes);
  }
}

std::vector<record::NodeCostRecord> CostWatch::finish(const NodeWatch& usage) {
  std::vector<record::NodeCostRecord> cost(meters_.size());
  for (std::size_t i = 0; i < meters_.size(); ++i) {
    observe::NodeEvidence& node = evidence_[i];
    node.readings = meters_[i]->finish();
    node.readings.scrape_error =
        record::server_line(without_known_credentials(context_, node.readings.scrape_error));
    if (i < std::min(usage.first().size(), usage.last().size())) {
      node.usage_at_start = usage.first()[i];
      node.usage_at_end = usage.last()[i];
    }
    observe::complete_cost(node, {}, cost[i]);
    std::ranges::copy(node.readings.metrics.events(), std::back_inserter(events_));
  }
  report_ready();
  return cost;
}

std::vector<record::NodeCostRecord> CostWatch::per_operation(const record::RunRecord& record,
                                                             const load::Summary& summary) const {
  std::vector<record::NodeCostRecord> cost = record::derive_cost(record);
  cost.resize(evidence_.size());
  for (std::size_t i = 0; i < cost.size(); ++i) {
    observe::complete_cost(evidence_[i], record.window, cost[i]);
    if (i < summary.response_by_node.size()) {
      cost[i].response = latency_of(summary.response_by_node[i]);
    }
  }
  return cost;
}

}  // namespace raftperf::run
