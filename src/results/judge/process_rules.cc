// SPDX-License-Identifier: Apache-2.0
//
// The rules about the start and the end of a node's process.
#include <fmt/format.h>

#include <algorithm>
#include <csignal>

#include "judge/rules.h"

namespace raftperf::judge {
namespace {

using Occasion = ExitAccount::Occasion;

/// The evidence of any fault counts, whichever of them was meant for this node.
bool follows_disk_error(const Account& account, const ExitAccount& exit) {
  return std::ranges::any_of(account.faults, [&exit](const FaultAccount& fault) {
    const auto met = fault.met_until_s.find(exit.node);
    return met != fault.met_until_s.end() &&
           Span{fault.in_force.from_s, met->second}.contains(exit.at_s);
  });
}

/// Whether any fault that began before this exit gave the node an error, however long ago.
bool has_met_disk_error(const Account& account, const ExitAccount& exit) {
  return std::ranges::any_of(account.faults, [&exit](const FaultAccount& fault) {
    return fault.met_until_s.contains(exit.node) && fault.in_force.from_s <= exit.at_s;
  });
}

bool is_under(cluster::FaultNature nature, const Account& account, const ExitAccount& exit) {
  return std::ranges::any_of(account.faults, [&](const FaultAccount& fault) {
    return fault.tag.nature == nature && fault.in_force.contains(exit.at_s) &&
           std::ranges::count(fault.tag.nodes, exit.node) > 0;
  });
}

RuleVerdict verdict_on(const Account& account, const ExitAccount& exit) {
  RuleVerdict rule_verdict{.node = exit.node, .at_s = exit.at_s, .exit = exit.how};
  std::string when = time_clause(exit.at_s);
  if (follows_disk_error(account, exit)) {
    rule_verdict.answer = exit.how.may_be_deliberate() ? Answer::kPassed : Answer::kFailed;
    when += ", on a failing disk";
  } else if (is_under(cluster::FaultNature::kFullDisk, account, exit) &&
             exit.how.may_be_deliberate()) {
    rule_verdict.answer =
        Answer::kUndecided;  // An allocation that fails as a whole leaves no trace.
    when += ", but nothing shows that it met its full disk";
  } else if (is_under(cluster::FaultNature::kFailedSyncs, account, exit) &&
             !has_met_disk_error(account, exit)) {
    when = "before any of its syncs had failed";
  }
  rule_verdict.detail = fmt::format(
      "node{} {}{} {}", exit.node,
      exit.occasion == Occasion::kAtRestart ? "failed to restart and " : "", exit.manner, when);
  return rule_verdict;
}

/// A disk that fails is a nearer cause of an exit than a torn write before it.
Occasion occasion_of(const Account& account, const ExitAccount& exit) {
  return exit.occasion == Occasion::kAfterTornWrite && follows_disk_error(account, exit)
             ? Occasion::kWhileRunning
             : exit.occasion;
}

RuleVerdicts verdicts_on(Occasion occasion, const Account& account) {
  RuleVerdicts rule_verdicts;
  for (const ExitAccount& exit : account.exits) {
    if (occasion_of(account, exit) == occasion) {
      rule_verdicts.push_back(verdict_on(account, exit));
    }
  }
  return rule_verdicts;
}

/// Whether this refusal keeps a voter down, and the refusals together leave no majority.
bool costs_majority(const Account& account, const ExitAccount& exit) {
  const NodeAccount& node = account.nodes.at(static_cast<std::size_t>(exit.node));
  return node.role == NodeAccount::Role::kVoter && node.damage == NodeAccount::Damage::kRefused &&
         exit.at_s >= node.restarted_s && account.has_lost_majority_to_refusals();
}

RuleVerdict refusal(const ExitAccount& exit, Answer answer) {
  return {.answer = answer,
          .node = exit.node,
          .at_s = exit.at_s,
          .detail = fmt::format("node{} refused to start after a torn write, and {} {}", exit.node,
                                exit.manner, time_clause(exit.at_s)),
          .exit = exit.how};
}

RuleVerdict after_sigterm(const ExitAccount& exit, Answer answer) {
  return {.answer = answer,
          .node = exit.node,
          .at_s = exit.at_s - exit.after_s,
          .detail =
              fmt::format("node{} {} {:.2f} s after SIGTERM", exit.node, exit.manner, exit.after_s),
          .exit = exit.how};
}

RuleVerdict verdict_on(const cluster::NodeEnding& ending, std::string_view when, double at_s) {
  return {
      .node = ending.node,
      .at_s = at_s,
      .detail = fmt::format("node{} {} {}", ending.node, cluster::manner_of_exit(ending.how), when),
      .exit = ending.exit};
}

}  // namespace

RuleVerdicts exits_at_start(const Case& run) {
  RuleVerdicts rule_verdicts;
  for (const cluster::NodeEnding& ending : run.evidence.exits_at_start) {
    rule_verdicts.push_back(verdict_on(ending, "at its start", 0));
  }
  // A crash comes first, since the other nodes may have given up because of it.
  std::ranges::stable_sort(rule_verdicts, {},
                           [](const RuleVerdict& each) { return !each.exit.is_crash(); });
  return rule_verdicts;
}

RuleVerdicts hangs_at_start(const Case& run) {
  const std::string& error = run.evidence.hang_at_start;
  return error.empty() ? RuleVerdicts()
                       : RuleVerdicts{{.detail = "the cluster hung at its start: " + error}};
}

RuleVerdicts exits_while_running(const Case& run) {
  return verdicts_on(Occasion::kWhileRunning, run.account);
}

RuleVerdicts exits_at_restart(const Case& run) {
  return verdicts_on(Occasion::kAtRestart, run.account);
}

RuleVerdicts refuses_torn_write(const Case& run) {
  RuleVerdicts rule_verdicts;
  for (const ExitAccount& exit : run.account.exits) {
    if (occasion_of(run.account, exit) == Occasion::kAfterTornWrite &&
        !costs_majority(run.account, exit)) {
      rule_verdicts.push_back(refusal(exit, Answer::kPassed));
    }
  }
  return rule_verdicts;
}

RuleVerdicts majority_refuses_torn_write(const Case& run) {
  RuleVerdicts rule_verdicts;
  for (const ExitAccount& exit : run.account.exits) {
    if (exit.occasion == Occasion::kAfterTornWrite && costs_majority(run.account, exit)) {
      rule_verdicts.push_back(refusal(exit, Answer::kFailed));
      rule_verdicts.back().detail += "; the refusals leave no majority";
    }
  }
  return rule_verdicts;
}

RuleVerdicts crashes_after_sigterm(const Case& run) {
  RuleVerdicts rule_verdicts;
  for (const ExitAccount& exit : run.account.exits) {
    if (exit.occasion == Occasion::kAfterSigterm && exit.how.is_crash_after_sigterm()) {
      rule_verdicts.push_back(after_sigterm(exit, Answer::kFailed));
    }
  }
  for (const cluster::NodeEnding& ending : run.evidence.exits_at_stop) {
    if (ending.exit.is_crash_at_stop()) {
      rule_verdicts.push_back(
          verdict_on(ending, "when it was stopped after the run", run.evidence.load.length_s));
    }
  }
  return rule_verdicts;
}

RuleVerdicts outlasts_sigterm(const Case& run) {
  RuleVerdicts rule_verdicts;
  for (const ExitAccount& exit : run.account.exits) {
    if (exit.occasion == Occasion::kAfterSigterm && exit.how.fatal_signal() == SIGKILL) {
      rule_verdicts.push_back(
          after_sigterm(exit, run.evidence.may_stop_slowly ? Answer::kPassed : Answer::kFailed));
    }
  }
  return rule_verdicts;
}

}  // namespace raftperf::judge
