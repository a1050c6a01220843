// SPDX-License-Identifier: Apache-2.0
//
// The hooks, each with its inputs made by hand. No test starts a process or opens a socket.
#include <gtest/gtest.h>

#include <csignal>

#include "drivers/driver_factory.h"
#include "measure/failure_check.h"
#include "measure/hooks/diagnosis_hook.h"
#include "measure/hooks/discovery.h"
#include "measure/hooks/disruptions.h"
#include "measure/hooks/fault_hook.h"
#include "measure/hooks/flamegraph_hook.h"
#include "measure/hooks/follower_lag_hook.h"
#include "measure/hooks/history_check.h"
#include "measure/hooks/machine_hook.h"
#include "measure/hooks/membership.h"
#include "measure/hooks/network_hook.h"
#include "measure/hooks/preflight.h"
#include "measure/hooks/preloaded_keys.h"
#include "measure/hooks/preloaded_state.h"
#include "measure/hooks/progress_hook.h"
#include "measure/hooks/stored_logs.h"
#include "measure/hooks/sync_time.h"
#include "measure/hooks/usage_hook.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

RunResult ten_seconds() {
  RunResult result{.summary = load::Summary(60s), .start = std::chrono::steady_clock::now() - 10s};
  result.summary.window = {.start = 0s, .end = 10s};
  result.summary.books = {.scheduled = 1000, .sent = 1000, .ok = 1000};
  return result;
}

std::vector<std::string_view> codes_of(const FindingList& findings) {
  std::vector<std::string_view> codes(findings.size());
  std::ranges::transform(findings, codes.begin(), &load::Finding::code);
  return codes;
}

class Hooks : public testing::Test {
 protected:
  Hooks() {
    plan_.system = plan_.protocol = "sim";
    context_.factory = &drivers::kSimDriver;
    context_.has_cluster = false;
    context_.load.driver.nodes = {{"127.0.0.1", 1}};  // Nothing connects to it.
    context_.load.schedule.measure = 10s;
    context_.nodes = std::make_shared<cluster::NodeControl>(cluster::Keepers(), events_);
    context_.window_start = result_.start;
  }

  ClientPlan plan_;
  Signals signals_;
  SessionCallbacks callbacks_;
  cluster::EventLog events_;
  SessionContext context_{
      .plan = plan_, .signals = signals_, .callbacks = callbacks_, .events = events_};
  RunResult result_ = ten_seconds();
};

TEST_F(Hooks, ProgressKeepsTheFastestResponseAndTheMeasuredSeconds) {
  ProgressHook hook;
  for (const int index : {-1, 0, 2}) {
    load::Interval interval(60s);
    interval.reset(index);
    interval.histograms.service.record(std::chrono::nanoseconds(200 + 100 * index));
    hook.second({.interval = interval, .ok_by_completion = 7});
  }
  EXPECT_EQ(hook.fastest(), 100ns);
  EXPECT_EQ(hook.completed(), (std::vector<std::uint64_t>{7, 0, 7}));
}

TEST_F(Hooks, ALastingRefusalIsQuotedWithoutTheServersCredentials) {
  context_.server_settings = {{"auth_token", "made-up-secret"}};
  result_.refusal = {.words = "bad made-up-secret", .since = result_.start + 4s, .lasts = true};
  const Refusals found = describe_refusals(context_, result_, 0, false);
  EXPECT_EQ(found.circumstances, conclude::kRefusing);
  ASSERT_EQ(found.events.size(), 1U);
  EXPECT_EQ(found.events[0].code, "refuses_all");
  EXPECT_EQ(found.events[0].at_s, 4);
  EXPECT_EQ(found.events[0].detail, "bad [redacted]");
}

TEST_F(Hooks, RepeatedRequestsAreAFindingOnlyWithoutFaults) {
  result_.summary.counts.resent_unproven = 5;
  EXPECT_EQ(codes_of(describe_refusals(context_, result_, 0, false).findings),
            std::vector<std::string_view>{"sent_twice"});
  EXPECT_TRUE(describe_refusals(context_, result_, 0, true).findings.empty());
}

TEST_F(Hooks, AnInterruptedRunHasNoFaultSteps) {
  plan_.faults.schedule = *fault::parse_schedule("kill-node:0@5s");
  FaultHook hook(context_);
  EXPECT_FALSE(hook.is_condition());
  ASSERT_EQ(hook.start().code(), ErrorCode::kOk);
  signals_.stop();
  const FaultResults found = hook.finish(result_);
  EXPECT_TRUE(found.steps.empty());
  EXPECT_EQ(found.leader_changes_before_first, std::nullopt);
}

TEST_F(Hooks, WritesThatAreFasterThanASyncHaveEscapedIt) {
  plan_.faults.sync_time = 2ms;
  result_.summary.histograms.response.record(1ms);
  EXPECT_TRUE(have_syncs_escaped(plan_, result_.summary));
  plan_.load.workload.read_percent = 90;
  EXPECT_FALSE(have_syncs_escaped(plan_, result_.summary));
}

TEST_F(Hooks, AWriteWithoutASyncIsRefusedForGood) {
  plan_.faults.sync_time = 2ms;
  const auto write = [] { return Result<void>(); };
  EXPECT_EQ(confirm_sync_time(context_, write).code(), ErrorCode::kRefused);
  plan_.faults.allows_unawaited_syncs = true;
  EXPECT_EQ(confirm_sync_time(context_, write)->first_write, record::kMadeNoSync);
}

TEST_F(Hooks, ThePreflightOfAServingClusterLeavesNoUnknownWrite) {
  Preflight preflight(context_);
  EXPECT_EQ(preflight.before_load().code(), ErrorCode::kOk);
  EXPECT_FALSE(preflight.has_unknown_write());
  signals_.stop();
  EXPECT_EQ(preflight.write().code(), ErrorCode::kInterrupted);
}

TEST_F(Hooks, AProfileWithoutReadsLeavesTheHistoryUndecided) {
  context_.load.check = HistoryCheck::kNoReads;
  const HistoryResults found = check_recorded_history(context_, result_);
  EXPECT_EQ(found.check.status, SafetyStatus::kUndecided);
  EXPECT_EQ(codes_of(found.findings), std::vector<std::string_view>{"check_unsupported"});
  EXPECT_FALSE(found.linearizability);
}

TEST_F(Hooks, TheRecordStatesTheKeysThatWerePreloaded) {
  context_.load.workload = {.kind = OperationKind::kSet, .read_percent = 50, .keys = 10};
  const record::WorkloadRecord workload = workload_of(context_.load, *context_.factory);
  EXPECT_EQ(workload.preloaded, 10U);
  EXPECT_EQ(workload.key_distribution, "uniform");
}

TEST_F(Hooks, StateThatAnEarlierRunLeftIsNeitherWrittenNorCounted) {
  context_.starts_nodes = true;
  PreloadedState state(context_);
  EXPECT_FALSE(state.write().value());
  EXPECT_EQ(state.check({}).status, SafetyStatus::kNone);
  EXPECT_EQ(state.clean_up(), "");
}

TEST_F(Hooks, MembershipIsFollowedOnlyWhereItCanChange) {
  plan_.status_protocol.protocol = "etcd";
  EXPECT_TRUE(may_change_members(context_));
  context_.starts_nodes = true;
  EXPECT_FALSE(may_change_members(context_));
}

TEST_F(Hooks, DiscoveryKeepsTheGivenNodesWhenInterrupted) {
  signals_.stop();
  EXPECT_EQ(discover_nodes(context_).value(), context_.load.driver.nodes);
}

TEST_F(Hooks, NodesWithoutSupervisorsHaveNoLogsAndNoProfile) {
  context_.running.keepers.nodes.resize(2);
  const std::vector<std::uint64_t> starts = log_starts(context_);
  EXPECT_EQ(starts, (std::vector<std::uint64_t>{0, 0}));
  EXPECT_TRUE(keep_logs(context_, starts, {{.code = "node_exited", .node = 1}}).at(0).log.empty());
  EXPECT_EQ(FlamegraphHook(context_).start(false).code(), ErrorCode::kUnavailable);
}

TEST_F(Hooks, ObserversOfNoNodesReportNothingInsteadOfZeros) {
  context_.is_interleaved = true;
  UsageHook usage(context_, [](auto, const auto&) {});
  MachineHook machine(context_);
  DiagnosisHook diagnosis(context_);
  FollowerLagHook lag(context_);
  NetworkHook network({}, nullptr);
  for (Hook* hook : std::vector<Hook*>{&usage, &diagnosis, &lag, &network}) {
    hook->window_started();
    hook->sampled();
    hook->window_ended();
  }
  EXPECT_TRUE(usage.finish().cost.empty());
  EXPECT_EQ(machine.finish(result_, std::nullopt).steal_share, std::nullopt);
  EXPECT_EQ(diagnosis.finish(result_, std::nullopt).window_start, result_.start);
  EXPECT_TRUE(lag.lags().empty());
  EXPECT_FALSE(network.measured().relay);
}

TEST_F(Hooks, AFailureStaysOnceTheJudgeHasFoundIt) {
  context_.has_cluster = context_.starts_nodes = true;
  FailureCheck check(context_);
  EXPECT_TRUE(check.consult_judge().failures.empty());
  events_.record(cluster::EventCode::kNodeExited, 0, "died of SIGSEGV", std::nullopt,
                 {.signal = SIGSEGV});
  check.consult_judge();
  check.consult_judge();
  ASSERT_EQ(check.failures().size(), 1U);
  EXPECT_EQ(check.failures()[0].code, "node_exited");
  EXPECT_TRUE(check.is_impaired());
}

}  // namespace
}  // namespace raftperf::run
