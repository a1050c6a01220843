// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/refusal_hook.h"

#include <algorithm>

#include "drivers/protocol.h"
#include "measure/node_logs.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

constexpr load::Duration kRefusalMin = std::chrono::milliseconds{100};

class RefusalHook final : public SessionHook {
 public:
  explicit RefusalHook(SessionState& state) : state_(state) {}

  void after_load(const RunResult& result, load::Surroundings& surroundings) override {
    if (result.summary.outage() && was_disrupted(result)) {
      surroundings.circumstances |= conclude::kDisrupted;
    }
    note_repetitions(result.summary, surroundings);
    if (result.refusal.words.empty()) {
      return;
    }
    const load::Window& window = result.summary.window;
    const load::Duration at = state_.clock.at(result.refusal.since) - result.start;
    // At the end of any run that was refused some operations stands a short series.
    const bool refuses_all = result.refusal.lasts && at < window.end - kRefusalMin;
    // Where everything is refused, no node stands out.
    const bool names_node =
        !refuses_all && result.refusal.node != load::kNoNode && state_.load.driver.nodes.size() > 1;
    const load::Duration shown =
        refuses_all ? at : state_.clock.at(result.refusal.due) - result.start;
    state_.record.cluster.events.push_back(
        {.at_s = std::chrono::duration<double>(shown - window.start).count(),
         .node = names_node ? std::optional(result.refusal.node) : std::nullopt,
         .code = refuses_all ? "refuses_all" : "refused",
         .detail = record::server_line(without_known_credentials(state_, result.refusal.words))});
    if (!refuses_all) {
      return;
    }
    surroundings.circumstances |= conclude::kRefusing;
    const auto denies = drivers::protocol_named(state_.plan.protocol).denies_access;
    if (denies != nullptr && denies(result.refusal.words)) {
      surroundings.access_denied = true;
      surroundings.observed.push_back({"access_denied", 1});
    }
  }

 private:
  /// Had they not been repeated, so many would have failed the run. A fault is expected to end
  /// connections.
  static void note_repetitions(const load::Summary& summary, load::Surroundings& surroundings) {
    const double share = static_cast<double>(summary.counts.resent_unproven) /
                         std::max(1.0, static_cast<double>(summary.books.scheduled));
    if (share >= load::kFailedShareMax && !surroundings.fault_planned) {
      surroundings.observed.push_back(
          {"sent_twice", 100 * share, 100 * load::kFailedShareMax, "%"});
    }
  }

  [[nodiscard]] bool was_disrupted(const RunResult& result) const {
    const load::Books& books = result.summary.books;
    const bool load_moved =
        std::ranges::any_of(result.summary.resumptions,
                            [](const load::Resumption& each) { return each.from != each.to; });
    return load_moved || state_.record.cluster.leader_changes > 0 ||
           books.count(load::Unknown::kConnectionLost) > 0 || result.summary.counts.redirects > 0 ||
           result.transport.connections_live < result.connections_at_start;
  }

  SessionState& state_;
};

}  // namespace

std::unique_ptr<SessionHook> make_refusal_hook(SessionState& state) {
  return std::make_unique<RefusalHook>(state);
}

}  // namespace raftperf::run
