// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/fault_hook.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/collections.h"
#include "fault/outcome.h"
#include "load/leader_tracker.h"
#include "measure/node_logs.h"

namespace raftperf::run {
namespace {

// Clients leave an isolated leader when the monitor names a new one, so this bounds the error of an
// outage.
constexpr std::chrono::milliseconds kMonitorInterval{25};

using load::seconds;

fault::Service service_of(const load::Summary& summary, load::Duration p99_target) {
  const load::Duration start = summary.window.start;
  fault::Service service{.length_s = seconds(summary.window.end - start)};
  for (const load::Window& outage : summary.outages()) {
    service.outages.push_back({seconds(outage.start - start), seconds(outage.end - start),
                               summary.ended_by_timeout(outage)});
  }
  // A queue raises the median. The run's best second shows what it is without one.
  load::Duration best_p50 = load::Duration::max();
  for (const load::SecondOutcome& second : summary.timeline) {
    best_p50 = std::min(best_p50, second.p50.value_or(best_p50));
  }
  for (const load::SecondOutcome& second : summary.timeline) {
    if (second.index >= 0) {
      const bool is_served = 100 * second.failed <= second.scheduled;
      service.seconds.push_back(
          {.start_s = static_cast<double>(second.index),
           .failed = second.failed,
           .within_target = second.p99 && *second.p99 <= p99_target && is_served,
           .has_no_backlog = second.p50 && is_served &&
                             (*second.p50 <= p99_target || *second.p50 / 2 <= best_p50),
           .scheduled = second.scheduled});
      if (second.p50 && second.p99) {
        service.seconds.back().p50_us = 1e6 * seconds(*second.p50);
        service.seconds.back().p99_us = 1e6 * seconds(*second.p99);
      }
    }
  }
  return service;
}

/// The reason for each fault that came when no load was there to measure it.
std::vector<std::string> late_events(const std::vector<fault::Step>& steps,
                                     const RunResult& result) {
  const load::Window window = result.summary.window;
  std::vector<std::string> reasons;
  for (const fault::Step& step : steps) {
    if (const load::Duration at = step.time - result.start; step.is_event && at >= window.end) {
      const std::string& action = step.record.action;
      reasons.push_back(fmt::format("{}: {} only at {:.1f} s, after the load had ended at {:.1f} s",
                                    step.record.fault, action.empty() ? "injected" : action,
                                    seconds(at - window.start),
                                    seconds(window.end - window.start)));
    }
  }
  return reasons;
}

}  // namespace

Result<void> FaultHook::start() {
  const fault::Schedule& schedule = context_.plan.faults.schedule;
  const fault::Controls controls = make_controls();
  if (const auto prepared = fault::prepare_faults(schedule, controls); !prepared) {
    return prepared.failure().prefixed("--fault: ").as(ErrorCode::kRefused);
  }
  if (context_.monitor) {
    context_.monitor->set_interval(kMonitorInterval);
  }
  injector_.emplace(schedule, controls);
  return {};
}

void FaultHook::sampled() {
  if (!context_.monitor || context_.plan.is_external) {
    return;
  }
  const std::uint64_t before = applied_;
  for (const cluster::NodeView& node : context_.monitor->nodes()) {
    applied_ = std::max(
        applied_, node.last ? node.last->operation_count.value_or(node.last->applied_index) : 0);
  }
  if (applied_ > before) {
    commits_.push_back(context_.clock.now());
  }
}

FaultResults FaultHook::finish(const RunResult& result) {
  const std::uint64_t changes_at_end = context_.monitor ? context_.monitor->elections() : 0;
  auto outcome = injector_->settle([this] { return context_.signals.stopping(); },
                                   [this](const std::string& fault) {
                                     context_.callbacks.notice("waiting for the end of " + fault);
                                   });
  FaultResults found{.undisturbed = undisturbed_.response()};
  if (const auto& apart = undisturbed_.seconds();
      apart && apart->response->at(load::kP99) > context_.plan.faults.p99_target) {
    found.slow_apart_from_faults = apart;
  }
  append(outcome.missed, late_events(outcome.steps, result));
  if (!outcome.missed.empty()) {
    found.findings.push_back({"fault_missed", static_cast<double>(outcome.missed.size())});
  }
  for (const std::string& reason : outcome.missed) {
    context_.events.record(cluster::EventCode::kNote, std::nullopt,
                           "the planned fault did not happen: " + reason);
  }
  announce_missed(outcome.missed);
  if (!outcome.steps.empty()) {
    found.leader_changes_before_first =
        outcome.steps.front().leader_changes - context_.changes_before;
  }
  fault::Service service = service_of(result.summary, context_.plan.faults.p99_target);
  fault::separate_overload(commits_since(result.start + result.summary.window.start), service);
  std::vector<record::FaultRecord>& records = found.steps;
  for (auto step = outcome.steps.begin(); step != outcome.steps.end(); ++step) {
    const double at_s = seconds(step->time - (result.start + result.summary.window.start));
    if (step->record.healing && !step->record.confirmed) {
      context_.callbacks.notice("cannot undo " + step->record.fault + ": " + step->record.evidence);
    }
    if (step->record.healing && !step->record.joined && at_s >= service.length_s) {
      note_late_step(step->record);
      continue;  // No load was there to measure it.
    }
    const std::uint64_t changes =
        step + 1 == outcome.steps.end() ? changes_at_end : step[1].elections;
    records.push_back(step->record);
    records.back().at_s = at_s;
    records.back().elections = changes - std::min(changes, step->elections);
    records.back().knows_elections = records.back().elections > 0 || sees_terms();
  }
  fault::attribute_impact(service, records);
  fault::judge_outcomes(service, records);
  note_outages(service, found);
  if (!context_.plan.reuses_nodes && !is_condition_) {  // A search asks for no recovery time.
    judge_recovery(service, found);
  }
  return found;
}

bool FaultHook::sees_terms() const {
  return context_.monitor && std::ranges::any_of(context_.monitor->nodes(), [](const auto& node) {
           return node.last && node.last->term > 0;
         });
}

std::vector<double> FaultHook::commits_since(load::TimePoint start) const {
  return to_vector<double>(commits_, [start](auto at) { return seconds(at - start); });
}

void FaultHook::note_outages(const fault::Service& service, FaultResults& found) const {
  judge::LoadEvidence& load = found.load;
  for (const fault::Service::Outage& outage : service.outages) {
    load.outages.push_back({outage.start_s, outage.end_s});
  }
  // A monitor asks every node who leads. Without one, only a timeout ends the wait for a reply.
  load.tries_another_node_s =
      seconds(std::max(load::LeaderTracker::kErrorsFor,
                       context_.monitor ? load::Duration{0} : context_.load.timeout));
}

void FaultHook::judge_recovery(const fault::Service& service, FaultResults& found) const {
  const std::vector<record::FaultRecord>& records = found.steps;
  const bool ends_in_scenario =
      !records.empty() && !records.back().healing &&
      std::ranges::any_of(context_.plan.faults.schedule, [&](const fault::Fault& each) {
        return each.kind().is_scenario && each.text == records.back().fault;
      });
  if (context_.plan.target.gives_p99() && !ends_in_scenario &&
      fault::missed_recovery(service, records)) {
    found.findings.push_back({"slow_recovery", service.length_s - records.back().at_s, 0, "s"});
  }
  if (!records.empty() && std::ranges::none_of(records, &record::FaultRecord::outage_open) &&
      std::ranges::none_of(service.seconds, &fault::Service::Second::within_target)) {
    context_.callbacks.notice(
        "no recovery time: no second of the run met the p99 target; raise --p99");
  }
}

void FaultHook::announce_missed(const std::vector<std::string>& reasons) const {
  constexpr std::size_t kShown = 2;
  for (std::size_t i = 0; i < std::min(reasons.size(), kShown); ++i) {
    context_.callbacks.notice("--fault: " + reasons[i]);
  }
  if (reasons.size() > kShown) {
    context_.callbacks.notice(
        fmt::format("--fault: run.json lists {} more without effect", reasons.size() - kShown));
  }
}

void FaultHook::note_late_step(const record::FaultRecord& step) {
  if (!step.action.empty()) {
    context_.events.record(cluster::EventCode::kNote, std::nullopt,
                           step.fault + " was " + step.action + " after the load" +
                               (step.evidence.empty() ? "" : ": " + step.evidence) +
                               (step.output.empty() ? "" : "; output: " + step.output));
  }
}

fault::Controls FaultHook::make_controls() const {
  const ClientPlan& plan = context_.plan;
  const std::vector<net::Endpoint>& clients = context_.load.driver.nodes;
  cluster::Endpoints with_spares = clients;
  append(with_spares, context_.running.spares);
  const auto pattern = plan.log_patterns.find("snapshot_installed");
  return {.nodes = *context_.nodes,
          .log = context_.events,
          .monitor = context_.monitor.get(),
          .network = context_.network,
          .persistent = !context_.is_fresh_cluster(),
          .clients = clients,
          .status = plan.status_protocol,
          .status_nodes = cluster::status_endpoints(clients, plan.status_port_offset),
          .snapshots = {.log_pattern = pattern == plan.log_patterns.end() ? "" : pattern->second,
                        .keepers = context_.running.keepers,
                        .metrics = plan.metrics,
                        .clients = with_spares,
                        .access = plan.status_protocol},
          .snapshot_file = plan.snapshot_file,
          .redact =
              [&context = context_](std::string text) {
                return without_known_credentials(context, std::move(text));
              },
          .peers = context_.running.peers,
          .patience = plan.faults.patience,
          .seed = plan.load.workload.salt,
          .has_learners = plan.faults.has_learners};
}

}  // namespace raftperf::run
