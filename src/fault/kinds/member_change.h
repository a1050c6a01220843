// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <functional>

#include "fault/effect.h"

namespace raftperf::fault {

/// The steps that the changes of the members share.
class MemberChange : public Effect {
 public:
  using Effect::Effect;

 protected:
  using Request = std::function<Result<void>(cluster::StatusProbe&)>;
  using Attempt = std::function<Result<void>()>;

  static constexpr std::chrono::seconds kChangeTimeout{2};

  [[nodiscard]] std::vector<cluster::NodeView> views() const { return controls_.monitor->nodes(); }
  [[nodiscard]] cluster::NodeView view_of(int node) const;
  /// Waits until the cluster's list has named the node.
  Result<std::uint64_t> id_of(int node);
  /// The leader, unless that is `node_`.
  [[nodiscard]] Result<int> other_voter() const;

  /// Until it succeeds, or the run waits no longer. `what` names it in the Error.
  Result<void> repeat(std::string_view what, const Attempt& attempt);
  /// Repeats a request, whoever leads.
  Result<void> insist(std::string_view what, const Request& request);
  /// Repeats a request only while the present leader leads, and adds a step. `is_listed` says
  /// whether the cluster's list shows the result. An Error means that the leader refused.
  Result<void> request_once(std::string action, const Request& request,
                            const std::function<bool()>& is_listed);

  /// Runs a procedure. Once it has a step, its Error is a failure of the system.
  Result<void> carry_out(const Attempt& procedure);
  /// Starts `node_` without data and under a new id, and returns once it votes and has caught up.
  Result<void> admit();
  Result<void> promote(std::uint64_t id);
  /// Adds a step, at the time of the attempt that began it.
  void note(std::string action, std::string evidence);

  int node_ = -1;
  Step attempt_;

 private:
  using Clock = std::chrono::steady_clock;

  [[nodiscard]] bool is_taken_anywhere() const;
  Result<void> send(const Request& request) const;
  Result<std::uint64_t> add();
  Result<void> await_catch_up();

  std::optional<Clock::time_point> started_;  ///< The new member.
  /// The time since the procedure began in which no further voter could have failed.
  std::atomic<Clock::rep> exposed_{0};
};

}  // namespace raftperf::fault
