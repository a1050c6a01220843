// SPDX-License-Identifier: Apache-2.0
#include "check/write_audit.h"

#include <gtest/gtest.h>

#include "drivers/written_keys.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

ReplicaWrites holding(int node, const NumberSet& runs) {
  ReplicaWrites replica{.node = node, .applied = {.count = size_of(runs), .chain = size_of(runs)}};
  for (const NumberRun& run : runs) {
    replica.applied.numbers.add(run);
  }
  return replica;
}

/// Writes 0 to 9 are of a warm-up. Writes 10 to 99 are sent 0.1 s apart, each in two attempts, and
/// those from 90 on have an unknown outcome.
std::string audited(const std::vector<ReplicaWrites>& replicas) {
  load::WriteNumberer numberer({.stream = 1, .first = 10}, 0, 1);
  for (std::uint32_t k = 10; k < 100; ++k) {
    load::Operation operation;
    numberer.identify(operation, k, k * 100ms);
    numberer.identify(operation, k, k * 100ms + 50ms);
    if (k >= 90) {
      numberer.failed(0, k, load::Outcome::kUnknown, load::Reason::kTimeout);
    }
    numberer.failed(0, 1000 + k, load::Outcome::kRejected, load::Reason::kBusy);  // Never sent.
  }
  std::vector<record::FaultRecord> faults(1);
  faults[0].fault = "stop-leader@3s+1s";
  faults[0].at_s = 3.05;
  faults[0].nodes = {1};
  faults[0].confirmed = true;
  record::VerificationRecord record;
  audit_writes({.warm_up = {{.numbers = {0, 10}}},
                .run = {numberer.sent()},
                .window_start = 1s,
                .faults = faults},
               replicas, record);
  return record.detail;
}

TEST(WriteAudit, AllowsAnyWritesOfUnknownOutcome) {
  EXPECT_EQ(audited({holding(0, {{0, 90}, {95, 97}}), holding(1, {{0, 90}, {95, 97}})}),
            "all 90 acknowledged writes are on 2 nodes, once and in the same order");
}

TEST(WriteAudit, NamesTheTimeAndTheNearestFault) {
  EXPECT_EQ(audited({holding(0, {{0, 40}, {42, 92}})}),
            "node0 lost 2 acknowledged writes (no. 40 to 41, sent from 3.00 s, 0.05 s before "
            "stop-leader on node1)");
  EXPECT_EQ(audited({holding(0, {{1, 90}})}),
            "node0 lost 1 acknowledged write (no. 0, sent during the warm-up)");
  EXPECT_EQ(audited({holding(0, {{0, 101}})}), "node0 applied 1 write that nobody sent (no. 100)");
}

TEST(WriteAudit, BlamesTheMinorityForAWriteOfUnknownOutcome) {
  const std::string detail =
      audited({holding(0, {{0, 91}}), holding(1, {{0, 90}}), holding(2, {{0, 90}})});
  EXPECT_TRUE(detail.starts_with("node0 disagreed with the other nodes about 1 write of"))
      << detail;
}

TEST(WriteAudit, ClaimsOnlyPresenceForAListOfKeys) {
  ReplicaWrites replica = holding(0, {{0, 90}});
  replica.applied.chain.reset();
  EXPECT_EQ(audited({replica}), "all 90 acknowledged writes are on 1 node");
}

TEST(WriteAudit, AKeysVersionCountsItsWrites) {
  wire::AppliedWrites applied;
  drivers::add_written_key("raftperf/0a1b/7", 1, 0, applied);
  drivers::add_written_key("ready", 1, 0, applied);
  for (const std::uint64_t version : {0U, 1U, 2U}) {
    drivers::add_written_key("raftperf/0a1b/10000000000" + std::to_string(version), version, 0,
                             applied);
  }
  EXPECT_EQ(applied.numbers.distinct(), (NumberSet{{100000000001, 100000000003}}));
  EXPECT_EQ(applied.numbers.repeated(), (NumberSet{{100000000002, 100000000003}}));
}

}  // namespace
}  // namespace raftperf::run
