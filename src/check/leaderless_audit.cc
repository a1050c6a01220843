// SPDX-License-Identifier: Apache-2.0
#include "check/leaderless_audit.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "base/printable.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr auto kListStep = 100ms;
// A server that replies before it commits may drop a marker, so another follows after this time.
constexpr auto kMarkerPatience = 1s;
// Such a server may also apply an acknowledged write after the marker. The lists must stand still
// for this long before they prove a violation, or before a silent node is left out.
constexpr auto kListsAtRest = 3s;

struct Listing {
  std::vector<ReplicaWrites> replicas;  ///< Those with the newest marker are caught up.
  std::string problem;                  ///< Of a node that gave no list.
  bool has_marker = false;

  [[nodiscard]] std::size_t caught_up() const {
    return static_cast<std::size_t>(std::ranges::count_if(replicas, &ReplicaWrites::is_caught_up));
  }
  [[nodiscard]] bool has_counts_of(const Listing& other) const {
    const auto count = [](const ReplicaWrites& each) { return each.applied.count; };
    return std::ranges::equal(replicas, other.replicas, {}, count, count);
  }
};

std::uint64_t end_of_numbers(const ReplicaWrites& replica) {
  const NumberSet numbers = replica.applied.numbers.distinct();
  return numbers.empty() ? 0 : numbers.back().end;
}

Listing list_replicas(const LeaderlessCluster& cluster) {
  Listing listing;
  std::uint64_t newest = 0;
  for (std::size_t node = 0; node < cluster.nodes; ++node) {
    if (auto list = cluster.list(node)) {
      listing.replicas.push_back({.node = static_cast<int>(node), .applied = *std::move(list)});
      newest = std::max(newest, end_of_numbers(listing.replicas.back()));
    } else {
      listing.problem =
          fmt::format("node{} did not list its writes: {}", node, cluster::printable(list.error()));
    }
  }
  listing.has_marker = newest > cluster.first_marker;
  for (ReplicaWrites& replica : listing.replicas) {
    replica.is_caught_up = listing.has_marker && end_of_numbers(replica) == newest;
  }
  return listing;
}

record::SafetyEvidence judge_listing(const Listing& listing, std::size_t nodes,
                                     Clock::duration standstill, const Patience& patience,
                                     record::VerificationRecord& record) {
  record::SafetyEvidence evidence;
  if (2 * listing.caught_up() <= nodes) {
    evidence.unconfirmed =
        listing.problem.empty() ? "no majority confirmed the writes" : listing.problem;
  }
  evidence.replicas_differ = record.replicas_differ = std::ranges::any_of(
      record.violations, [](const auto& violation) { return violation.kind == "diverged"; });
  const bool is_stuck = standstill >= patience.standstill;
  for (const ReplicaWrites& replica : listing.replicas) {
    if (replica.is_caught_up) {
      continue;
    }
    record.lagging_nodes.push_back(replica.node);
    record.detail +=
        fmt::format("; node{} {}", replica.node, is_stuck ? "is stuck" : "was still catching up");
    if (is_stuck) {
      evidence.stuck.push_back(
          {.code = "replica_stuck",
           .node = replica.node,
           .detail = fmt::format("node{} made no progress for {} s without load or fault",
                                 replica.node, patience.standstill.count())});
    }
  }
  return evidence;
}

}  // namespace

record::SafetyEvidence audit_without_leader(const LeaderlessCluster& cluster, SentStream sent,
                                            const Patience& patience, record::RunRecord& run) {
  record::VerificationRecord& record = run.verification;
  // Like the writes of a warm-up, the markers are not counted. Any of them may be missing.
  sent.warm_up.push_back({.numbers = {cluster.first_marker, cluster.first_marker}});
  const auto start = Clock::now();
  auto marker_due = start;
  auto changed = start;
  std::string problem = "no node applied a write after the run";
  for (Listing listing;; std::this_thread::sleep_for(kListStep)) {
    if (load::SentWrites& markers = sent.warm_up.back();
        !listing.has_marker && Clock::now() >= marker_due) {
      if (const auto written = cluster.write(markers.numbers.end++); !written) {
        problem = "no write succeeded after the run: " + cluster::printable(written.error());
      }
      markers.unknown = {markers.numbers};
      marker_due = Clock::now() + kMarkerPatience;
    }
    const Listing before = std::exchange(listing, list_replicas(cluster));
    const auto now = Clock::now();
    changed = listing.has_counts_of(before) ? changed : now;
    const bool is_over =
        now >= changed + patience.standstill ||
        now >= start + (patience.is_interrupted() ? kListsAtRest : patience.limit());
    if (listing.has_marker) {
      audit_writes(sent, listing.replicas, run.faults, record);
      const bool has_passed = record.status == VerificationStatus::kPassed;
      const bool is_at_rest = now >= changed + kListsAtRest;
      if ((has_passed && listing.caught_up() == cluster.nodes) ||
          (is_at_rest && listing.caught_up() == listing.replicas.size()) ||
          (is_over && (has_passed || is_at_rest))) {
        return judge_listing(listing, cluster.nodes, now - changed, patience, record);
      }
      problem = "the replicas were still changing";
    }
    if (is_over) {
      record = {.status = VerificationStatus::kNotDone,
                .acknowledged = record.acknowledged,
                .unknown = record.unknown};
      record.detail = listing.replicas.empty() ? listing.problem : problem;
      return {.unconfirmed = record.detail};
    }
  }
}

}  // namespace raftperf::run
