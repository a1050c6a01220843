// SPDX-License-Identifier: Apache-2.0
#include "experiment/verify/conformance_judges.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>
#include <optional>

#include "base/collections.h"
#include "base/numbers.h"
#include "record/safety.h"

namespace raftperf::verify {
namespace {

using Outcome = Check::Outcome;
using record::RunRecord;
using report::count_text;

constexpr std::uint64_t kServedBeforeFaultMin = 10;
/// A fault's time is that of its start, and it takes a moment to reach all nodes.
constexpr double kInjectionS = 0.5;
/// A write waits for the previous one if each follower has one message in flight, so the median is
/// 1.5. A commit that needs a second round trip has at least 2.
constexpr double kRoundTripsMax = 1.75;
constexpr double kRoundTripsMin = 0.9;
/// A snapshot follows the batch or timer tick that makes it due, and a log may hold other entries
/// than writes.
constexpr double kIntervalTolerance = 1.25;
/// The longest time between a leader's exit and its successor. Followers that must notice the loss
/// wait for about a second, less one heartbeat interval.
constexpr double kVacancyMaxS = 0.5;
constexpr double kNever = std::numeric_limits<double>::infinity();

Judged passed(std::string measured) {
  return {.outcome = Outcome::kPassed, .measured = std::move(measured)};
}

Judged failed(std::string measured, std::string why) {
  return {.outcome = Outcome::kFailed, .measured = std::move(measured), .remark = std::move(why)};
}

Judged undecided(std::string why) { return {.remark = std::move(why)}; }

Judged too_short(std::string why) { return {.remark = std::move(why), .needs_longer_run = true}; }

/// The seconds from `from` to `to` that the run has.
std::span<const Second> between(const Measured& measured, double from, double to) {
  const auto size = static_cast<double>(measured.seconds.size());
  const double first = std::clamp(std::ceil(from), 0.0, size);
  const double end = std::clamp(std::floor(to), first, size);
  return std::span(measured.seconds)
      .subspan(static_cast<std::size_t>(first), static_cast<std::size_t>(end - first));
}

std::uint64_t completed_in(std::span<const Second> seconds) {
  return sum_of<std::uint64_t>(seconds, &Second::ok_by_completion);
}

std::uint64_t served_before_fault(const Measured& measured) {
  return completed_in(between(measured, 0, measured.record.faults.front().at_s));
}

/// The first second with more than the quiet rate.
double start_of_load(const Measured& measured) {
  const auto found = std::ranges::find_if(measured.seconds, [](const Second& second) {
    return static_cast<double>(second.scheduled) > kQuietPerS;
  });
  return static_cast<double>(found - measured.seconds.begin());
}

/// What prevents the judging of a run whose fault takes nodes away; none if the data can be judged.
std::optional<Judged> trouble_with_crash(const Measured& measured) {
  const RunRecord& record = measured.record;
  if (record.safety.status == SafetyStatus::kViolated) {
    return failed("violated", record.safety.detail);
  }
  if (!record.failures.empty()) {
    return failed("no recovery", record.failures.front().detail);
  }
  if (record::is_data_unreadable(record)) {
    return failed("data unreadable", record.safety.detail);
  }
  if (record.faults.empty() || !record.faults.front().confirmed) {
    return too_short("the fault did not happen");
  }
  if (served_before_fault(measured) < kServedBeforeFaultMin) {
    return too_short("too few operations succeeded before the fault");
  }
  // The operations of the drain count too, so it does not matter how long the recovery took.
  const double after_s = std::floor(record.faults.front().at_s) + 1;
  if (record.books.ok <= completed_in(between(measured, 0, after_s))) {
    return too_short("no operation succeeded after the fault");
  }
  return std::nullopt;
}

Judged judge_history(const RunRecord& record) {
  return record.linearizability && record.linearizability->status == SafetyStatus::kOk
             ? passed(count_text(record.linearizability->operations) + " operations")
             : undecided(record.safety.detail);
}

/// Whether the writes before a crash of all nodes are there, by the history or else by their count.
Judged judge_kept_writes(const Measured& measured) {
  const RunRecord& record = measured.record;
  if (record.linearizability) {
    return judge_history(record);
  }
  const record::VerificationRecord& counts = record.verification;
  if (counts.status != VerificationStatus::kPassed) {
    return undecided("there is neither a history nor a write count: " + counts.detail);
  }
  const std::uint64_t hidden = counts.checked_writes ? 0 : counts.unknown;
  if (served_before_fault(measured) <= 2 * hidden) {
    return too_short("writes of unknown outcome could hide the loss of most others");
  }
  Judged judged = passed(fmt::format("0 of {} missing", count_text(counts.acknowledged)));
  if (hidden > 0) {
    judged.remark = fmt::format("by the write count, which cannot show a loss of {} or fewer",
                                count_text(counts.unknown));
  }
  return judged;
}

/// The median latency of the operations due in a second, in added round trips.
double round_trips_of(const Second& second) {
  return second.p50_ns && 2 * second.ok > second.scheduled
             ? static_cast<double>(*second.p50_ns) / static_cast<double>(kAddedRoundTrip.count())
             : kNever;
}

/// When the leader first changed after `from_s`; `kNever` if it did not.
double next_leader_change(const RunRecord& record, double from_s) {
  const auto found = std::ranges::find_if(record.cluster.events, [from_s](const auto& event) {
    return event.at_s >= from_s && (event.code == "leader_changed" || event.code == "leader_lost" ||
                                    event.code == "term_changed");
  });
  return found == record.cluster.events.end() ? kNever : found->at_s;
}

std::string round_trips_text(double count) {
  return count == kNever ? "-" : fmt::format("{:.2f} round trips", count);
}

}  // namespace

Judged judge_replicas(std::span<const Measured> runs) {
  for (const Measured& run : runs) {
    if (run.record.verification.replicas_differ) {
      return failed("checksums differ", "see " + run.folder.string());
    }
  }
  Judged judged = too_short("no run was made");
  for (const Measured& run : runs) {
    const RunRecord& record = run.record;
    const std::uint64_t equal = record.verification.equal_checksums;
    const std::size_t nodes = record.cluster.nodes.size();
    if (nodes < 2) {
      return undecided("there is no second node to compare");
    }
    if (equal == nodes && record.safety.status == SafetyStatus::kOk) {
      return passed(fmt::format("{0} of {0} nodes", nodes));
    }
    if (equal > 0 && record.safety.status != SafetyStatus::kViolated) {
      judged = too_short(
          fmt::format("{} of {} nodes were compared: {}", equal, nodes, record.safety.detail));
    } else if (&run == &runs.front()) {
      judged = undecided(record.verification.status == VerificationStatus::kPassed
                             ? "the nodes do not report a checksum"
                             : record.verification.detail);
    }
  }
  return judged;
}

Judged judge_leader_kill(const Measured& measured, const std::string& no_history) {
  if (auto trouble = trouble_with_crash(measured)) {
    return *std::move(trouble);
  }
  return no_history.empty() ? judge_history(measured.record) : undecided(no_history);
}

Judged judge_handover(const Measured& measured) {
  if (auto trouble = trouble_with_crash(measured)) {
    return *std::move(trouble);
  }
  const RunRecord& record = measured.record;
  double exited_s = kNever;
  double replaced_s = kNever;
  bool is_stopping = false;
  for (const record::EventRecord& event : record.cluster.events) {
    is_stopping = is_stopping || event.code == "fault_terminate";
    if (is_stopping && event.code == "node_exited") {
      exited_s = std::min(exited_s, event.at_s);
    } else if (is_stopping && event.code == "leader_changed") {
      replaced_s = std::min(replaced_s, event.at_s);
    }
  }
  if (exited_s + kVacancyMaxS > record.window.measure_s) {
    return too_short("the leader did not exit in time");
  }
  // A slow machine delays the exit of a leader that hands over as much as its successor.
  return replaced_s - exited_s < kVacancyMaxS
             ? passed("handed over")
             : failed(replaced_s < kNever ? "an election" : "no successor",
                      "the leader exits without a successor; transfer on SIGTERM");
}

Judged judge_power_loss(const Measured& measured) {
  if (auto trouble = trouble_with_crash(measured)) {
    return *std::move(trouble);
  }
  const RunRecord& record = measured.record;
  const record::FaultRecord& fault = record.faults.front();
  if (!fault.nodes_with_snapshot) {
    return undecided(
        "no loss was seen, but no snapshot either; add [snapshots] to the description");
  }
  if (*fault.nodes_with_snapshot < fault.nodes.size()) {
    return too_short(fmt::format("{} of {} nodes had written a snapshot; check [snapshots]",
                                 *fault.nodes_with_snapshot, fault.nodes.size()));
  }
  return judge_kept_writes(measured);
}

Judged judge_log(const Measured& measured) {
  if (measured.record.safety.status == SafetyStatus::kViolated) {
    return failed("writes lost", "restarted nodes had no log: " + measured.record.safety.detail);
  }
  auto trouble = trouble_with_crash(measured);
  return trouble ? *std::move(trouble) : judge_kept_writes(measured);
}

Judged judge_snapshot_interval(std::uint64_t writes, std::uint64_t snapshots) {
  if (writes < kSnapshotCheckWrites) {
    return too_short(fmt::format("only {} of {} writes succeeded", count_text(writes),
                                 count_text(kSnapshotCheckWrites)));
  }
  const std::string text =
      fmt::format("{} in {} writes", count_text(snapshots), count_text(writes));
  const double due = static_cast<double>(writes) / kUniformSnapshotEntries;
  const auto taken = static_cast<double>(snapshots);
  return taken >= std::floor(due / kIntervalTolerance) && taken <= due * kIntervalTolerance
             ? passed(text)
             : failed(text, fmt::format("a library takes a snapshot every {} entries",
                                        count_text(kUniformSnapshotEntries)));
}

Judged judge_shared_syncs(const Measured& measured) {
  const RunRecord& record = measured.record;
  if (!record.failures.empty()) {
    return undecided(record.failures.front().detail);
  }
  if (record.faults.size() < 2 || !record.faults.front().affected) {
    return too_short("the delay of the syncs did not begin and end in time");
  }
  const double load_s = start_of_load(measured);
  if (record.faults.front().at_s + kInjectionS > load_s) {
    return too_short("the load began before all syncs were delayed");
  }
  const std::uint64_t syncs = *record.faults.front().affected;
  const auto delayed = between(measured, load_s, record.faults.back().at_s);
  const std::uint64_t writes = completed_in(delayed);
  if (writes == 0) {
    return too_short("no write succeeded while syncs were delayed");
  }
  if (syncs == 0 || delayed.back().p50_ns.value_or(kAddedSync.count()) < kAddedSync.count()) {
    return undecided(
        "writes do not wait for fsync, fdatasync, msync or io_submit: the log is not synced, or "
        "by O_SYNC or io_uring");
  }
  const std::string text =
      fmt::format("{} writes, {} syncs", count_text(writes), count_text(syncs));
  if (writes > syncs) {  // `syncs` covers all nodes, so none has synced each write.
    return passed(text);
  }
  if (record.cluster.leader_changes > 0) {
    return too_short("the leader changed");
  }
  // Writes are counted in whole seconds, and syncs until the fault is removed. A failure must not
  // depend on that difference.
  const double syncs_per_s = static_cast<double>(syncs) / (record.faults.back().at_s - load_s);
  if (static_cast<double>(writes) > syncs_per_s * static_cast<double>(delayed.size())) {
    return too_short("writes and syncs are about as many");
  }
  // Whether the cluster is quick enough to have passed, with room to spare.
  const Second& undelayed = measured.seconds.back();
  if (static_cast<double>(undelayed.ok_by_completion) <= 4 * syncs_per_s &&
      4 * undelayed.p50_ns.value_or(kAddedSync.count()) >= kAddedSync.count()) {
    return too_short("too few writes succeed even without the delay");
  }
  return failed(text, "some node syncs each write; let waiting writes share one sync");
}

Judged judge_round_trip(const Measured& measured) {
  const RunRecord& record = measured.record;
  // Followers that never get the writes are what this check looks for.
  if (!record.failures.empty() && record.failures.front().code != "replica_stuck") {
    return undecided(record.failures.front().detail);
  }
  if (record.faults.empty() || !record.faults.front().confirmed) {
    return too_short("the leader's links could not be delayed");
  }
  const double at_s = record.faults.front().at_s;
  const double change_s = next_leader_change(record, at_s);  // The next leader has a quick link.
  const auto before = between(measured, 0, at_s);
  const auto delayed = between(measured, at_s + kInjectionS, change_s);
  std::vector<double> counts;
  for (const Second& second : delayed) {
    // A second that is too good may have preceded the delay.
    if (const double count = round_trips_of(second); count >= kRoundTripsMin) {
      counts.push_back(count);
    }
  }
  std::ranges::sort(counts);
  // A pass needs most seconds. A failure needs all, since a busy machine only adds latency.
  const double best = counts.empty() ? kNever : counts.front();
  const double usual = counts.empty() ? kNever : counts[counts.size() / 2];
  const double last = delayed.empty() ? kNever : round_trips_of(delayed.back());
  if (usual < kRoundTripsMax && last >= kRoundTripsMin) {
    return passed(round_trips_text(usual));
  }
  if (change_s != kNever) {
    return too_short("the leader changed");
  }
  if (before.empty() || delayed.size() < 2) {
    return too_short("the delay began too late");
  }
  if (last < kRoundTripsMin) {
    return failed(round_trips_text(last), "writes are acknowledged before a follower has them");
  }
  if (best < kRoundTripsMax) {
    return too_short("only some seconds were quick enough");
  }
  // Without the delay the cluster must be quick, or its own latency may be what varies.
  const double own = round_trips_of(before.back());
  if (own > 2 - kRoundTripsMax || best - own < kRoundTripsMax) {
    return too_short("the cluster is too slow even without the delay");
  }
  return failed(round_trips_text(best),
                best == kNever
                    ? "most writes fail while the leader's links are slow"
                    : "a write waits for more than one exchange with a follower, or for a timer");
}

Judged judge_overload(const Measured& measured) {
  const RunRecord& record = measured.record;
  if (!record.failures.empty()) {
    return failed("failed", record.failures.front().detail);
  }
  return record.books.ok == 0 ? too_short("no operation succeeded")
                              : passed(count_text(record.books.ok) + " operations");
}

}  // namespace raftperf::verify
