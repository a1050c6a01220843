// SPDX-License-Identifier: Apache-2.0
#include "fault/effect.h"

#include <fmt/format.h>

#include "fault/emulated_network.h"
#include "host/host.h"

namespace raftperf::fault {
namespace {

using Action = cluster::NodeControl::Action;
using Kind = Fault::Kind;

}  // namespace

Result<void> prepare_nodes(const Schedule& schedule, const cluster::Keepers& keepers) {
  if (contains(schedule, Kind::kDrop)) {
    TRY(SupervisedFault::apply_to_all(keepers, "check-filter"));
  }
  if (contains(schedule, Kind::kPowerLoss)) {
    TRY(SupervisedFault::apply_to_all(keepers, "sync"));
  }
  return {};
}

Result<void> Effect::inject() {
  if (fault_.halts()) {
    return halt();
  }
  log(cluster::EventCode::kFaultInjected);
  if (fault_.kind == Kind::kSlowDisk) {
    return supervise(for_targets(fmt::format("delay-syncs {}", fault_.delay.count())));
  }
  return fault_.kind == Kind::kDrop ? drop_packets() : slow_links();
}

Result<void> Effect::heal() {
  if (fault_.halts()) {
    auto healed = act(fault_.kills() ? Action::kStart : Action::kContinue);
    if (supervised_) {
      (void)supervised_->undo();  // Awaited, so that it cannot undo a later fault.
    }
    return healed;
  }
  log(cluster::EventCode::kFaultHealed);
  if (fault_.kind == Kind::kSlowLink) {
    for (const Link& link : links()) {
      TRY(controls_.network->add_delay(link, -fault_.delay));
    }
    return {};
  }
  TRY_ASSIGN(const std::uint64_t affected, supervised_->undo());
  confirmed_ = affected > 0;
  evidence_ = fmt::format("{} {}", affected,
                          fault_.kind == Kind::kDrop ? "packets dropped" : "syncs delayed");
  return {};
}

Result<void> Effect::halt() {
  if (controls_.persistent) {
    // Best effort: a supervisor started by an older release does not know these commands.
    (void)supervise(for_targets(fault_.kills() ? "restart-later" : "resume-later"));
  }
  TRY(act(fault_.kills() ? Action::kKill : Action::kStop));
  evidence_ = fault_.kills() ? "killed by SIGKILL" : "paused by SIGSTOP";
  if (fault_.kind == Kind::kPowerLoss) {
    TRY(SupervisedFault::apply(controls_.nodes.keepers(), for_targets("discard")));
    evidence_ += ", unsynced data discarded";
  }
  confirmed_ = true;
  return {};
}

Result<void> Effect::drop_packets() {
  const auto& keepers = controls_.nodes.keepers().nodes;
  std::map<int, std::string> commands;
  for (const Link& link : links()) {
    for (const auto& [node, peer] : {link, Link(link.second, link.first)}) {
      const auto& source = keepers.at(static_cast<std::size_t>(peer));
      if (source && keepers.at(static_cast<std::size_t>(node))) {
        commands.try_emplace(node, fmt::format("drop {}", fault_.per_mille));
        commands[node] += " " + source->host;
      }
    }
  }
  return supervise(commands);
}

Result<void> Effect::slow_links() {
  const std::vector<Link> slowed = links();
  for (const Link& link : slowed) {
    TRY(controls_.network->add_delay(link, fault_.delay));
  }
  const auto measured = controls_.network->measure(slowed.front(), 1);
  confirmed_ = measured && *measured >= fault_.delay;
  evidence_ = measured ? fmt::format("round trip {:.1f} ms",
                                     std::chrono::duration<double, std::milli>(*measured).count())
                       : measured.error();
  return {};
}

std::vector<Link> Effect::links() const {
  if (fault_.target == Fault::Target::kLink) {
    return {link_between(targets_[0], targets_[1])};
  }
  std::vector<Link> all;
  for (int peer = 0; peer < std::ssize(controls_.nodes.keepers().nodes); ++peer) {
    if (peer != targets_[0]) {
      all.push_back(link_between(targets_[0], peer));
    }
  }
  return all;
}

std::map<int, std::string> Effect::for_targets(const std::string& command) const {
  std::map<int, std::string> commands;
  for (const int node : targets_) {
    commands[node] = command;
  }
  return commands;
}

Result<void> Effect::act(Action action) {
  if (targets_.size() == 1) {  // A new thread could wait for a core and delay the signal.
    return controls_.nodes.act(targets_[0], action);
  }
  return cluster::first_error(cluster::at_once(
      targets_.size(), [&](std::size_t i) { return controls_.nodes.act(targets_[i], action); }));
}

Result<void> Effect::supervise(const std::map<int, std::string>& commands) {
  TRY_ASSIGN(supervised_, SupervisedFault::apply(controls_.nodes.keepers(), commands));
  return {};
}

void Effect::log(cluster::EventCode code) const {
  controls_.log.record(
      code, fault_.target == Fault::Target::kAll ? std::nullopt : std::optional(targets_.back()),
      fault_.text, cluster::EventOrigin::kPlanned);
}

}  // namespace raftperf::fault
