// SPDX-License-Identifier: Apache-2.0
#include "measure/refusal_hook.h"

#include <algorithm>

#include "base/text_input.h"
#include "config/secrets.h"
#include "host/texts.h"

namespace raftperf::run {
namespace {

constexpr load::Duration kRefusalMin = std::chrono::milliseconds{100};

/// Of a cluster that refuses everything: what follows from that is no matter of the rate.
void blame_refusal(load::LoadJudgement& judgement) {
  auto& reasons = judgement.reasons;
  const auto failed = std::ranges::find(reasons, "failed", &load::Finding::code);
  if (failed != reasons.end()) {
    load::Finding refused = *failed;
    refused.remedy = "the cluster refuses everything, at any rate: it says why, see `refused`";
    reasons = {refused};
  }
}

class RefusalHook final : public SessionHook {
 public:
  explicit RefusalHook(SessionState& state) : state_(state) {}

  void after_load(const RunResult& result, load::Surroundings& /*surroundings*/) override {
    if (result.refusal.words.empty()) {
      return;
    }
    const load::Window& window = result.summary.window;
    const load::Duration at = result.refusal.since - result.start;
    // At the end of any run that was refused some operations stands a short series.
    refuses_all_ = result.refusal.lasts && at < window.end - kRefusalMin;
    state_.record.cluster.events.push_back(
        {.at_s = std::chrono::duration<double>(at - window.start).count(),
         .node = std::nullopt,
         .code = refuses_all_ ? "refuses_all" : "refused",
         .detail =
             cluster::printable(without_credentials(result.refusal.words, state_.load.driver))});
  }

  void judge(const RunResult& /*result*/, load::RigJudgement& /*rig*/,
             load::LoadJudgement& sustained) override {
    if (refuses_all_) {
      blame_refusal(sustained);
    }
  }

  void describe(const RunResult& /*result*/) override {
    if (refuses_all_) {
      state_.record.bottleneck.reset();
    }
  }

 private:
  SessionState& state_;
  bool refuses_all_ = false;  ///< The cluster, until the end of the run, and it says why.
};

}  // namespace

std::string without_credentials(std::string text, const drivers::DriverConfig& driver) {
  for (const auto& [name, value] : driver.settings) {
    text = record::redact_echo(std::move(text), name, value);
    if (name == "headers_file" || name == "password_file") {
      if (const auto contents = read_text_file(value)) {
        text = record::redact_echo(std::move(text), name.substr(0, name.find('_')), *contents);
      }
    }
  }
  return text;
}

std::unique_ptr<SessionHook> make_refusal_hook(SessionState& state) {
  return std::make_unique<RefusalHook>(state);
}

}  // namespace raftperf::run
