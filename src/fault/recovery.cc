// SPDX-License-Identifier: Apache-2.0
#include "fault/recovery.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

namespace raftperf::fault {
namespace {

enum class Outlook : std::uint8_t { kNoFailure, kPending, kNotRecovered };

std::optional<Instant> last_fault_step(std::span<const cluster::Event> events) {
  using Code = cluster::EventCode;
  std::optional<Instant> last;
  for (const cluster::Event& event : events) {
    const Code code = event.code;
    if (code == Code::kFaultStop || code == Code::kFaultContinue || code == Code::kFaultKill ||
        code == Code::kFaultTerminate || code == Code::kFaultInjected ||
        code == Code::kFaultHealed || (code == Code::kNodeStarted && last)) {
      last = event.time;
    }
  }
  return last;
}

Outlook outlook_of(const RunEnd& end, std::optional<Instant> fault, std::span<const NodeLife> lives,
                   std::span<const cluster::NodeView> views, Instant now) {
  std::size_t wanted = 0;
  std::size_t alive = 0;
  for (std::size_t node = 0; node < lives.size(); ++node) {
    if (views[node].last && views[node].is_voter() &&
        lives[node].state != NodeLife::State::kKilled) {
      ++wanted;
      alive += lives[node].state == NodeLife::State::kExited ? 0U : 1U;
    }
  }
  const std::size_t voters = cluster::count_voters(views);
  const bool is_in_doubt = end.no_service_since || (fault && *fault >= end.window_end);
  if (!is_in_doubt || 2 * wanted <= voters) {
    return Outlook::kNoFailure;
  }
  if (2 * alive <= voters) {
    return Outlook::kNotRecovered;
  }
  const Instant fair = fault ? *fault + kRecoveryAfterFault : end.window_end;
  if (can_serve(views)) {
    // Without a fault, a leader that serves nobody is overloaded or refuses the load.
    const bool is_stuck =
        fault && end.no_service_since &&
        std::max(fair, *end.no_service_since + kRecoveryAfterLoad) <= end.window_end;
    return is_stuck ? Outlook::kNotRecovered : Outlook::kNoFailure;
  }
  return now < std::max(fair, end.window_end + kRecoveryAfterLoad) ? Outlook::kPending
                                                                   : Outlook::kNotRecovered;
}

}  // namespace

Recovery assess_recovery(const RunEnd& end, std::span<const cluster::Event> events,
                         std::span<const cluster::NodeView> views, Instant now) {
  const auto since_start = [&end](Instant time) {
    return std::chrono::duration<double>(time - end.window_start).count();
  };
  const std::vector<NodeLife> lives = node_lives(events, views.size(), views);
  Recovery recovery;
  for (std::size_t node = 0; node < lives.size(); ++node) {
    if (lives[node].state != NodeLife::State::kRestarting) {
      continue;
    }
    if (now < lives[node].restarted + kRecoveryAfterFault) {
      recovery.is_pending = true;
      continue;
    }
    const double at_s = since_start(lives[node].restarted);
    recovery.failures.push_back(
        {.code = "restart_failed",
         .node = static_cast<int>(node),
         .at_s = at_s,
         .detail = fmt::format("node{} did not respond within {} s of its restart {}", node,
                               kRecoveryAfterFault.count(), time_clause(at_s))});
  }
  const Outlook outlook = outlook_of(end, last_fault_step(events), lives, views, now);
  recovery.is_pending = recovery.is_pending || outlook == Outlook::kPending;
  if (outlook == Outlook::kNotRecovered) {
    recovery.failures.push_back(
        {.code = "not_recovered",
         .node = std::nullopt,
         .at_s = since_start(now),  // So that it follows the exits that caused it.
         .detail = fmt::format("the cluster lost service at {:.1f} s and did not recover",
                               since_start(end.no_service_since.value_or(end.window_end)))});
  }
  return recovery;
}

}  // namespace raftperf::fault
