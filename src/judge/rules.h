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
struct Ruling {
  Answer answer = Answer::kFailed;
  std::optional<int> node{};
  double at_s = 0;
  std::string detail{};  ///< A clause: "node1 exited with status 1 at 7.2 s".
  cluster::NodeExit exit{};
};

/// Empty if the run has passed, and there is nothing to excuse.
using Rulings = std::vector<Ruling>;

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
  Rulings (*apply)(const Case&) = nullptr;
};

std::span<const Rule> rules();

/// "at 7.2 s", or "before the measurement".
std::string time_clause(double at_s);

// process_rules.cc
Rulings exits_at_start(const Case& run);
Rulings hangs_at_start(const Case& run);
Rulings exits_while_running(const Case& run);
Rulings exits_at_restart(const Case& run);
Rulings refuses_torn_write(const Case& run);
Rulings majority_refuses_torn_write(const Case& run);
Rulings crashes_after_sigterm(const Case& run);
Rulings outlasts_sigterm(const Case& run);

// node_rules.cc
Rulings hangs_at_restart(const Case& run);
Rulings does_not_rejoin(const Case& run);
Rulings does_not_join(const Case& run);
Rulings ignores_change(const Case& run);
Rulings differs_on_members(const Case& run);
Rulings is_not_healed(const Case& run);
Rulings stalls_after_episode(const Case& run);
Rulings retries_sync(const Case& run);
Rulings is_down_unchecked(const Case& run);
Rulings stays_silent(const Case& run);
Rulings stands_still(const Case& run);

// service_rules.cc
Rulings is_held_down(const Case& run);
Rulings does_not_recover(const Case& run);
Rulings refuses_requests(const Case& run);
Rulings ignores_requests(const Case& run);
Rulings takes_no_write_after_faults(const Case& run);
Rulings takes_no_write_after_load(const Case& run);
Rulings stops_before_load(const Case& run);

}  // namespace raftperf::judge
