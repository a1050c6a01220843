// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/outage_hook.h"

#include "fault/outage_events.h"

namespace raftperf::run {
namespace {

class OutageHook final : public SessionHook {
 public:
  explicit OutageHook(SessionState& state) : state_(state) {}

  void after_verification(const RunResult& result, load::Surroundings& /*surroundings*/) override {
    auto silences = state_.monitor ? state_.monitor->silences() : std::vector<cluster::Silence>();
    for (cluster::Silence& silence : silences) {
      silence.from = state_.clock.at(silence.from);
      silence.until = silence.until ? std::optional(state_.clock.at(*silence.until)) : std::nullopt;
    }
    for (record::EventRecord& event :
         fault::outage_events(result.summary, result.start, silences, state_.record.faults)) {
      state_.record.cluster.events.push_back(std::move(event));
    }
  }

 private:
  SessionState& state_;
};

}  // namespace

std::unique_ptr<SessionHook> make_outage_hook(SessionState& state) {
  return std::make_unique<OutageHook>(state);
}

}  // namespace raftperf::run
