// SPDX-License-Identifier: Apache-2.0
//
// The rules about a node that should be up, and about steps that raftperf gave up.
#include <fmt/format.h>

#include <algorithm>
#include <iterator>

#include "judge/rules.h"

namespace raftperf::judge {
namespace {

using NodeProcess = NodeAccount::Process;

template <typename Rule>
RuleVerdicts for_each_node(const Account& account, const Rule& rule) {
  RuleVerdicts rule_verdicts;
  for (int number = 0; number < std::ssize(account.nodes); ++number) {
    const NodeAccount& node = account.nodes[static_cast<std::size_t>(number)];
    if (std::optional<RuleVerdict> rule_verdict =
            node.should_be_up() ? rule(number, node) : std::nullopt) {
      rule_verdict->node = number;
      rule_verdicts.push_back(*std::move(rule_verdict));
    }
  }
  return rule_verdicts;
}

bool any_step(const AbandonedStep& /*step*/) { return true; }

RuleVerdicts abandoned_steps(const Account& account, cluster::EventCode code,
                             bool (*counts)(const AbandonedStep&) = any_step) {
  RuleVerdicts rule_verdicts;
  for (const AbandonedStep& step : account.abandoned) {
    if (step.code == code && counts(step)) {
      rule_verdicts.push_back({.node = step.node, .at_s = step.at_s, .detail = step.reason});
    }
  }
  return rule_verdicts;
}

std::string standstill_text(int node, const Limits& limits, const std::string& state) {
  return fmt::format("node{} made no progress for {:g} s without load or fault: it {}", node,
                     limits.standstill_s, state);
}

}  // namespace

RuleVerdicts hangs_at_restart(const Case& run) {
  RuleVerdicts given_up = does_not_rejoin(run);
  std::ranges::copy(is_not_healed(run), std::back_inserter(given_up));  // It was never started.
  const std::optional<Look>& look = run.evidence.look;
  const double limit_s = run.evidence.limits.restart_s;
  return for_each_node(
      run.account, [&](int number, const NodeAccount& node) -> std::optional<RuleVerdict> {
        if (!look || node.process != NodeProcess::kRestarting ||
            std::ranges::count(given_up, number, &RuleVerdict::node) > 0) {
          return std::nullopt;
        }
        return RuleVerdict{
            .answer = look->at_s < node.restarted_s + limit_s ? Answer::kWait : Answer::kFailed,
            .at_s = node.restarted_s,
            .detail = fmt::format("node{} did not respond within {:g} s of its restart {}", number,
                                  limit_s, time_clause(node.restarted_s))};
      });
}

RuleVerdicts does_not_rejoin(const Case& run) {
  return abandoned_steps(run.account, cluster::EventCode::kRejoinAbandoned);
}

RuleVerdicts does_not_join(const Case& run) {
  return abandoned_steps(run.account, cluster::EventCode::kChangeAbandoned,
                         [](const AbandonedStep& step) { return !step.was_prevented; });
}

RuleVerdicts ignores_change(const Case& run) {
  return abandoned_steps(run.account, cluster::EventCode::kMembersDiffer,
                         [](const AbandonedStep& step) { return step.fault_id != 0; });
}

RuleVerdicts differs_on_members(const Case& run) {
  return abandoned_steps(run.account, cluster::EventCode::kMembersDiffer,
                         [](const AbandonedStep& step) { return step.fault_id == 0; });
}

RuleVerdicts is_not_healed(const Case& run) {
  return abandoned_steps(run.account, cluster::EventCode::kHealingAbandoned);
}

RuleVerdicts stalls_after_episode(const Case& run) {
  return abandoned_steps(run.account, cluster::EventCode::kServiceAbandoned);
}

RuleVerdicts retries_sync(const Case& run) {
  return for_each_node(
      run.account, [](int number, const NodeAccount& node) -> std::optional<RuleVerdict> {
        if (!node.retried_sync_s) {
          return std::nullopt;
        }
        return RuleVerdict{
            .at_s = *node.retried_sync_s,
            .detail = fmt::format("node{} retried a failed sync {} and then acknowledged writes, "
                                  "although Linux may have dropped that sync's data",
                                  number, time_clause(*node.retried_sync_s))};
      });
}

RuleVerdicts is_down_unchecked(const Case& run) {
  return for_each_node(
      run.account, [&run](int number, const NodeAccount& node) -> std::optional<RuleVerdict> {
        if (node.should_answer() && !run.evidence.closed.contains(number)) {
          return std::nullopt;
        }
        return RuleVerdict{
            .answer = Answer::kUndecided,
            .detail = fmt::format("node{} went down unplanned and was not checked", number)};
      });
}

RuleVerdicts stays_silent(const Case& run) {
  const Evidence& evidence = run.evidence;
  return for_each_node(
      run.account, [&](int number, const NodeAccount& node) -> std::optional<RuleVerdict> {
        if (!evidence.look || node.process != NodeProcess::kRunning || !node.silent_since_s ||
            evidence.closed.contains(number)) {
          return std::nullopt;
        }
        const double due_s = std::max({*node.silent_since_s, evidence.load.length_s,
                                       run.account.last_step_s.value_or(0)}) +
                             evidence.limits.standstill_s;
        // A server may listen long before it has read its log.
        const bool may_be_starting =
            evidence.restarts_end_at_port && node.restarted_s > 0 &&
            evidence.look->at_s < node.restarted_s + evidence.limits.restart_s;
        return RuleVerdict{.answer = evidence.look->at_s < due_s || may_be_starting
                                         ? Answer::kWait
                                         : Answer::kFailed,
                           .at_s = due_s,
                           .detail = standstill_text(number, evidence.limits, "does not respond")};
      });
}

RuleVerdicts stands_still(const Case& run) {
  const Evidence& evidence = run.evidence;
  return for_each_node(
      run.account, [&](int number, const NodeAccount&) -> std::optional<RuleVerdict> {
        const auto stuck = std::ranges::find(evidence.stuck, number, &record::StuckReplica::node);
        if (stuck == evidence.stuck.end()) {
          return std::nullopt;
        }
        return RuleVerdict{.at_s = evidence.stuck_at_s,
                           .detail = standstill_text(number, evidence.limits, stuck->state)};
      });
}

}  // namespace raftperf::judge
