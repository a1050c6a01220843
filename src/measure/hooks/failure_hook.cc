// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/failure_hook.h"

#include <algorithm>

#include "host/directories.h"
#include "measure/inquiry.h"

namespace raftperf::run {
namespace {

/// Class `memory` keeps its logs there, and Aeron its buffers in every class.
bool is_shared_memory_full() {
  constexpr std::uintmax_t kFreeMin = std::uintmax_t{16} << 20U;
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space("/dev/shm", error);
  return !error && space.capacity >= cluster::kFreeBytesMin && space.available < kFreeMin;
}

class FailureHook final : public SessionHook {
 public:
  explicit FailureHook(SessionState& state) : state_(state) {}

  void after_load(const RunResult& result, load::Surroundings& surroundings) override {
    judge::LoadEvidence& load = state_.evidence.load;
    load.length_s = result.summary.measure_s();
    load.had_faults = surroundings.fault_planned;
    if (!judge::find_port_conflict(state_.events.events()).empty()) {
      surroundings.observed.push_back({"port_taken", 1});
      return;  // The cluster lacks that node through no fault of its own.
    }
    const auto& faults = state_.record.faults;
    const bool is_overloaded =
        std::ranges::any_of(faults, [](const auto& step) { return step.overloaded_s > 0; }) &&
        std::ranges::none_of(faults, &record::FaultRecord::outage_open);
    if (const auto outages = result.summary.outages();
        !is_overloaded && !outages.empty() && outages.back().end >= result.summary.window.end) {
      load.no_service_since_s = state_.window_time(result.start + outages.back().start);
    }
    // Of a stranger's nodes without a status, only the load says anything.
    if (state_.has_cluster &&
        (state_.monitor || state_.running.keepers.any() || load.no_service_since_s)) {
      await_verdict(state_);
    }
  }

  void after_verification(const RunResult& result, load::Surroundings& surroundings) override {
    if (!surroundings.access_denied && !surroundings.fault_planned) {
      note_requests(result, state_);
    }
    consult_judge(state_);
    if (const std::size_t exits = note_full_shared_memory(); exits > 0) {
      surroundings.observed.push_back({"shm_full", static_cast<double>(exits)});
    }
  }

  void aborted(const std::string& error) override {
    if (!state_.nodes) {
      return;
    }
    state_.window_start = state_.window_start.value_or(state_.clock.now());
    const auto is_silent = [](const cluster::NodeView& view) {
      return view.contact != cluster::NodeView::Contact::kAnswers;
    };
    if (state_.has_cluster && state_.has_served && state_.keeps_own_nodes() &&
        (state_.is_unserving || std::ranges::any_of(look_at_nodes(state_), is_silent))) {
      state_.evidence.error_before_load = error.substr(0, error.find(';'));
    }
    consult_judge(state_);
    note_full_shared_memory();
  }

 private:
  /// Returns the number of exits that it may explain. They remain failures, because the nodes
  /// themselves may have filled it.
  std::size_t note_full_shared_memory() {
    std::size_t exits = 0;
    for (record::FailureRecord& failure : state_.record.failures) {
      if (failure.log_range && state_.plan.servers_here > 0 && is_shared_memory_full()) {
        failure.detail += ", while /dev/shm was full";
        ++exits;
      }
    }
    return exits;
  }

  SessionState& state_;
};

}  // namespace

std::unique_ptr<SessionHook> make_failure_hook(SessionState& state) {
  return std::make_unique<FailureHook>(state);
}

}  // namespace raftperf::run
