// SPDX-License-Identifier: Apache-2.0
#include "fault/effect.h"

#include <fmt/format.h>

#include "host/host.h"

namespace raftperf::fault {

Step Step::now(const cluster::Monitor* monitor) {
  return {.time = std::chrono::steady_clock::now(),
          .leader_changes = monitor == nullptr ? 0 : monitor->leader_changes(),
          .elections = monitor == nullptr ? 0 : monitor->elections()};
}

Effect::Effect(const Fault& fault, std::vector<int> targets, const Controls& controls)
    : fault_(fault),
      targets_(std::move(targets)),
      controls_(controls),
      id_(controls.log.new_fault_id()),
      injection_{.fault = fault.text,
                 .nodes = targets_,
                 .is_instant = !fault.kind().heals,
                 .id = id_,
                 .episode = fault.episode_number()},
      healing_{.fault = fault.text,
               .healing = true,
               .nodes = targets_,
               .id = id_,
               .episode = fault.episode_number()} {}

std::vector<Link> Effect::links() const {
  if (fault_.target() == Target::kLink) {
    return {link_between(targets_[0], targets_[1])};
  }
  std::vector<Link> all;
  for (int peer = 0; peer < std::ssize(controls_.clients); ++peer) {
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

Result<void> Effect::act(cluster::NodeControl::Action action) {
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

Result<std::uint64_t> Effect::undo_supervised() {
  return supervised_ ? supervised_->undo() : Result<std::uint64_t>(std::uint64_t{0});
}

Result<void> Effect::undo_and_confirm(std::string_view counted) {
  TRY_ASSIGN(const std::uint64_t affected, undo_supervised());
  injection_.confirmed = affected > 0;
  injection_.affected = affected;
  injection_.evidence = fmt::format("{} {}", affected, counted);
  return {};
}

void Effect::log(cluster::EventCode code) {
  const bool has_node = fault_.target() != Target::kAll && fault_.target() != Target::kCluster;
  log(code, has_node ? std::optional(targets_.back()) : std::nullopt, fault_.text);
}

void Effect::log(cluster::EventCode code, std::optional<int> node, std::string detail) {
  was_injected_ = was_injected_ || code == cluster::EventCode::kFaultInjected;
  const Kind& kind = fault_.kind();
  controls_.log.record(
      {.time = {},
       .node = node,
       .code = code,
       .detail = std::move(detail),
       .fault = {.id = id_,
                 .nature = kind.heals ? kind.nature : cluster::FaultNature::kInstant,
                 .nodes = targets_}},
      cluster::EventOrigin::kPlanned);
}

void Effect::withdraw() {
  if (was_injected_) {
    log(cluster::EventCode::kFaultHealed);
  }
}

}  // namespace raftperf::fault
