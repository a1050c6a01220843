// SPDX-License-Identifier: Apache-2.0
#include "record/run_record.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace raftperf::record {
namespace {

LatencyRecord latency(std::int64_t base) {
  return {.quantiles = {base, base + 1, base + 2, base + 3, base + 4, base + 5},
          .max = base + 6,
          .mean = static_cast<double>(base) + 0.5,
          .count = static_cast<std::uint64_t>(base) + 7,
          .thin = {"p99_9", "p99_99"}};
}

ClusterRecord full_cluster() {
  return {
      .nodes = {"127.0.0.1:9100", "127.0.0.1:9101"},
      .version = "0.15",
      .idle_p50_ns = 51,
      .leader_at_start = 2,
      .leader_at_end = 1,
      .term_at_start = 41,
      .term_at_end = 42,
      .leader_changes = 43,
      .placement = "somewhere",
      .server_cpu_share = {0.5, std::nullopt},
      .events =
          {{.at_s = -1.5, .node = 1, .code = "node_exited", .detail = "signal 9", .planned = true},
           {.at_s = 2.5, .node = std::nullopt, .code = "x", .detail = "", .planned = false}},
      .snapshot_entries = 100'000,
      .limitations = {"no reads (somewhere)"}};
}

PartRecord part(std::int64_t base) {
  return {.books = {.scheduled = 52,
                    .sent = 53,
                    .dropped = {54, 55, 56, 57},
                    .ok = 58,
                    .rejected = 59,
                    .unknown = {60, 61, 62, 63}},
          .response = latency(base),
          .service = latency(base + 1000)};
}

ClientRecord full_client() {
  return {.workers = 36,
          .pace = "spin",
          .busy_share = 0.25,
          .cpu_wait_share = 0.125,
          .overslept_share = 0.0625,
          .cpu_us_per_operation = 0.75,
          .connections_asked = 37,
          .connections_at_start = 38,
          .connections_at_end = 39,
          .frames_per_send = 1.25,
          .frames_per_receive = 1.75,
          .protocol_errors = 40,
          .answers_dated_by = "kernel"};
}

StepRecord full_step() {
  return {.at_s = 64,
          .length_s = 65,
          .from_per_s = 66,
          .to_per_s = 67,
          .achieved_per_s = 68,
          .books = part(1).books,
          .response = latency(13000),
          .load = {LoadStatus::kOverloaded, {{"failed", 69, 70, "%", "look at it"}}}};
}

void add_verification(RunRecord& record) {
  record.verification = {.status = VerificationStatus::kFailed,
                         .detail = "one is missing",
                         .applied = 44,
                         .acknowledged = 45,
                         .unknown = 46,
                         .missing = 47,
                         .equal_checksums = 2,
                         .replicas_differ = true};
}

/// Every field differs from its default and from its neighbours.
void add_workload_and_faults(RunRecord& record) {
  record.counts.misses = 55;
  record.workload = {"set", 56, 57, "zipfian", 58, 59, 60, "all"};
  record.linearizability = {SafetyStatus::kViolated, 61, 62, 63.5, {"read 1"}, "history.html"};
  record.faults = {{"cut-link@1s+1s",
                    true,
                    2.5,
                    {1, 2},
                    true,
                    "dropped",
                    64.5,
                    65.5,
                    true,
                    66.5,
                    67,
                    68,
                    69.5,
                    "no index",
                    true}};
  record.pauses = {{"node1", 3, 45.5, 20.5, 100, 0.5}};
  record.stalls = {1,
                   1.5,
                   300,
                   34.5,
                   0.9,
                   1200,
                   {{"snapshot", 1, "all nodes", 1, 34.5, 1.5, 300}},
                   {{2.5, 34.5, 7, "snapshot"}},
                   0.02};
  record.faults[0].outcome = "recovers";
  record.faults[0].returned = {2, "no pattern", 77.5, 78.5};
  record.faults[0].action = "started";
  record.faults[0].exit_status = 3;
  record.faults[0].output = "no such pod";
  record.faults[0].affected = 79;
  record.faults[0].id = 1;
  record.faults[0].is_instant = true;
  record.faults[0].episode = 2;
  record.faults[0].before = {2400, 0.25, 0.5};
  record.faults[0].during = {63'000, 0.125, 0.75};
  record.faults[0].nodes_with_snapshot = 2;
  record.findings = {{"changed", 2, 1, "us", "none", "result"}};
  record.change = {"p50_us", 1, 2, 3, 4};
  record.failures = {{"node_exited", 1, 2.5, "node1 exited with status 1", {"no snapshot"}, 1, 6}};
  record.cost = {{"leader",
                  1.5,
                  2.5,
                  3.5,
                  4.5,
                  5.5,
                  6.5,
                  7,
                  8,
                  9,
                  10,
                  MemberLatencyRecord{11, 12, 13, 14},
                  {{"sync", "the server does not count"}}}};
  record.sync_time = {1000, 1062.5, 77, "waited", true, 3};
  record.network = {"relay", {{1, 2, 70.5, 71.5}}, RelayRecord{72.5, 0.5, 73, 74, 75.5, 76.5}};
}

GroupsRecord full_groups() {
  const GroupFailoverRecord failover{"kill-leader@2s", 2, {1}, 36, 2, 1, 20, 1.5, 2.1, 2.2};
  return {100, 4,          99,  75,   2.5, 9000, "shm", {36}, 35,
          1,   {failover}, 1e8, 0.25, 12,  90,   4000,  3.5,  0.5};
}

void add_details(RunRecord& record) {
  record.groups = full_groups();
  record.window.busiest_per_s = 647;
  record.window.turns = 27;
  record.target = {1001, 2002, 3003, 2.5, {4000}, 0b1010};
  record.counts.resent = 5;
  record.counts.resent_unproven = 2;
  record.counts.waited_ns = {1, 2, 3, 4};
  record.verification.differing_nodes = {2};
  record.verification.lagging_nodes = {1};
  record.verification.checked_writes = 9;
  record.verification.violations = {
      {"lost", {2}, 1, "7", 1.5, "0.05 s before kill-leader", {{1.5, 1.6, 2, "lost"}}}};
  record.undisturbed = record.response;
  record.cost.at(0).slowest_syncs = {.count = 7, .over_us = 512'000};
  record.cost.at(0).sync_p99_us = 8000;
  record.cost.at(0).commit_p99_us = 16'000;
  record.cost.at(0).resident_peak_bytes = 81;
  record.cost.at(0).disk_read_bytes = 4096;
  record.cost.at(0).database_bytes = 82;
  record.cost.at(0).quota_bytes = 83;
}

void add_objects_and_members(RunRecord& record) {
  record.verbs = {{"update", part(13000)}};
  record.watch = {
      3, "oldest", 60, 59, 1, 2, 4, 0.5, 7, {{1.5, 0.25, "list"}}, {{"missing", 2, "one"}}};
  record.watch_lag = latency(15000);
  record.leases = {5, 4, 1, 1000, 2000, 3000};
  record.check_perf = {"m", true, "no errors"};
  record.cluster.joined = {"d:4"};
  record.workload->state_bytes = 61;
  record.workload->read_mode = "lease";
  record.workload->kubernetes = {500, 0.2, "30 pods"};
  record.faults.front().joined = {2.5, 3.5};
  record.faults.front().backlog_s = 4.5;
  record.faults.front().overloaded_s = 5.5;
  record.faults.front().reaction = kStoppedOnDisk;
  record.linearizability.value().stale_read = "node1 returned no value";
  record.linearizability->stale_read_at_s = 1.5;
  record.fault_is_condition = true;
  record.cluster.deciding_settings = {"threads sleep (idle=backoff)"};
  record.cluster.server_checksum = "0a1b2c3d";
  record.cluster.description_checksum = "4e5f6a7b";
  record.cluster.follower_lag = {{1, 73'000, 1000, 90'000}};
  record.linearizability->spans = {{1.4, 1.5, 2, "node2: read 7"}};
  record.flamegraphs = {{"leader",
                         1,
                         "leader.folded",
                         "perf",
                         1001,
                         80,
                         true,
                         "no symbols",
                         {{"log", 20}},
                         "wall.folded",
                         "perf",
                         "cut short"}};
  record.evidence = {{1, "logs/node1.stack", "/state/evidence/a/b", 4096, true, {"a large file"}}};
}

RunRecord full() {
  RunRecord record;
  record.raftperf_version = "0.1.0";
  record.system = "libraft";
  record.driver = "wire";
  record.mode = "open";
  record.profile = "native";
  record.durability = "fsync";
  record.request_bytes = 76;
  record.options = {{"rate", "5000", "flag"}, {"burst", "1", "default"}};
  record.window = {.start_utc = "2026-12-01T14:36:57.123Z",
                   .warmup_s = 10.25,
                   .measure_s = 30.5,
                   .drain_s = 5.75,
                   .offered_per_s = 5000.5,
                   .achieved_per_s = 4999.5,
                   .interrupted = true,
                   .outage = OutageRecord{.at_s = 3.5, .length_s = 1.25, .ended_by_timeout = true}};
  record.books = {.scheduled = 1,
                  .sent = 2,
                  .dropped = {3, 4, 5, 6},
                  .ok = 7,
                  .rejected = 8,
                  .unknown = {9, 10, 11, 49}};
  record.warmup_books = {.scheduled = 12,
                         .sent = 13,
                         .dropped = {14, 15, 16, 17},
                         .ok = 18,
                         .rejected = 19,
                         .unknown = {20, 21, 22, 50}};
  record.counts = {.attempts = 23,
                   .redirects = 24,
                   .mismatches = 25,
                   .at_cap = 26,
                   .rejected_by = {0, 0, 27, 28, 29, 30}};
  record.late_replies = 31;
  record.response = latency(1000);
  record.service = latency(2000);
  record.lag = latency(3000);
  record.burst_lag = latency(4000);
  record.held = latency(5000);
  record.turn_gap = latency(6000);
  record.read_delay = latency(7000);
  record.if_lost_were_infinite = {32, 33, 51, 34, std::nullopt, std::nullopt};
  record.reads = part(9000);
  record.writes = part(11000);
  record.steps = {full_step()};
  record.little_ratio = 1.5;
  record.in_flight_mean = 2.5;
  record.floor = {.service_p50_ns = 35, .rate_max_per_s = 48.5, .response = latency(8000)};
  record.client = full_client();
  record.rig = {RigStatus::kSuspect,
                {{"steal", 1.1, 1.0, "%", "another host"}, {"drift", 2, 3, "us", "x"}}};
  record.load = {LoadStatus::kOverloaded, {{"dropped", 4, 5, "%", "lower it"}}};
  record.bottleneck = {.code = "disk", .detail = "it waited"};
  record.steps.front().rig = record.rig;
  record.rig.notes = {{"lag_p99", 6, 7, "us", "y"}};
  record.safety = {SafetyStatus::kViolated, "one is lost", {}, "contents"};
  record.safety.checks = {{"writes", SafetyStatus::kViolated, "lost", 3, 2, {1}, true, true}};
  record.auto_warmup = {"settled", 3.5, 52, {53.5}, {54.5}, {0.25}, {"cpu"}};
  record.cluster = full_cluster();
  add_workload_and_faults(record);
  add_verification(record);
  record.environment =
      std::make_shared<const Json>(Json{{"kernel", "Linux 6"}, {"cpu", {{"usable", 2}}}});
  add_details(record);
  add_objects_and_members(record);
  return record;
}

std::string error_of(const Json& json) {
  const auto record = from_json(json);
  return record ? std::string() : record.error();
}

TEST(RunRecord, EveryFieldSurvives) {
  const Json json = to_json(full());
  const auto read = from_json(Json::parse(json.dump()));
  ASSERT_TRUE(read.ok()) << read.error();
  EXPECT_EQ(to_json(*read).dump(1), json.dump(1));
  // And what a field is called is not what makes it equal: some by hand.
  EXPECT_EQ(read->books, full().books);
  EXPECT_EQ(read->warmup_books, full().warmup_books);
  EXPECT_EQ(read->counts, full().counts);
  EXPECT_EQ(read->if_lost_were_infinite, full().if_lost_were_infinite);
  EXPECT_EQ(read->cluster.server_cpu_share, full().cluster.server_cpu_share);
  EXPECT_EQ(read->cluster.events.at(0).at_s, -1.5);
  EXPECT_EQ(read->client.protocol_errors, 40U);
  EXPECT_EQ(read->held.thin, full().held.thin);
  EXPECT_EQ(read->verification.missing, 47U);
  EXPECT_TRUE(read->window.interrupted);
}

/// Nothing in the JSON of a full record is still a default: every field is written.
void expect_nothing_empty(const Json& json, const std::string& path) {
  for (const auto& [key, value] : json.items()) {
    const std::string at = path + "." + key;
    if (value.is_structured() && !value.empty()) {
      expect_nothing_empty(value, at);
      continue;
    }
    const bool expected = at == ".cluster.events.1.node" || at == ".cluster.events.1.detail" ||
                          at == ".cluster.events.1.planned" || at == ".cluster.server_cpu_share.1";
    EXPECT_EQ(value.is_null() || value == 0 || value == "" || value == false || value.empty(),
              expected)
        << at;
  }
}

TEST(RunRecord, EveryFieldIsWritten) { expect_nothing_empty(to_json(full()), ""); }

TEST(RunRecord, AbsentIsNull) {
  RunRecord record = full();
  record.request_bytes.reset();
  record.window.offered_per_s.reset();
  record.response = {};
  record.little_ratio.reset();
  record.client.frames_per_send.reset();
  record.cluster.leader_at_start.reset();
  record.verification.missing.reset();
  record.floor = {};
  const Json json = to_json(record);
  for (const char* pointer :
       {"/request_bytes", "/window/offered_per_s", "/response_ns", "/little_ratio",
        "/client/frames_per_send", "/cluster/leader_at_start", "/verification/missing",
        "/floor/service_p50_ns", "/floor/rate_max_per_s", "/floor/response_ns"}) {
    EXPECT_TRUE(json.at(Json::json_pointer(pointer)).is_null()) << pointer;
  }
  const auto read = from_json(json);
  ASSERT_TRUE(read.ok()) << read.error();
  EXPECT_EQ(to_json(*read).dump(1), json.dump(1));
}

TEST(RunRecord, WithoutReadsThereAreNoParts) {
  RunRecord record = full();
  record.reads.reset();
  record.writes.reset();
  const Json json = to_json(record);
  EXPECT_FALSE(json.contains("reads") || json.contains("writes"));
  EXPECT_FALSE(from_json(json)->reads.has_value());
}

TEST(RunRecord, NothingLostMeansNothingInfinite) {
  RunRecord record = full();
  record.books = {.scheduled = 7, .sent = 7, .ok = 7};
  record.if_lost_were_infinite = record.response.quantiles;
  const Json json = to_json(record);
  EXPECT_TRUE(json["response_if_lost_were_infinite_ns"].is_null());
  EXPECT_EQ(from_json(json)->if_lost_were_infinite, record.response.quantiles);
}

TEST(RunRecord, SharesAreOfWhatWasScheduled) {
  RunRecord record;
  record.books.scheduled = 200;
  record.counts.at_cap = 3;
  EXPECT_DOUBLE_EQ(to_json(record)["counts"]["at_cap_share"].get<double>(), 0.015);
}

void collect(const Json& json, const std::string& path, std::vector<std::string>& pointers) {
  for (const auto& [key, value] : json.items()) {
    if (json.is_object()) {
      pointers.push_back(path + "/" + key);
    }
    if (value.is_structured()) {
      collect(value, path + "/" + key, pointers);
    }
  }
}

/// Fields that may be absent: they are what somebody wants to add or that is computed.
bool may_be_absent(const std::string& pointer) {
  return pointer.starts_with("/environment/") || pointer.starts_with("/counts/rejected_by/") ||
         pointer == "/counts/at_cap_share" || pointer == "/options/rate" ||
         pointer == "/options/burst" || pointer == "/window/outage" || pointer.ends_with("/p95") ||
         pointer == "/floor/response_ns" || pointer == "/cluster/version" ||
         pointer == "/cluster/snapshot_entries" || pointer == "/cluster/limitations" ||
         pointer == "/cluster/idle_p50_ns" || pointer == "/read_delay_ns" ||
         pointer == "/client/answers_dated_by" || pointer == "/reads" || pointer == "/writes" ||
         pointer == "/bottleneck" || pointer == "/steps" || pointer == "/steps/0/rig" ||
         pointer == "/rig/notes" || pointer == "/safety" || pointer == "/auto_warmup" ||
         pointer == "/counts/misses" || pointer == "/workload" || pointer == "/linearizability" ||
         pointer == "/faults" || pointer == "/network" || pointer == "/sync_time" ||
         pointer == "/cost" || pointer == "/failures/0/exit_status" ||
         pointer == "/failures/0/signal" || pointer == "/failures" || pointer == "/stalls" ||
         pointer == "/flamegraphs" || pointer == "/findings" || pointer == "/findings/0/effect" ||
         pointer == "/evidence" || pointer.ends_with("/spans") ||
         pointer.ends_with("/components") || pointer.starts_with("/flamegraphs/0/wall_") ||
         pointer == "/change" || pointer == "/faults/0/outcome" ||
         pointer == "/faults/0/returned" || pointer == "/faults/0/action" ||
         pointer == "/faults/0/exit_status" || pointer == "/faults/0/output" ||
         pointer.ends_with("ended_by_timeout") || pointer == "/faults/0/catch_up_unknown" ||
         pointer == "/faults/0/id" || pointer == "/faults/0/instant" ||
         pointer == "/faults/0/affected" || pointer == "/faults/0/nodes_with_snapshot" ||
         pointer == "/verification/equal_checksums" || pointer == "/verification/replicas_differ" ||
         pointer == "/window/busiest_per_s" || pointer == "/window/turns" ||
         pointer.starts_with("/counts/resent") || pointer == "/counts/waited_ns" ||
         pointer == "/verification/differing_nodes" || pointer == "/verification/lagging_nodes" ||
         pointer == "/verification/checked_writes" || pointer == "/verification/violations" ||
         pointer == "/undisturbed_response_ns" || pointer == "/cost/0/slowest_syncs" ||
         pointer == "/leases" || pointer == "/watch/unchecked" ||
         pointer == "/cost/0/sync_p99_us" || pointer == "/cost/0/commit_p99_us" ||
         pointer == "/cost/0/resident_peak_bytes" || pointer == "/cost/0/database_bytes" ||
         pointer == "/cost/0/quota_bytes" || pointer == "/operations" || pointer == "/watch" ||
         pointer == "/watch_lag_ns" || pointer == "/check_perf" || pointer.ends_with("/joined") ||
         pointer == "/workload/state_bytes" || pointer == "/workload/read_mode" ||
         pointer == "/workload/kubernetes" || pointer == "/client/cpu_wait_share" ||
         pointer == "/client/overslept_share" || pointer == "/target" ||
         pointer == "/stalls/time_share" || pointer == "/pauses" ||
         pointer == "/auto_warmup/compiler_share" || pointer == "/auto_warmup/unmet" ||
         pointer == "/faults/0/backlog_s" || pointer == "/cost/0/disk_read_bytes" ||
         pointer == "/faults/0/overloaded_s" || pointer == "/faults/0/reaction" ||
         pointer == "/fault_is_condition" || pointer == "/cluster/deciding_settings" ||
         pointer == "/cluster/follower_lag" || pointer == "/target/p99_of" ||
         pointer == "/target/given" || pointer.ends_with("_checksum") ||
         pointer == "/faults/0/before" || pointer == "/faults/0/during" ||
         pointer == "/faults/0/knows_elections" || pointer == "/sync_time/first_write" ||
         pointer == "/sync_time/unseen_syncs" || pointer == "/sync_time/concurrency" ||
         pointer == "/groups" || pointer == "/faults/0/episode" || pointer == "/safety/checks" ||
         pointer == "/safety/not_checked" || pointer.starts_with("/linearizability/stale_read");
}

TEST(RunRecord, AMissingFieldIsNamed) {
  const Json json = to_json(full());
  std::vector<std::string> pointers;
  collect(json, "", pointers);
  EXPECT_GT(pointers.size(), 120U);
  for (const std::string& pointer : pointers) {
    if (may_be_absent(pointer)) {
      continue;
    }
    Json broken = json;
    const std::size_t slash = pointer.rfind('/');
    const std::string name = pointer.substr(slash + 1);
    broken.at(Json::json_pointer(pointer.substr(0, slash))).erase(name);
    EXPECT_NE(error_of(broken).find(name), std::string::npos)
        << pointer << ": " << error_of(broken);
  }
}

TEST(RunRecord, OneWithoutCostStillHasRolesAndCpuTime) {
  Json json = to_json(full());
  json.erase("cost");
  json["window"]["achieved_per_s"] = 1000;
  json["cluster"]["leader_at_start"] = 0;
  json["cluster"]["leader_changes"] = 0;
  const auto read = from_json(json);
  ASSERT_TRUE(read.ok()) << read.error();
  EXPECT_EQ(read->cost.at(0).role, "leader");
  EXPECT_EQ(read->cost.at(0).cpu_us_per_operation, 500);
  EXPECT_EQ(read->cost.at(0).disk_bytes_per_operation, std::nullopt);
  EXPECT_EQ(read->cost.at(1).role, "follower");
  EXPECT_EQ(read->cost.at(1).cpu_us_per_operation, std::nullopt);
}

TEST(RunRecord, AMistypedFieldIsNamed) {
  const Json json = to_json(full());
  std::vector<std::string> pointers;
  collect(json, "", pointers);
  for (const std::string& pointer : pointers) {
    if (pointer.starts_with("/environment") || pointer == "/counts/at_cap_share") {
      continue;
    }
    Json broken = json;
    Json& value = broken.at(Json::json_pointer(pointer));
    value = value.is_boolean() ? Json("no") : Json(true);
    const std::string name = pointer.substr(pointer.rfind('/') + 1);
    EXPECT_NE(error_of(broken).find(pointer.starts_with("/options/") ? "" : name),
              std::string::npos)
        << pointer << ": " << error_of(broken);
    EXPECT_NE(error_of(broken), "") << pointer;
  }
}

TEST(RunRecord, ACountIsAWholeNumberFromZero) {
  for (const Json& bad : {Json(1.5), Json(-1), Json("7"), Json(nullptr), Json(true)}) {
    Json json = to_json(full());
    json["books"]["ok"] = bad;
    EXPECT_EQ(error_of(json), "books.ok: of the wrong type") << bad;
  }
  Json json = to_json(full());
  json["client"]["workers"] = 5'000'000'000U;
  EXPECT_EQ(error_of(json), "client.workers: of the wrong type");
  json = to_json(full());
  json["response_ns"]["p50"] = 18'000'000'000'000'000'000U;
  EXPECT_EQ(error_of(json), "response_ns.p50: of the wrong type");
  json = to_json(full());
  json["books"]["ok"] = 18'000'000'000'000'000'000U;
  EXPECT_EQ(error_of(json), "");
}

TEST(RunRecord, ANewerVersionIsRefused) {
  Json json = to_json(full());
  json["record_version"] = kRecordVersion + 1;
  EXPECT_EQ(error_of(json), "record_version 4 is not one that this raftperf reads (1 to 3)");
  json["record_version"] = 0;
  EXPECT_NE(error_of(json), "");
}

TEST(RunRecord, Version1HadNoAmbiguousReplies) {
  Json json = to_json(full());
  json["record_version"] = 1;
  json["warmup"]["unknown"].erase("ambiguous_reply");
  json["books"]["unknown"].erase("ambiguous_reply");
  const auto read = from_json(json);
  ASSERT_TRUE(read.ok()) << read.error();
  EXPECT_EQ(read->books.count(load::Unknown::kAmbiguousReply), 0U);
  EXPECT_EQ(read->books.count(load::Unknown::kUnanswered), 49U);
}

TEST(RunRecord, OlderRecordsHaveNoP95) {
  Json json = to_json(full());
  json["response_ns"].erase("p95");
  json["response_if_lost_were_infinite_ns"].erase("p95");
  const auto read = from_json(json);
  ASSERT_TRUE(read.ok()) << read.error();
  EXPECT_EQ(read->response.at(load::kQuantiles[2]), std::nullopt);
  EXPECT_EQ(read->response.at(load::kP99), 1003);
}

TEST(RunRecord, UpToVersion2AClosedLoopReportedItsServiceTime) {
  Json json = to_json(full());
  json["record_version"] = 2;
  json["mode"] = "closed";
  json["response_ns"] = nullptr;
  const auto read = from_json(json);
  ASSERT_TRUE(read.ok()) << read.error();
  EXPECT_EQ(read->response.quantiles, full().service.quantiles);
  json["mode"] = "open";
  EXPECT_EQ(from_json(json)->response.count, 0U);
}

TEST(RunRecord, UnknownFieldsAreIgnored) {  // of a later raftperf with the same version
  Json json = to_json(full());
  json["new"] = 1;
  json["books"]["new"] = "x";
  EXPECT_EQ(error_of(json), "");
}

TEST(RunRecord, NoJsonIsTooOdd) {
  for (const char* text : {"null", "1", "[]", "{}", "\"x\"", "[[]]", "{\"record_version\":1}"}) {
    EXPECT_NE(error_of(Json::parse(text)), "") << text;
  }
}

TEST(RunRecord, TakesWhatTheRigKnows) {
  load::Summary summary(std::chrono::seconds{60});
  summary.mode = load::LoadMode::kClosed;
  summary.window = {.start = std::chrono::seconds{1}, .end = std::chrono::seconds{3}};
  summary.books = {.scheduled = 2, .sent = 2, .ok = 2};
  summary.completed_in_window = 2;
  summary.acknowledged = 5;
  summary.histograms.response.record(std::chrono::milliseconds{1});
  summary.histograms.response.record(std::chrono::milliseconds{2});
  summary.histograms.lag.record(std::chrono::milliseconds{2});
  RunRecord record;
  record.take(summary, {.status = RigStatus::kInvalid, .reasons = {{"few_scheduled"}}},
              judge_load(summary, {}));
  EXPECT_EQ(record.mode, "closed");
  EXPECT_EQ(record.window.offered_per_s, std::nullopt);
  EXPECT_EQ(record.window.achieved_per_s, 1);
  EXPECT_EQ(record.response.count, 2U);
  EXPECT_EQ(record.response.max, 2'000'000);
  EXPECT_EQ(record.response.thin.size(), 5U) << "all but p50";
  EXPECT_EQ(record.lag.count, 0U) << "does not apply";
  EXPECT_EQ(record.rig.status, RigStatus::kInvalid);
  EXPECT_EQ(record.rig.reasons.at(0).code, "few_scheduled");
  EXPECT_EQ(record.verification.acknowledged, 5U);
}

}  // namespace
}  // namespace raftperf::record
