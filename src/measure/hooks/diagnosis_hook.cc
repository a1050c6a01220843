// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/diagnosis_hook.h"

#include <algorithm>

#include "base/units.h"
#include "diagnose/diagnosis.h"
#include "diagnose/stalls.h"
#include "observe/log_events.h"
#include "observe/round_trip.h"

namespace raftperf::run {
namespace {

constexpr int kBaselineSamplesInWindow = 12;
constexpr load::Duration kBaselineGapMin = std::chrono::milliseconds{100};
constexpr load::Duration kBaselineGapMax = std::chrono::seconds{1};

class DiagnosisHook final : public SessionHook {
 public:
  explicit DiagnosisHook(SessionState& state) : state_(state) {}

  Result<void> before_load() override {
    logs_.emplace(state_.running.keepers, state_.plan.log_patterns);
    threads_.emplace(state_.running.keepers,
                     std::clamp(state_.load.schedule.measure / kBaselineSamplesInWindow,
                                kBaselineGapMin, kBaselineGapMax));
    return {};
  }

  void window_started() override { is_measuring_ = true; }

  void waiting(std::optional<load::TimePoint> since) override {
    const load::TimePoint now = std::chrono::steady_clock::now();
    // Before it is known to be a stall, or a short one would be over when the samples are taken.
    const bool is_suspect = since && 2 * (now - *since) >= diagnose::stall_threshold(
                                                               usual_.value_or(load::Duration{0}));
    if (is_measuring_ && threads_) {
      threads_->update(now, is_suspect ? since : std::nullopt);
    }
  }

  void second(const SecondReport& report) override {
    if (const auto p50 = report.interval.histograms.response.at(load::kP50)) {
      usual_ = std::min(*p50, usual_.value_or(*p50));
    }
  }

  void window_ended() override {
    waiting(std::nullopt);
    is_measuring_ = false;
  }

  void after_load(const RunResult& result, load::Surroundings& /*surroundings*/) override {
    const load::Window& window = result.summary.window;
    seen_.window_start = result.start + window.start;
    if (threads_ && logs_) {
      seen_.samples = threads_->finish();
      const load::TimePoint now = std::chrono::steady_clock::now();
      const load::Duration rests = now - state_.clock.at(now);
      seen_.log_events =
          logs_->events(seen_.samples, seen_.window_start, window.end - window.start + rests);
      leave_out_rests();
    }
    const auto& nodes = state_.load.driver.nodes;
    const auto leader = static_cast<std::size_t>(state_.record.cluster.leader_at_end.value_or(0));
    if (state_.has_cluster && !result.summary.interrupted && leader < nodes.size() &&
        !net::is_this_machine(nodes[leader])) {
      seen_.round_trip = observe::round_trip_to(nodes[leader]);
    }
  }

  void after_verification(const RunResult& /*result*/, load::Surroundings& surroundings) override {
    surroundings_ = surroundings;
  }

  void describe(const RunResult& result) override {
    if (const cluster::Json& started = state_.running.started; started.is_object()) {
      const std::string& knob = state_.plan.window_knob;
      if (const auto bytes = parse_size(started.at("knobs").value(knob, ""))) {
        seen_.window = {knob, *bytes};
      }
    }
    diagnose::explain(result.summary, surroundings_, seen_, state_.record);
  }

 private:
  void leave_out_rests() {
    using Seconds = std::chrono::duration<double>;
    for (observe::NodeSample& sample : seen_.samples) {
      sample.at = state_.clock.at(sample.at);
    }
    for (record::EventRecord& event : seen_.log_events) {
      const auto time =
          seen_.window_start + std::chrono::round<load::Duration>(Seconds(event.at_s));
      event.at_s -= Seconds(time - state_.clock.at(time)).count();
    }
  }

  SessionState& state_;
  std::optional<observe::LogWatch> logs_;
  std::optional<observe::ThreadWatch> threads_;
  bool is_measuring_ = false;
  std::optional<load::Duration> usual_;  ///< The lowest p50 of a second so far.
  diagnose::Observations seen_;
  load::Surroundings surroundings_;
};

}  // namespace

std::unique_ptr<SessionHook> make_diagnosis_hook(SessionState& state) {
  return std::make_unique<DiagnosisHook>(state);
}

}  // namespace raftperf::run
