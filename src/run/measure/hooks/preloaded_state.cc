// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/preloaded_state.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/numbers.h"
#include "drivers/protocol.h"
#include "engine/key_pass.h"
#include "engine/preload.h"
#include "measure/node_logs.h"
#include "measure/room.h"
#include "record/secrets.h"

namespace raftperf::run {

Result<bool> PreloadedState::write() {
  if (context_.starts_nodes && !context_.nodes_are_new) {
    return false;  // An earlier run has left it there.
  }
  const auto loaded = load_state();
  return loaded ? loaded
                : Error::unavailable("cannot load --state-size: " + redacted(loaded.error()));
}

record::CheckRecord PreloadedState::check(const record::VerificationRecord& writes) const {
  constexpr std::chrono::seconds kCountTimeout{10};
  record::CheckRecord check{.name = "state",
                            .detail = "the values of --state-size were not checked"};
  const auto probes = counter_ && context_.monitor
                          ? cluster::make_probes(*counter_, context_.monitor->addresses())
                          : Error{};
  if (!probes) {
    return check;
  }
  const std::vector<cluster::NodeView> views = context_.monitor->nodes();
  const auto answers = [](const cluster::NodeView& view) {
    return view.contact == cluster::NodeView::Contact::kAnswers && !view.is_removed();
  };
  // The run's writes follow the state in the log.
  const bool have_caught_up =
      writes.acknowledged > 0 &&
      std::cmp_equal(writes.equal_checksums, std::ranges::count_if(views, answers));
  for (std::size_t i = 0; i < views.size() && i < probes->size(); ++i) {
    const auto status = answers(views[i]) ? (*probes)[i]->status(kCountTimeout) : Error{};
    if (!status) {
      continue;
    }
    const std::uint64_t count = status->operation_count.value_or(0);
    if (count >= values_) {
      check.nodes.push_back(static_cast<int>(i));
    } else if (have_caught_up || status->role == cluster::NodeStatus::Role::kLeader) {
      check.status = SafetyStatus::kViolated;
      check.detail = fmt::format("node{} holds {} of the {} values of --state-size", i,
                                 report::count_text(count), report::count_text(values_));
      return check;
    }
  }
  const std::size_t holders = check.nodes.size();
  check.has_failed = holders == 0;
  check.status = check.has_failed ? SafetyStatus::kUndecided : SafetyStatus::kOk;
  check.detail = check.has_failed
                     ? "no node counted the values of --state-size"
                     : fmt::format("the values of --state-size are complete on {} node{}", holders,
                                   holders == 1 ? "" : "s");
  return check;
}

std::string PreloadedState::clean_up() {
  const auto removed = keys_ && !context_.starts_nodes ? keys_->remove() : Result<void>();
  return removed ? ""
                 : fmt::format("the keys below {} could not be deleted: {}", prefix_,
                               redacted(removed.error()));
}

Result<bool> PreloadedState::load_state() {
  const ClientPlan& plan = context_.plan;
  RunPlan load = state_plan(plan.load);
  load.driver.nodes = context_.load.driver.nodes;
  load.leader = context_.load.leader;
  cluster::StatusSource source = key_source(plan.status_protocol, plan.protocol);
  source.prefix = prefix_ = assign_key_prefix(source.protocol, plan.key_root, load.driver);
  if (!prefix_.empty()) {
    load.workload.key_first = 0;
    source.settings["value_size"] = std::to_string(load.workload.value_size);
    source.settings["key_count"] = std::to_string(load.workload.keys);
    TRY_ASSIGN(auto probes,
               cluster::make_probes(
                   source, cluster::status_endpoints(load.driver.nodes, plan.status_port_offset)));
    TRY(keys_.emplace(std::move(probes)).prepare());
    if (plan.is_external) {
      context_.callbacks.step("writing the state below " + prefix_);
    }
  }
  KeyPass pass{.first = load.workload.key_first, .count = load.workload.keys};
  if (load.workload.kind == OperationKind::kAppend) {
    TRY(check_ballast());
    pass.tag = drivers::protocol_named(plan.protocol).ballast_tag;
  }
  pass.patience = std::max<load::Duration>(std::chrono::seconds(30), 2 * load.timeout);
  pass.progress = [&](std::uint64_t done) {
    context_.callbacks.step(preload_progress(done, pass.count, "values of the state"));
  };
  TRY_ASSIGN(const std::uint64_t unknown,
             visit_keys(load, *context_.factory, *context_.load_signals, pass));
  pass.progress(pass.count);
  if (!prefix_.empty() && drivers::protocol_named(source.protocol).counts_by_prefix) {
    source.counts = true;
    counter_ = source;
    values_ = pass.count;
  }
  return unknown > 0 && prefix_.empty();
}

Result<void> PreloadedState::check_ballast() const {
  const auto views =
      context_.monitor ? context_.monitor->nodes() : std::vector<cluster::NodeView>();
  const bool discards = std::ranges::any_of(
      views, [](const cluster::NodeView& view) { return view.last && !view.last->keeps_ballast; });
  return discards ? Error::unsupported(
                        "the server keeps no ballast, which needs version 3 of the wire protocol")
                  : Result<void>();
}

std::string PreloadedState::redacted(const std::string& text) const {
  return record::server_line(without_known_credentials(context_, text));
}

}  // namespace raftperf::run
