// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <functional>
#include <span>

#include "fault/effect.h"

namespace raftperf::fault {

/// The steps that membership changes share. A reply is no evidence of a change, so a step reads
/// "requested" until the cluster's membership shows its result.
class MemberChange : public Effect {
 public:
  using Effect::Effect;

 protected:
  using Request = std::function<Result<void>(cluster::StatusProbe&)>;
  using Attempt = std::function<Result<void>()>;
  /// Whether a membership, which is never empty, has the result of a request.
  using Shows = std::function<bool(std::span<const cluster::Member>)>;

  static Shows lacks_member(std::uint64_t id);

  static constexpr std::chrono::seconds kChangeTimeout{2};

  [[nodiscard]] std::vector<cluster::NodeView> views() const { return controls_.monitor->nodes(); }
  [[nodiscard]] cluster::NodeView view_of(int node) const;
  /// Waits until the cluster's list has named the node.
  Result<std::uint64_t> id_of(int node);
  /// The leader, unless that is `node_`.
  [[nodiscard]] Result<int> other_voter() const;

  /// Repeats `attempt` until it succeeds, or the run waits no longer. `what` names it in the Error.
  Result<void> repeat(std::string_view what, const Attempt& attempt);
  /// Repeats a request, whoever leads.
  Result<void> insist(std::string_view what, const Request& request);
  /// Repeats a request only while the present leader leads, and adds a step. An Error means that
  /// the leader refused.
  Result<void> request_once(std::string action, const Request& request, const Shows& shows);
  /// Whether the membership that the monitor follows satisfies `shows`.
  [[nodiscard]] bool is_listed(const Shows& shows) const;
  /// Waits until the membership shows the acknowledged request of a step, which then gets `action`.
  /// If the leader goes on without it, that is logged as a failure of the system.
  Result<void> confirm(std::size_t step, std::string action, const Shows& shows,
                       const std::function<bool()>& is_late);

  /// Runs a procedure. Once it has a step, its Error is logged for the judge.
  Result<void> carry_out(const Attempt& procedure);
  /// Starts `node_` without data and under a new id, and returns once it votes and has caught up.
  Result<void> admit();
  Result<void> promote(std::uint64_t id);
  /// Adds a step that is done, at the time of the attempt that began it.
  void note(std::string action, std::string evidence);
  /// Adds a step that has yet to be confirmed, at the time of its attempt. Returns its index.
  std::size_t note_request();

  int node_ = -1;
  Step attempt_;

 private:
  using Clock = std::chrono::steady_clock;

  [[nodiscard]] bool is_taken_anywhere() const;
  Result<void> send(const Request& request);
  /// Returns the new member's id, and adds a step.
  Result<std::uint64_t> add();
  Result<void> confirm_addition(std::size_t step, std::uint64_t id);
  void set_done(std::size_t step, std::string action);
  Result<void> await_catch_up();

  cluster::LeaderView asked_;  ///< The leader at the latest request.
  bool is_failure_logged_ = false;
  std::optional<Clock::time_point> started_;  ///< When the new member was started.
  /// The time since the procedure began in which no further voter could have failed.
  std::atomic<Clock::rep> exposed_{0};
};

}  // namespace raftperf::fault
