// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/failure_hook.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "fault/recovery.h"
#include "host/directories.h"
#include "measure/service_failures.h"

namespace raftperf::run {
namespace {

constexpr std::chrono::milliseconds kRecoveryStep{50};
constexpr std::chrono::milliseconds kRecoveryAskTimeout{500};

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
    if (!fault::find_port_conflict(state_.events.events()).empty()) {
      surroundings.observed.push_back({"port_taken", 1});
      return;  // The cluster lacks that node through no fault of its own.
    }
    const load::Window window = result.summary.window;
    fault::RunEnd end{.window_start = result.start + window.start,
                      .window_end = result.start + window.end};
    const auto& faults = state_.record.faults;
    const bool is_overloaded =
        std::ranges::any_of(faults, [](const auto& step) { return step.overloaded_s > 0; }) &&
        std::ranges::none_of(faults, &record::FaultRecord::outage_open);
    if (const auto outages = result.summary.outages();
        !is_overloaded && !outages.empty() && outages.back().end >= window.end) {
      end.no_service_since = result.start + outages.back().start;
    }
    if (!state_.has_cluster || (!state_.monitor && !end.no_service_since)) {
      return;
    }
    for (bool is_first = true;; is_first = false) {
      const auto views = look();
      const fault::Recovery recovery =
          fault::assess_recovery(end, state_.dated_events(), views, state_.clock.now());
      if (!recovery.is_pending || state_.signals.stopping()) {
        add_new(recovery.failures);
        return;
      }
      if (is_first) {
        state_.callbacks.step("waiting for the cluster to recover");
      }
      std::this_thread::sleep_for(kRecoveryStep);
    }
  }

  void after_verification(const RunResult& result, load::Surroundings& surroundings) override {
    std::vector<record::FailureRecord>& failures = state_.record.failures;
    auto exits =
        fault::find_exits(state_.dated_events(), result.start + result.summary.window.start);
    if (note_full_shared_memory(exits)) {
      surroundings.observed.push_back({"shm_full", static_cast<double>(exits.size())});
    }
    failures.insert(failures.begin(), exits.begin(), exits.end());
    std::ranges::stable_sort(failures, {}, &record::FailureRecord::at_s);
    if (!surroundings.access_denied && !surroundings.fault_planned) {
      note_service_failure(result, state_);
    }
  }

  void aborted(const std::string& error) override {
    if (!state_.nodes) {
      return;
    }
    auto exits = fault::find_exits(state_.dated_events(), state_.clock.now());
    note_full_shared_memory(exits);
    add_new(exits);
    const auto is_silent = [](const cluster::NodeView& view) {
      return view.contact != cluster::NodeView::Contact::kAnswers;
    };
    if (state_.record.failures.empty() && state_.has_served && state_.keeps_own_nodes() &&
        (state_.is_unserving || std::ranges::any_of(look(), is_silent))) {
      add_new({{.code = "stopped_serving",
                .detail = "the cluster stopped serving: " + error.substr(0, error.find(';'))}});
    }
  }

 private:
  /// The exits remain failures, because the nodes themselves may have filled it.
  bool note_full_shared_memory(std::vector<record::FailureRecord>& exits) const {
    if (exits.empty() || state_.plan.servers_here == 0 || !is_shared_memory_full()) {
      return false;
    }
    for (record::FailureRecord& exit : exits) {
      exit.detail += ", while /dev/shm was full";
    }
    return true;
  }

  /// A fault's own step may have reported the same.
  void add_new(const std::vector<record::FailureRecord>& found) {
    std::vector<record::FailureRecord>& known = state_.record.failures;
    for (const record::FailureRecord& failure : found) {
      if (std::ranges::none_of(known, [&failure](const record::FailureRecord& other) {
            return other.code == failure.code && other.node == failure.node;
          })) {
        known.push_back(failure);
      }
    }
  }

  [[nodiscard]] std::vector<cluster::NodeView> look() const {
    if (state_.monitor) {
      return state_.monitor->nodes();
    }
    auto probe = cluster::ClusterProbe::create(cluster::kUntoldState, state_.load.driver.nodes);
    std::vector<cluster::NodeView> views = probe->look(kRecoveryAskTimeout);
    for (cluster::NodeView& view : views) {  // Without a monitor, any node may have been up.
      view.last = view.last.value_or(cluster::NodeStatus());
    }
    return views;
  }

  SessionState& state_;
};

}  // namespace

std::unique_ptr<SessionHook> make_failure_hook(SessionState& state) {
  return std::make_unique<FailureHook>(state);
}

}  // namespace raftperf::run
