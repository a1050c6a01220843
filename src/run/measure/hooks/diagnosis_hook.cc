// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/diagnosis_hook.h"

#include <algorithm>

#include "base/units.h"
#include "diagnose/stalls.h"
#include "observe/round_trip.h"

namespace raftperf::run {
namespace {

constexpr int kBaselineSamplesInWindow = 12;
constexpr load::Duration kBaselineGapMin = std::chrono::milliseconds{100};
constexpr load::Duration kBaselineGapMax = std::chrono::seconds{1};

}  // namespace

DiagnosisHook::DiagnosisHook(const SessionContext& context)
    : context_(context),
      logs_(context.running.keepers, context.plan.log_patterns),
      threads_(context.running.keepers,
               std::clamp(context.load.schedule.measure / kBaselineSamplesInWindow, kBaselineGapMin,
                          kBaselineGapMax)) {}

void DiagnosisHook::waiting(std::optional<load::TimePoint> since) {
  const load::TimePoint now = std::chrono::steady_clock::now();
  // Before it is known to be a stall, or a short one would be over when the samples are taken.
  const bool is_suspect =
      since && 2 * (now - *since) >= diagnose::stall_threshold(usual_.value_or(load::Duration{0}));
  if (is_measuring_) {
    threads_.update(now, is_suspect ? since : std::nullopt);
  }
}

void DiagnosisHook::second(const SecondReport& report) {
  if (const auto p50 = report.interval.histograms.response.at(load::kP50)) {
    usual_ = std::min(*p50, usual_.value_or(*p50));
  }
}

void DiagnosisHook::window_ended() {
  waiting(std::nullopt);
  is_measuring_ = false;
}

diagnose::Observations DiagnosisHook::finish(const RunResult& result,
                                             std::optional<int> leader_at_end) {
  diagnose::Observations seen;
  const load::Window& window = result.summary.window;
  seen.window_start = result.start + window.start;
  seen.samples = threads_.finish();
  const load::TimePoint now = std::chrono::steady_clock::now();
  const load::Duration rests = now - context_.clock.at(now);
  seen.log_events =
      logs_.events(seen.samples, seen.window_start, window.end - window.start + rests);
  using Seconds = std::chrono::duration<double>;
  for (observe::NodeSample& sample : seen.samples) {
    sample.at = context_.clock.at(sample.at);
  }
  for (record::EventRecord& event : seen.log_events) {
    const auto time = seen.window_start + std::chrono::round<load::Duration>(Seconds(event.at_s));
    event.at_s -= Seconds(time - context_.clock.at(time)).count();
  }
  const auto& nodes = context_.load.driver.nodes;
  const auto leader = static_cast<std::size_t>(leader_at_end.value_or(0));
  if (context_.has_cluster && !result.summary.interrupted && leader < nodes.size() &&
      !net::is_this_machine(nodes[leader])) {
    seen.round_trip = observe::round_trip_to(nodes[leader]);
  }
  if (const cluster::Json& started = context_.running.started; started.is_object()) {
    const std::string& knob = context_.plan.window_knob;
    if (const auto bytes = parse_size(started.at("knobs").value(knob, ""))) {
      seen.window = {knob, *bytes};
    }
  }
  return seen;
}

}  // namespace raftperf::run
