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

Ruling ruling_on(const Account& account, const ExitAccount& exit) {
  Ruling ruling{.node = exit.node, .at_s = exit.at_s, .exit = exit.how};
  std::string when = time_clause(exit.at_s);
  if (follows_disk_error(account, exit)) {
    ruling.answer = exit.how.may_be_deliberate() ? Answer::kPassed : Answer::kFailed;
    when += ", on a failing disk";
  } else if (is_under(cluster::FaultNature::kFullDisk, account, exit) &&
             exit.how.may_be_deliberate()) {
    ruling.answer = Answer::kUndecided;  // An allocation that fails as a whole leaves no trace.
    when += ", but nothing shows that it met its full disk";
  } else if (is_under(cluster::FaultNature::kFailedSyncs, account, exit) &&
             !has_met_disk_error(account, exit)) {
    when = "before any of its syncs had failed";
  }
  ruling.detail = fmt::format("node{} {}{} {}", exit.node,
                              exit.occasion == Occasion::kAtRestart ? "failed to restart and " : "",
                              exit.manner, when);
  return ruling;
}

/// A disk that fails is a nearer cause of an exit than a torn write before it.
Occasion occasion_of(const Account& account, const ExitAccount& exit) {
  return exit.occasion == Occasion::kAfterTornWrite && follows_disk_error(account, exit)
             ? Occasion::kWhileRunning
             : exit.occasion;
}

Rulings rulings_on(Occasion occasion, const Account& account) {
  Rulings rulings;
  for (const ExitAccount& exit : account.exits) {
    if (occasion_of(account, exit) == occasion) {
      rulings.push_back(ruling_on(account, exit));
    }
  }
  return rulings;
}

/// Whether this refusal keeps a voter down, and the refusals together leave no majority.
bool costs_majority(const Account& account, const ExitAccount& exit) {
  const NodeAccount& node = account.nodes.at(static_cast<std::size_t>(exit.node));
  return node.role == NodeAccount::Role::kVoter && node.damage == NodeAccount::Damage::kRefused &&
         exit.at_s >= node.restarted_s && account.has_lost_majority_to_refusals();
}

Ruling refusal(const ExitAccount& exit, Answer answer) {
  return {.answer = answer,
          .node = exit.node,
          .at_s = exit.at_s,
          .detail = fmt::format("node{} refused to start after a torn write, and {} {}", exit.node,
                                exit.manner, time_clause(exit.at_s)),
          .exit = exit.how};
}

Ruling after_sigterm(const ExitAccount& exit, Answer answer) {
  return {.answer = answer,
          .node = exit.node,
          .at_s = exit.at_s - exit.after_s,
          .detail =
              fmt::format("node{} {} {:.2f} s after SIGTERM", exit.node, exit.manner, exit.after_s),
          .exit = exit.how};
}

Ruling ruling_on(const cluster::NodeEnding& ending, std::string_view when, double at_s) {
  return {
      .node = ending.node,
      .at_s = at_s,
      .detail = fmt::format("node{} {} {}", ending.node, cluster::manner_of_exit(ending.how), when),
      .exit = ending.exit};
}

}  // namespace

Rulings exits_at_start(const Case& run) {
  Rulings rulings;
  for (const cluster::NodeEnding& ending : run.evidence.exits_at_start) {
    rulings.push_back(ruling_on(ending, "at its start", 0));
  }
  // A crash comes first, since the other nodes may have given up because of it.
  std::ranges::stable_sort(rulings, {}, [](const Ruling& each) { return !each.exit.is_crash(); });
  return rulings;
}

Rulings hangs_at_start(const Case& run) {
  const std::string& error = run.evidence.hang_at_start;
  return error.empty() ? Rulings() : Rulings{{.detail = "the cluster hung at its start: " + error}};
}

Rulings exits_while_running(const Case& run) {
  return rulings_on(Occasion::kWhileRunning, run.account);
}

Rulings exits_at_restart(const Case& run) { return rulings_on(Occasion::kAtRestart, run.account); }

Rulings refuses_torn_write(const Case& run) {
  Rulings rulings;
  for (const ExitAccount& exit : run.account.exits) {
    if (occasion_of(run.account, exit) == Occasion::kAfterTornWrite &&
        !costs_majority(run.account, exit)) {
      rulings.push_back(refusal(exit, Answer::kPassed));
    }
  }
  return rulings;
}

Rulings majority_refuses_torn_write(const Case& run) {
  Rulings rulings;
  for (const ExitAccount& exit : run.account.exits) {
    if (exit.occasion == Occasion::kAfterTornWrite && costs_majority(run.account, exit)) {
      rulings.push_back(refusal(exit, Answer::kFailed));
      rulings.back().detail += "; the refusals leave no majority";
    }
  }
  return rulings;
}

Rulings crashes_after_sigterm(const Case& run) {
  Rulings rulings;
  for (const ExitAccount& exit : run.account.exits) {
    if (exit.occasion == Occasion::kAfterSigterm && exit.how.is_crash_after_sigterm()) {
      rulings.push_back(after_sigterm(exit, Answer::kFailed));
    }
  }
  for (const cluster::NodeEnding& ending : run.evidence.exits_at_stop) {
    if (ending.exit.is_crash_at_stop()) {
      rulings.push_back(
          ruling_on(ending, "when it was stopped after the run", run.evidence.load.length_s));
    }
  }
  return rulings;
}

Rulings outlasts_sigterm(const Case& run) {
  Rulings rulings;
  for (const ExitAccount& exit : run.account.exits) {
    if (exit.occasion == Occasion::kAfterSigterm && exit.how.fatal_signal() == SIGKILL) {
      rulings.push_back(
          after_sigterm(exit, run.evidence.may_stop_slowly ? Answer::kPassed : Answer::kFailed));
    }
  }
  return rulings;
}

}  // namespace raftperf::judge
