// SPDX-License-Identifier: Apache-2.0
//
// A rule is a row of the table in rules.cc, a function here, and a scenario in tests/judge.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "judge/account.h"
#include "judge/evidence.h"

namespace raftperf::judge {

enum class Answer : std::uint8_t { kPassed, kFailed, kUndecided, kWait };

/// A rule's answer about one exit, one node or the cluster.
struct RuleVerdict {
  Answer answer = Answer::kFailed;
  std::optional<int> node{};
  double at_s = 0;
  std::string detail{};  ///< A clause: "node1 exited with status 1 at 7.2 s".
  cluster::NodeExit exit{};
};

/// Empty if the run has passed, and there is nothing to excuse.
using RuleVerdicts = std::vector<RuleVerdict>;

struct Case {
  const Account& account;
  const Evidence& evidence;
};

enum class Rank : std::uint8_t {
  kCause,
  kSymptom,  ///< It applies only if no earlier row has found what could explain it.
};

struct Rule {
  std::string_view code;  ///< The finding of its failures.
  Rank rank = Rank::kCause;
  RuleVerdicts (*apply)(const Case&) = nullptr;
};

std::span<const Rule> rules();

/// "at 7.2 s", or "before the measurement".
std::string time_clause(double at_s);

// process_rules.cc
RuleVerdicts exits_at_start(const Case& run);
RuleVerdicts hangs_at_start(const Case& run);
RuleVerdicts exits_while_running(const Case& run);
RuleVerdicts exits_at_restart(const Case& run);
RuleVerdicts refuses_torn_write(const Case& run);
RuleVerdicts majority_refuses_torn_write(const Case& run);
RuleVerdicts crashes_after_sigterm(const Case& run);
RuleVerdicts outlasts_sigterm(const Case& run);

// node_rules.cc
RuleVerdicts hangs_at_restart(const Case& run);
RuleVerdicts does_not_rejoin(const Case& run);
RuleVerdicts does_not_join(const Case& run);
RuleVerdicts ignores_change(const Case& run);
RuleVerdicts differs_on_members(const Case& run);
RuleVerdicts is_not_healed(const Case& run);
RuleVerdicts stalls_after_episode(const Case& run);
RuleVerdicts retries_sync(const Case& run);
RuleVerdicts is_down_unchecked(const Case& run);
RuleVerdicts stays_silent(const Case& run);
RuleVerdicts stands_still(const Case& run);

// service_rules.cc
RuleVerdicts is_held_down(const Case& run);
RuleVerdicts does_not_recover(const Case& run);
RuleVerdicts leaves_groups_leaderless(const Case& run);
RuleVerdicts refuses_requests(const Case& run);
RuleVerdicts ignores_requests(const Case& run);
RuleVerdicts takes_no_write_after_faults(const Case& run);
RuleVerdicts takes_no_write_after_load(const Case& run);
RuleVerdicts stops_before_load(const Case& run);

}  // namespace raftperf::judge
