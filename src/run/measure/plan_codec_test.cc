// SPDX-License-Identifier: Apache-2.0
#include "measure/plan_codec.h"

#include <gtest/gtest.h>

#include "plan/plan_for_test.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

const Place kClient{.executable = "/client/raftperf", .build = "/client", .root = "/client"};

Plan sample() {
  Plan plan =
      planning::plan("libraft", {"--rate", "1k..5k", "--out", "there", "--p95", "3ms"}).value();
  plan.load.schedule.recorded = std::make_shared<const load::Recording>(
      std::vector<load::Duration>{0s, 7ms}, std::vector<std::uint64_t>{0, 3});
  plan.load.workload.keys = 100'000'000;
  plan.load.driver.settings["password"] = "a,b\n\xff";
  plan.faults.schedule = *fault::parse_schedule("kill-leader@1s+2s");
  plan.running.keepers = {.nodes = {std::nullopt, net::Endpoint{"127.0.0.1", 1}}, .word = "token"};
  plan.client_hosts = ClientHosts{.count = 2, .program = "/here/raftperf"};
  plan.fleet_facts = {{"topology", "local"}};
  plan.starts_nodes = true;
  plan.snapshot_file = "snapshot-.*";
  plan.faults.round_trips = {{{0, 1}, 3ms}};
  return plan;
}

TEST(PlanCodec, TheClientGetsTheSamePlanWithItsOwnPrograms) {
  const Plan sent = sample();
  const auto received = decode_plan(encode_plan(sent), kClient);
  EXPECT_EQ(received.value().target.given_names(), "p95");
  ASSERT_TRUE(received.ok()) << received.error();
  EXPECT_EQ(received->load.schedule.changes.at(0).to.per_second(), 5000);
  EXPECT_EQ(received->load.schedule.recorded->at(2), sent.load.schedule.recorded->at(2));
  EXPECT_EQ(received->load.workload.keys, sent.load.workload.keys);
  EXPECT_EQ(received->load.driver.settings, sent.load.driver.settings);
  EXPECT_EQ(received->faults.schedule.at(0).name, "kill-leader");
  EXPECT_EQ(received->faults.schedule.at(0).length, std::chrono::seconds(2));
  EXPECT_EQ(received->running.keepers, sent.running.keepers);
  EXPECT_EQ(received->fleet_facts.dump(), sent.fleet_facts.dump());
  EXPECT_EQ(received->options.size(), sent.options.size());
  EXPECT_EQ(received->out, sent.out);
  EXPECT_EQ(received->stub_program, "/client/raftperf-stub");
  EXPECT_EQ(received->client_hosts->program, kClient.executable);
  EXPECT_EQ(received->snapshot_file, sent.snapshot_file);
  EXPECT_EQ(received->faults.round_trips, sent.faults.round_trips);
  EXPECT_FALSE(received->starts_nodes);
}

TEST(PlanCodec, RefusesAnythingButAWholePlan) {
  const std::string bytes = encode_plan(sample());
  for (std::size_t size = 0; size < bytes.size(); size += 7) {
    EXPECT_EQ(decode_plan(bytes.substr(0, size), kClient).code(), ErrorCode::kUnsupported) << size;
  }
  EXPECT_EQ(decode_plan("libraft --rate 5000", kClient).code(), ErrorCode::kUnsupported);
}

TEST(PlanCodec, TheKindOfAFailureSurvivesAsAnExitStatus) {
  for (const auto kind :
       {SessionFailure::kUsage, SessionFailure::kCluster, SessionFailure::kRefused,
        SessionFailure::kNoLedger, SessionFailure::kNotStarted}) {
    EXPECT_EQ(failure_of(exit_status_of(kind)), kind);
  }
}

}  // namespace

}  // namespace raftperf::run
