// SPDX-License-Identifier: Apache-2.0
//
// What happened to each node of a run, derived from its events. It judges nothing. Times are
// seconds since the start of the window.
#pragma once

#include <chrono>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "events/event_log.h"

namespace raftperf::judge {

inline constexpr double kOpenEnd = std::numeric_limits<double>::infinity();

struct Span {
  double from_s = 0;
  double until_s = kOpenEnd;

  [[nodiscard]] bool contains(double at_s) const { return from_s <= at_s && at_s <= until_s; }
};

/// The end of a process that raftperf did not kill.
struct ExitAccount {
  enum class Occasion : std::uint8_t { kWhileRunning, kAtRestart, kAfterSigterm, kAfterTornWrite };

  int node = 0;
  double at_s = 0;
  Occasion occasion = Occasion::kWhileRunning;
  std::string manner;  ///< "was killed by SIGSEGV"
  cluster::NodeExit how;
  double after_s = 0;  ///< Since the SIGTERM.
};

struct NodeAccount {
  enum class Process : std::uint8_t {
    kRunning,
    kPaused,
    kRestarting,  ///< It was started again, and has not answered since.
    kEnded,       ///< Ended by raftperf, after a torn write, or because it is no member.
    kExited,      ///< Exited by itself, or by a signal from outside.
    kOff,         ///< It was down before the load, and raftperf did not start it.
  };
  enum class Role : std::uint8_t { kVoter, kLearner, kNoMember };
  /// What became of a torn write in the node's files. In every state but kNone, an orderly exit is
  /// a refusal of those files, because a server may answer before it has read them.
  enum class Damage : std::uint8_t {
    kNone,
    kTorn,      ///< No process has answered on those files yet.
    kAnswered,  ///< The present process has answered. Its successor can no longer refuse them.
    kRefused,   ///< The latest process exited in order.
  };

  Process process = Process::kRunning;
  Role role = Role::kVoter;
  std::uint8_t votes = 3;  ///< A voter's votes, as in `cluster::Event`.
  double restarted_s = 0;
  Damage damage = Damage::kNone;
  std::optional<double> retried_sync_s{};
  std::optional<double> silent_since_s{};
  std::vector<Span> absences{};  ///< The times in which it was a voter and did not run.

  [[nodiscard]] bool should_be_up() const {
    return role != Role::kNoMember && process != Process::kEnded && process != Process::kOff;
  }
  /// Whether it should be up and, as far as is known, has a process.
  [[nodiscard]] bool should_answer() const { return should_be_up() && process != Process::kExited; }
};

/// A fault that lasts. Kills and pauses are a node's absences instead.
struct FaultAccount {
  cluster::FaultTag tag;
  Span in_force;
  /// The nodes that are known to have got errors from their disk, and until when each could react.
  std::map<int, double> met_until_s{};
};

/// A step of a fault that raftperf gave up, or its wait for the nodes to agree on the membership.
struct AbandonedStep {
  cluster::EventCode code = cluster::EventCode::kHealingAbandoned;
  std::optional<int> node;
  double at_s = 0;
  std::string reason;
  int fault_id = 0;  ///< 0 for the wait or the comparison after an episode or the load.
  /// At that time raftperf kept down the node, or half of a set of voters.
  bool was_prevented = false;
};

struct Account {
  std::vector<NodeAccount> nodes;
  std::vector<FaultAccount> faults{};
  std::vector<ExitAccount> exits{};
  std::vector<AbandonedStep> abandoned{};
  /// The times in which a set of voters had fewer than three, and so could spare none.
  std::vector<Span> without_spare_voter{};
  std::vector<double> membership_changes_s{};
  std::optional<double> last_step_s{};  ///< The time of the last step of any fault or restart.

  /// The nodes that have got errors from their disk, and have run on ever since.
  [[nodiscard]] std::vector<int> survivors() const;
  /// False if raftperf itself keeps half of a set of voters down, or found them so.
  [[nodiscard]] bool is_meant_to_serve() const;
  /// Whether the nodes that have refused a torn write leave a set of voters without a majority.
  [[nodiscard]] bool has_lost_majority_to_refusals() const;
};

/// What the events do not say.
struct Layout {
  std::size_t nodes = 0;  ///< The number of initial members.
  std::chrono::steady_clock::time_point window_start{};
  double load_start_s = 0;
  bool were_started = false;  ///< raftperf started the nodes for this command, so all were up.
};

/// `events` are in the order in which they were noticed.
Account account_of(std::span<const cluster::Event> events, const Layout& layout);

/// Says which node exited because it could not have its port; empty if none did. Such an exit is
/// the environment's failure, and whatever answers on that port is no part of the cluster.
std::string find_port_conflict(std::span<const cluster::Event> events);

}  // namespace raftperf::judge
