// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/disruptions.h"

#include <algorithm>

#include "drivers/protocol.h"
#include "fault/outage_events.h"
#include "measure/node_logs.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

constexpr load::Duration kRefusalMin = std::chrono::milliseconds{100};

bool was_disrupted(const RunResult& result, std::uint64_t leader_changes) {
  const load::Books& books = result.summary.books;
  const bool load_moved =
      std::ranges::any_of(result.summary.resumptions,
                          [](const load::Resumption& each) { return each.from != each.to; });
  return load_moved || leader_changes > 0 || books.count(load::Unknown::kConnectionLost) > 0 ||
         result.summary.counts.redirects > 0 ||
         result.transport.connections_live < result.connections_at_start;
}

}  // namespace

Refusals describe_refusals(const SessionContext& context, const RunResult& result,
                           std::uint64_t leader_changes, bool had_faults) {
  Refusals found;
  if (result.summary.outage() && was_disrupted(result, leader_changes)) {
    found.circumstances |= conclude::kDisrupted;
  }
  // Had they not been repeated, so many would have failed the run. A fault is expected to end
  // connections.
  const double share = static_cast<double>(result.summary.counts.resent_unproven) /
                       std::max(1.0, static_cast<double>(result.summary.books.scheduled));
  if (share >= load::kFailedShareMax && !had_faults) {
    found.findings.push_back({"sent_twice", 100 * share, 100 * load::kFailedShareMax, "%"});
  }
  if (result.refusal.words.empty()) {
    return found;
  }
  const load::Window& window = result.summary.window;
  const load::Duration at = context.clock.at(result.refusal.since) - result.start;
  // Any run in which some operations were refused may end with a short series of refusals.
  const bool refuses_all = result.refusal.lasts && at < window.end - kRefusalMin;
  // Where everything is refused, no node stands out.
  const bool names_node =
      !refuses_all && result.refusal.node != load::kNoNode && context.load.driver.nodes.size() > 1;
  const load::Duration shown =
      refuses_all ? at : context.clock.at(result.refusal.due) - result.start;
  found.events.push_back(
      {.at_s = load::seconds(shown - window.start),
       .node = names_node ? std::optional(result.refusal.node) : std::nullopt,
       .code = refuses_all ? "refuses_all" : "refused",
       .detail = record::server_line(without_known_credentials(context, result.refusal.words))});
  if (!refuses_all) {
    return found;
  }
  found.circumstances |= conclude::kRefusing;
  const auto denies = drivers::protocol_named(context.plan.protocol).denies_access;
  if (denies != nullptr && denies(result.refusal.words)) {
    found.access_denied = true;
    found.findings.push_back({"access_denied", 1});
  }
  return found;
}

EventList describe_outages(const SessionContext& context, const RunResult& result,
                           const std::vector<record::FaultRecord>& faults) {
  auto silences = context.monitor ? context.monitor->silences() : std::vector<cluster::Silence>();
  for (cluster::Silence& silence : silences) {
    silence.from = context.clock.at(silence.from);
    silence.until = silence.until ? std::optional(context.clock.at(*silence.until)) : std::nullopt;
  }
  return fault::outage_events(result.summary, result.start, silences, faults);
}

}  // namespace raftperf::run
