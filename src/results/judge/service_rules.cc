// SPDX-License-Identifier: Apache-2.0
//
// The rules about the service that a cluster gives.
#include <fmt/format.h>

#include <algorithm>

#include "base/numbers.h"
#include "base/units.h"
#include "judge/rules.h"
#include "metrics/judgement.h"

namespace raftperf::judge {
namespace {

using cluster::FaultNature;

// Several of the usual election timeouts, which are 1 to 2 s.
constexpr double kHeldDownS = 5;
// The time allowed for the node that the clients try next to serve them.
constexpr double kAfterTryingS = 1;

/// The times in which something else than `fault` could have cost the majority.
std::vector<Span> other_troubles(const Account& account, const FaultAccount& fault,
                                 bool counts_programs) {
  std::vector<Span> spans;
  for (const FaultAccount& other : account.faults) {
    if (&other != &fault && (counts_programs || other.tag.nature != FaultNature::kUnknown)) {
      spans.push_back(other.in_force);
    }
  }
  for (int number = 0; const NodeAccount& node : account.nodes) {
    spans.insert(spans.end(), node.absences.begin(), node.absences.end());
    // A voter that has hung for good is no part of a healthy majority, and has a rule of its own.
    if (number != fault.tag.nodes.front() && node.role == NodeAccount::Role::kVoter &&
        node.silent_since_s) {
      spans.push_back({.from_s = *node.silent_since_s});
    }
    ++number;
  }
  // TCP and many leaders double their delay with each failed attempt, so a node can be left alone
  // for as long again as it was away.
  for (Span& span : spans) {
    span.until_s += span.until_s - span.from_s;
  }
  spans.insert(spans.end(), account.without_spare_voter.begin(), account.without_spare_voter.end());
  for (const double at_s : account.membership_changes_s) {
    spans.push_back({at_s, at_s});  // An election may follow.
  }
  std::ranges::sort(spans, {}, &Span::from_s);
  return spans;
}

/// The part of an outage that `fault` alone explains, if it is too long and outlasts that.
std::optional<Span> outage_under(const FaultAccount& fault, const Case& run, bool counts_programs) {
  const LoadEvidence& load = run.evidence.load;
  const double end_s = std::min(fault.in_force.until_s, load.length_s);
  const double limit_s = std::max(kHeldDownS, load.tries_another_node_s + kAfterTryingS);
  std::vector<Span> troubles = other_troubles(run.account, fault, counts_programs);
  troubles.push_back({.from_s = kOpenEnd});
  double alone_from_s = fault.in_force.from_s;
  for (const Span& trouble : troubles) {
    const double alone_until_s = std::min(trouble.from_s, end_s);
    for (const Span& outage : load.outages) {
      if (const Span down{std::max(outage.from_s, alone_from_s), alone_until_s};
          outage.until_s >= down.until_s && down.until_s - down.from_s >= limit_s) {
        return down;
      }
    }
    alone_from_s = std::max(alone_from_s, trouble.until_s);
  }
  return std::nullopt;
}

bool has_run_on(const Account& account, const FaultAccount& fault) {
  return fault.tag.nodes.size() == 1 && !fault.met_until_s.empty() &&
         std::ranges::none_of(account.exits, [&fault](const ExitAccount& exit) {
           return exit.node == fault.tag.nodes.front() && fault.in_force.contains(exit.at_s);
         });
}

std::ptrdiff_t voters_in(const Account& account) {
  return std::ranges::count(account.nodes, NodeAccount::Role::kVoter, &NodeAccount::role);
}

Answer outlook_of(const Case& run, const Look& look) {
  const LoadEvidence& load = run.evidence.load;
  const Limits& limits = run.evidence.limits;
  const std::optional<double>& step_s = run.account.last_step_s;
  const bool is_uncertain = load.no_service_since_s || (step_s && *step_s >= load.length_s);
  if (!is_uncertain || !run.account.is_meant_to_serve()) {
    return Answer::kPassed;
  }
  const auto alive = std::ranges::count_if(run.account.nodes, [](const NodeAccount& node) {
    return node.role == NodeAccount::Role::kVoter && node.should_answer();
  });
  if (2 * alive <= voters_in(run.account)) {
    return Answer::kFailed;
  }
  // An episode has a limit of its own.
  const double fair_s =
      step_s && stalls_after_episode(run).empty() ? *step_s + limits.restart_s : load.length_s;
  if (look.can_serve) {
    // Without a fault, a leader that serves nobody is overloaded or refuses the load.
    const bool is_stuck =
        step_s && load.no_service_since_s &&
        std::max(fair_s, *load.no_service_since_s + limits.after_load_s) <= load.length_s;
    return is_stuck ? Answer::kFailed : Answer::kPassed;
  }
  return look.at_s < std::max(fair_s, load.length_s + limits.after_load_s) ? Answer::kWait
                                                                           : Answer::kFailed;
}

RuleVerdicts failed_final_write(const Evidence& evidence) {
  if (evidence.final_write_error.empty()) {
    return {};
  }
  return {{.at_s = evidence.load.length_s,
           .detail = "the cluster accepts no write after the load: " + evidence.final_write_error}};
}

}  // namespace

RuleVerdicts is_held_down(const Case& run) {
  RuleVerdicts rule_verdicts;
  for (const FaultAccount& fault : run.account.faults) {
    if (!has_run_on(run.account, fault)) {
      continue;
    }
    // What the user's program does to the other nodes is not known.
    const auto certain = outage_under(fault, run, true);
    if (const auto down = certain ? certain : outage_under(fault, run, false)) {
      rule_verdicts.push_back(
          {.answer = certain ? Answer::kFailed : Answer::kUndecided,
           .node = fault.tag.nodes.front(),
           .at_s = down->until_s,
           .detail = fmt::format("the cluster stayed down for {:.1f} s while node{} kept running "
                                 "on a failing disk, {}",
                                 down->until_s - down->from_s, fault.tag.nodes.front(),
                                 certain ? "although a majority was healthy"
                                         : "but your own event may be the cause")});
    }
  }
  return rule_verdicts;
}

RuleVerdicts does_not_recover(const Case& run) {
  const std::optional<Look>& look = run.evidence.look;
  const Answer answer = look ? outlook_of(run, *look) : Answer::kPassed;
  if (!look || answer == Answer::kPassed) {
    return {};
  }
  const LoadEvidence& load = run.evidence.load;
  const RuleVerdicts stalls = stalls_after_episode(run);
  return {{.answer = answer,
           .at_s = look->at_s,  // So that it follows the exits that caused it.
           .detail = !stalls.empty()
                         ? stalls.front().detail + ", and did not recover"
                         : fmt::format("the cluster lost service at {:.1f} s and did not recover",
                                       load.no_service_since_s.value_or(load.length_s))}};
}

RuleVerdicts leaves_groups_leaderless(const Case& run) {
  const LeaderlessGroups& groups = run.evidence.leaderless;
  if (groups.count == 0 || !run.account.is_meant_to_serve()) {
    return {};
  }
  return {{.at_s = groups.at_s,
           .detail = fmt::format("{} of {} groups had no leader {:.0f} s after {} ({}group {})",
                                 report::count_text(groups.count), report::count_text(groups.of),
                                 groups.waited_s, groups.is_at_start ? "their start" : "the load",
                                 groups.count == 1 ? "" : "the first is ", groups.first)}};
}

RuleVerdicts refuses_requests(const Case& run) {
  constexpr std::uint64_t kRefusalsMin = 10;  // A short trial has few operations.
  for (const RequestEvidence& each : run.evidence.requests) {
    // An overloaded server may shed load with errors, about as much as it fails to answer.
    const std::uint64_t unexplained = each.refused - std::min(each.refused, each.unanswered);
    const auto scheduled = static_cast<double>(each.scheduled);
    // If no request has ever succeeded, the requests themselves may be wrong.
    if (each.has_served && unexplained >= kRefusalsMin &&
        static_cast<double>(unexplained) >= load::kFailedShareMax * scheduled) {
      return {{.at_s = each.at_s,
               .detail =
                   fmt::format("it refused {} of the requests{}{}",
                               report::percent_text(static_cast<double>(each.refused) / scheduled),
                               each.reply.empty() ? "" : ": ", each.reply)}};
    }
  }
  return {};
}

RuleVerdicts ignores_requests(const Case& run) {
  for (const RequestEvidence& each : run.evidence.requests) {
    if (each.ignored > 0 && each.ignored >= each.slots) {
      return {
          {.at_s = each.at_s,
           .detail = fmt::format("it did not answer {} requests within {}",
                                 report::count_text(each.ignored), format_duration(each.timeout))}};
    }
  }
  return {};
}

RuleVerdicts takes_no_write_after_faults(const Case& run) {
  return run.evidence.load.had_faults ? failed_final_write(run.evidence) : RuleVerdicts();
}

RuleVerdicts takes_no_write_after_load(const Case& run) {
  return run.evidence.load.had_faults ? RuleVerdicts() : failed_final_write(run.evidence);
}

RuleVerdicts stops_before_load(const Case& run) {
  const std::string& error = run.evidence.error_before_load;
  return error.empty() ? RuleVerdicts()
                       : RuleVerdicts{{.detail = "the cluster stopped serving: " + error}};
}

}  // namespace raftperf::judge
