// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/flamegraph_hook.h"

#include <fmt/format.h>

#include <cstdlib>

#include "base/files.h"
#include "base/prefixed.h"
#include "host/job.h"
#include "observe/stack_classes.h"

namespace raftperf::run {

Result<void> FlamegraphHook::start(bool has_leader) {
  const auto nodes = static_cast<int>(context_.running.clients.size());
  const int leader = context_.load.leader;
  if (!has_leader || leader >= nodes) {
    return attach("node", 0);
  }
  TRY(attach("leader", leader));
  return nodes == 1 ? Result<void>() : attach("follower", (leader + 1) % nodes);
}

void FlamegraphHook::window_started() {
  started_ = true;
  for (const Profiled& each : profiled_) {
    each.profiler->start();
    if (each.wall_clock) {
      each.wall_clock->start();
    }
  }
}

void FlamegraphHook::window_ended() {
  if (started_ && !std::exchange(stopped_, true)) {
    for (const Profiled& each : profiled_) {
      each.profiler->stop();
      if (each.wall_clock) {
        each.wall_clock->stop();
      }
    }
  }
}

std::vector<record::FlamegraphRecord> FlamegraphHook::finish() {
  window_ended();  // An interrupted window has no end.
  if (!started_ || context_.signals.abandoning()) {
    return {};
  }
  std::vector<record::FlamegraphRecord> graphs;
  for (Profiled& each : profiled_) {
    if (const auto saved = save(each); !saved) {
      each.record.note = saved.error();
    }
    graphs.push_back(each.record);
  }
  return graphs;
}

Result<void> FlamegraphHook::attach(const char* role, int node) {
  const std::string prefix = fmt::format("--flamegraph: node{}: ", node);
  const cluster::Keepers& keepers = context_.running.keepers;
  const auto& keeper = keepers.nodes.at(static_cast<std::size_t>(node));
  const auto program = keeper ? cluster::find_program_here(*keeper, keepers.word) : std::nullopt;
  if (!program) {
    return Error::unavailable(prefix + "not running");
  }
  TRY_ASSIGN(auto made, prefixed(prefix, TemporaryDirectory::create("raftperf-profile-")));
  const std::string folder = scratch_.emplace_back(std::move(made)).path();
  observe::ProfilerOptions options{
      .processes = cluster::find_members(program->identity()),
      .interval = observe::sampling_interval(context_.load.schedule.measure),
      .scratch = folder,
      .build = context_.plan.plugin_dir};
  auto profiler = observe::attach_profiler(options);
  if (!profiler) {
    return profiler.failure().prefixed(prefix);
  }
  const std::chrono::duration<double, std::micro> interval = options.interval;
  record::FlamegraphRecord described{.role = role,
                                     .node = node,
                                     .tool = std::string((*profiler)->tool()),
                                     .interval_us = interval.count(),
                                     .kernel = (*profiler)->samples_kernel()};
  TRY_ASSIGN(auto other, prefixed(prefix, TemporaryDirectory::create("raftperf-profile-")));
  options.scratch = scratch_.emplace_back(std::move(other)).path();
  options.is_wall_clock = true;
  auto wall_clock = observe::attach_profiler(options);
  described.wall_note = wall_clock ? "" : wall_clock.error();
  profiled_.push_back({.record = std::move(described),
                       .profiler = *std::move(profiler),
                       .wall_clock = wall_clock ? *std::move(wall_clock) : nullptr});
  return {};
}

Result<void> FlamegraphHook::save(Profiled& each) const {
  TRY_ASSIGN(record::FoldedStacks stacks, each.profiler->finish());
  std::erase_if(stacks, [](const auto& stack) {  // The cost of the other profile is not the node's.
    return stack.first.find("raftperf/wire.offerWallClock") != std::string::npos;
  });
  const std::string file = fmt::format("flamegraph-{}.folded", each.record.role);
  TRY(write_file(context_.folder / file, record::folded_text(stacks)));
  each.record.file = file;
  each.record.samples = record::total_samples(stacks);
  each.record.note = observe::missing_symbols(stacks);
  each.record.components = observe::by_component(stacks, context_.plan.components);
  if (const auto saved = each.wall_clock ? save_wall_clock(each, stacks) : Result<void>(); !saved) {
    each.record.wall_note = saved.error();
  }
  return {};
}

Result<void> FlamegraphHook::save_wall_clock(Profiled& each,
                                             const record::FoldedStacks& on_cpu) const {
  TRY_ASSIGN(const record::FoldedStacks sampled, each.wall_clock->finish());
  record::FoldedStacks stacks =
      observe::by_thread_state(sampled, each.wall_clock->has_only_waits());
  if (each.wall_clock->has_only_waits()) {
    for (const auto& [stack, samples] : on_cpu) {
      stacks[fmt::format("{};{}", record::kRunningFrame, stack)] = samples;
    }
  }
  const std::string file = fmt::format("wall-clock-{}.folded", each.record.role);
  TRY(write_file(context_.folder / file, record::folded_text(std::move(stacks))));
  each.record.wall_file = file;
  each.record.wall_tool = each.wall_clock->tool();
  return {};
}

}  // namespace raftperf::run
