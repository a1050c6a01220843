// SPDX-License-Identifier: Apache-2.0
#include "measure/footprint.h"

#include <fmt/format.h>

#include <algorithm>

#include "drivers/protocol.h"
#include "engine/preload.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

constexpr std::uint32_t kWarmupClients = 100;  // At most, in `warm_up` before an open loop.

bool counts_by_prefix(const Plan& plan) {
  return drivers::protocol_named(plan.status_protocol.protocol).counts_by_prefix;
}

}  // namespace

Footprint::Footprint(const Plan& options, RunPlan& plan, Signals& user,
                     const SessionCallbacks& callbacks)
    : options_(options),
      plan_(plan),
      user_(user),
      callbacks_(callbacks),
      prefix_(assign_key_prefix(key_source(options.status_protocol, options.protocol).protocol,
                                options.key_root, plan.driver)) {
  plan.driver.key_prefix = prefix_;
}

bool Footprint::has_prefix() const { return counts_by_prefix(options_) && !prefix_.empty(); }

bool Footprint::counts_other_keys() const { return counts_by_prefix(options_) && prefix_.empty(); }

cluster::StatusSource Footprint::status_protocol() const {
  cluster::StatusSource source = options_.status_protocol;
  source.prefix = prefix_;
  if (plan_.has_key_per_write()) {
    source.settings["key_per_write"] = "on";
  }
  if (has_prefix()) {
    std::uint32_t largest = plan_.workload.value_size;
    for (const load::Group& group : plan_.workload.mix.groups) {
      largest = std::max(largest, group.value_size);
    }
    source.settings["value_size"] = std::to_string(largest);
  }
  return source;
}

Result<void> Footprint::prepare(const cluster::Monitor* monitor) {
  const auto nodes = cluster::status_endpoints(plan_.driver.nodes, options_.status_port_offset);
  if (!options_.starts_nodes && monitor != nullptr) {
    GrowthEstimate growth = estimate_growth(plan_, prefix_.size());
    if (options_.auto_warmup) {
      growth.in_flight = std::max(growth.in_flight,
                                  growth.per_write * std::min(plan_.outstanding, kWarmupClients));
    }
    if (!options_.is_external) {
      growth.planned = 0;  // Our own clusters compact their history while they run.
    }
    TRY_ASSIGN(guard_, QuotaGuard::start(options_.status_protocol, nodes, growth, *monitor, user_));
  }
  cluster::StatusSource source = key_source(status_protocol(), options_.protocol);
  if (!prefix_.empty() && can_delete_keys(source.protocol, plan_.driver)) {
    if (!plan_.records_history()) {  // A history chooses its keys as it runs.
      source.settings["key_count"] = std::to_string(plan_.key_count());
      source.settings["key_size"] = std::to_string(plan_.workload.key_size);
    }
    TRY_ASSIGN(auto probes, cluster::make_probes(source, nodes));
    RunKeys keys(std::move(probes));
    if (auto prepared = keys.prepare(); !prepared) {
      guard_.reset();
      return prepared;
    }
    keys_.emplace(std::move(keys));
  }
  // Said now: a process that is killed cannot name it later.
  if (!prefix_.empty() && options_.is_external) {
    callbacks_.step("writing keys below " + prefix_);
  }
  return {};
}

std::optional<load::Finding> Footprint::quota_reached() const {
  return guard_ && guard_->tripped() ? std::optional(guard_->finding()) : std::nullopt;
}

void Footprint::clean_up(record::RunRecord& record) {
  if (options_.starts_nodes && !options_.reuses_nodes) {
    return;
  }
  auto& events = record.cluster.events;
  const double at_s = std::max(record.window.measure_s, events.empty() ? 0 : events.back().at_s);
  if (const std::string left = remove_keys(record); !left.empty()) {
    events.push_back({.at_s = at_s, .node = std::nullopt, .code = "left_behind", .detail = left});
  }
  if (guard_) {
    const std::string growth = guard_->describe_growth();
    events.push_back(
        {.at_s = at_s, .node = std::nullopt, .code = "database_growth", .detail = growth});
    const bool has_summary =
        record.rig.status != RigStatus::kNone && !options_.idle_p50 && !options_.reuses_nodes;
    if (options_.is_external && !has_summary && (guard_->has_grown() || guard_->tripped())) {
      callbacks_.notice(growth);
    }
    guard_.reset();
  }
}

std::string Footprint::remove_keys(const record::RunRecord& record) {
  const record::VerificationRecord& writes = record.verification;
  const bool writes_began = writes.acknowledged + writes.unknown > 0 ||
                            (record.books.ok > 0 && keys_to_preload(plan_) > 0);
  if (!keys_) {
    const bool wrote = writes_began && plan_.workload.kind != load::OperationKind::kEcho;
    if (!options_.is_external || !wrote) {
      return "";
    }
    return prefix_.empty()
               ? fmt::format("the data written by profile {}: raftperf cannot delete it from {}",
                             options_.profile, options_.system)
               : fmt::format("the keys below {}: raftperf cannot delete them from {}", prefix_,
                             options_.system);
  }
  const cluster::Endpoints& nodes = plan_.driver.nodes;
  const cluster::Endpoints joined(nodes.end() - std::ssize(record.cluster.joined), nodes.end());
  if (auto probes = joined.empty() ? Error{} : cluster::make_probes(status_protocol(), joined)) {
    keys_->add(*std::move(probes));
  }
  if (const auto removed = keys_->remove(); !removed) {
    const auto denies = drivers::protocol_named(options_.protocol).denies_access;
    if (!writes_began && denies != nullptr && denies(removed.error())) {
      return "";  // The preflight's write was refused for the same reason.
    }
    std::string left =
        fmt::format("the keys below {} could not be deleted: {}", prefix_,
                    record::without_credentials(removed.error(), plan_.driver.settings));
    if (!options_.starts_nodes) {  // Otherwise they go with the cluster.
      callbacks_.notice(left);
    }
    return left;
  }
  return options_.is_external && writes.unknown > 0
             ? fmt::format("possibly keys below {}, if writes of unknown outcome are applied late",
                           prefix_)
             : "";
}

}  // namespace raftperf::run
