// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/flamegraph_hook.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>

#include "base/files.h"
#include "base/prefixed.h"
#include "base/temporary_directory.h"
#include "host/job.h"
#include "observe/profiler.h"

namespace raftperf::run {
namespace {

class FlamegraphHook final : public SessionHook {
 public:
  explicit FlamegraphHook(SessionState& state) : state_(state) {}

  ~FlamegraphHook() override { profiled_.clear(); }  // Before their directories.

  Result<void> before_load() override {
    const auto nodes = static_cast<int>(state_.running.clients.size());
    const int leader = state_.load.leader;
    if (!state_.record.cluster.leader_at_start || leader >= nodes) {
      return attach("node", 0);
    }
    TRY(attach("leader", leader));
    return nodes == 1 ? Result<void>() : attach("follower", (leader + 1) % nodes);
  }

  void window_started() override {
    started_ = true;
    for (const Profiled& each : profiled_) {
      each.profiler->start();
    }
  }

  void window_ended() override {
    if (started_ && !std::exchange(stopped_, true)) {
      for (const Profiled& each : profiled_) {
        each.profiler->stop();
      }
    }
  }

  void describe(const RunResult& /*result*/) override {
    window_ended();  // An interrupted window has no end.
    if (!started_ || state_.signals.abandoning()) {
      return;
    }
    for (Profiled& each : profiled_) {
      if (const auto saved = save(each); !saved) {
        each.record.note = saved.error();
      }
      state_.record.flamegraphs.push_back(each.record);
    }
  }

 private:
  struct Profiled {
    record::FlamegraphRecord record;
    std::unique_ptr<observe::Profiler> profiler;
  };

  Result<void> attach(const char* role, int node) {
    const std::string prefix = fmt::format("--flamegraph: node{}: ", node);
    const cluster::Keepers& keepers = state_.running.keepers;
    const auto& keeper = keepers.nodes.at(static_cast<std::size_t>(node));
    const auto program = keeper ? cluster::find_program_here(*keeper, keepers.word) : std::nullopt;
    if (!program) {
      return Error{prefix + "not running"};
    }
    TRY_ASSIGN(auto made, prefixed(prefix, TemporaryDirectory::create("raftperf-profile-")));
    const std::string folder = scratch_.emplace_back(std::move(made)).path();
    const observe::ProfilerOptions options{
        .processes = cluster::find_members(program->identity()),
        .interval = observe::sampling_interval(state_.load.schedule.measure),
        .scratch = folder,
        .build = state_.plan.plugin_dir};
    auto profiler = observe::attach_profiler(options);
    if (!profiler) {
      return Error{prefix + profiler.error()};
    }
    const std::chrono::duration<double, std::micro> interval = options.interval;
    record::FlamegraphRecord described{.role = role,
                                       .node = node,
                                       .tool = std::string((*profiler)->tool()),
                                       .interval_us = interval.count(),
                                       .kernel = (*profiler)->samples_kernel()};
    profiled_.push_back({.record = std::move(described), .profiler = *std::move(profiler)});
    return {};
  }

  Result<void> save(Profiled& each) const {
    TRY_ASSIGN(const record::FoldedStacks stacks, each.profiler->finish());
    const std::string file = fmt::format("flamegraph-{}.folded", each.record.role);
    TRY(write_file(state_.folder / file, record::folded_text(stacks)));
    each.record.file = file;
    each.record.samples = record::total_samples(stacks);
    each.record.note = observe::missing_symbols(stacks);
    return {};
  }

  SessionState& state_;
  std::vector<TemporaryDirectory> scratch_;
  std::vector<Profiled> profiled_;
  bool started_ = false;
  bool stopped_ = false;
};

}  // namespace

std::unique_ptr<SessionHook> make_flamegraph_hook(SessionState& state) {
  return state.plan.flamegraph ? std::make_unique<FlamegraphHook>(state) : nullptr;
}

}  // namespace raftperf::run
