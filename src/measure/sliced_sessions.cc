// SPDX-License-Identifier: Apache-2.0
#include "measure/sliced_sessions.h"

#include <pthread.h>

#include <algorithm>
#include <csignal>
#include <deque>
#include <future>
#include <thread>

#include "base/files.h"
#include "host/job.h"
#include "measure/rotation.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;
using Processes = std::vector<cluster::Process>;
using Start = std::shared_future<load::TimePoint>;

// Time for every client to learn the common start before it comes.
constexpr load::Duration kCommonStartLead = 30ms;
constexpr load::Duration kInterruptCheck = 20ms;

/// Only nodes that this raftperf's supervisors hold are found.
Result<Processes> processes_of(const cluster::Keepers& keepers) {
  Processes processes;
  for (const auto& keeper : keepers.nodes) {
    auto process = keeper ? cluster::find_program_here(*keeper, keepers.word) : std::nullopt;
    if (!process) {
      return Error{fmt::format("node{} is not running", processes.size())};
    }
    processes.push_back(*std::move(process));
  }
  return processes;
}

/// A session on a thread of its own, which waits for the common start once it is connected.
class Member {
 public:
  Member(const SlicedSession& session, const Start& start) {
    result_ = std::async(std::launch::async, [this, session, start] {
      SessionResult result = run(session, start);
      if (!is_connected_) {
        ready_.set_value();
      }
      return result;
    });
  }

  /// Blocks until it is connected or has failed, and returns whether it is connected.
  bool await_ready(const Signals& user) {
    await(is_ready_, user);
    return is_connected_;
  }

  SessionResult finish(const Signals& user) {
    await(result_, user);
    return result_.get();
  }

  /// Not through the supervisors, which may wait for a core for much of a slice.
  void signal_nodes(int number) const {
    for (const cluster::Process& process : processes_) {
      process.signal(number);
    }
  }

  [[nodiscard]] std::int64_t threads() const {
    std::int64_t count = 0;
    for (const cluster::Process& process : processes_) {
      count += std::ssize(entries_of(fmt::format("/proc/{}/task", process.identity().pid)));
    }
    return count;
  }

 private:
  SessionResult run(const SlicedSession& session, const Start& start) {
    auto processes = processes_of(session.nodes->keepers);
    if (!processes) {
      return {.error = SessionError{SessionFailure::kCluster, processes.error()}};
    }
    processes_ = *std::move(processes);
    return run_session(*session.plan, *session.lease, signals_, {.join_slices = [&] {
      is_connected_ = true;
      ready_.set_value();
      return start.get();
    }});
  }

  template <typename Future>
  void await(const Future& future, const Signals& user) {
    do {
      if (user.stopping()) {
        signals_.abandon();
      }
    } while (future.wait_for(kInterruptCheck) != std::future_status::ready);
  }

  Signals signals_;  ///< Its own, because they carry its cluster's leader.
  std::promise<void> ready_;
  std::future<void> is_ready_ = ready_.get_future();
  // Written by the session's thread before `ready_`.
  Processes processes_;
  bool is_connected_ = false;
  std::future<SessionResult> result_;  ///< Last: its destructor joins the thread.
};

/// On a thread whose priority is above that of the clients, where that is permitted. Without it the
/// slices are only less even.
std::vector<load::Duration> rotate_members(const std::vector<Member*>& members,
                                           load::TimePoint counted_from, load::TimePoint end,
                                           const Signals& signals) {
  const Rotating rotating{.clusters = members.size(),
                          .threads = std::ranges::max(members, {}, &Member::threads)->threads(),
                          .freeze = [&](std::size_t i) { members[i]->signal_nodes(SIGSTOP); },
                          .thaw = [&](std::size_t i) { members[i]->signal_nodes(SIGCONT); },
                          .sleep_until =
                              [](load::TimePoint until) {
                                std::this_thread::sleep_until(until);
                                return std::chrono::steady_clock::now();
                              },
                          .is_interrupted = [&] { return signals.stopping(); }};
  return std::async(std::launch::async,
                    [&] {
                      const sched_param priority{.sched_priority = 2};
                      (void)::pthread_setschedparam(::pthread_self(), SCHED_FIFO, &priority);
                      return rotate(rotating, counted_from, end);
                    })
      .get();
}

}  // namespace

std::vector<SlicedResult> run_sliced_sessions(std::span<const SlicedSession> sessions,
                                              const Signals& signals) {
  std::deque<Member> members;
  std::promise<load::TimePoint> promised_start;  // Ends first, so that no member waits for ever.
  const Start common_start = promised_start.get_future();
  for (const SlicedSession& session : sessions) {
    members.emplace_back(session, common_start);
  }
  std::vector<Member*> connected;
  for (Member& member : members) {
    if (member.await_ready(signals)) {
      connected.push_back(&member);
    }
  }
  const load::TimePoint start = std::chrono::steady_clock::now() + kCommonStartLead;
  promised_start.set_value(start);
  std::vector<load::Duration> ran(connected.size());
  if (connected.size() > 1) {
    const load::ScheduleOptions& schedule = sessions.front().plan->load.schedule;
    const load::TimePoint window = start + schedule.warmup;
    ran = rotate_members(connected, window, window + schedule.measure, signals);
  }
  std::vector<SlicedResult> results;
  results.reserve(members.size());
  auto next = ran.begin();
  for (Member& member : members) {
    results.push_back({.session = member.finish(signals),
                       .ran = member.await_ready(signals) ? *next++ : load::Duration{0}});
  }
  return results;
}

}  // namespace raftperf::run
