// SPDX-License-Identifier: Apache-2.0
//
// An etcd that raftperf did not start keeps its keys, its leader and room to write.
#include <fmt/format.h>
#include <httplib.h>

#include <csignal>

#include "base/files.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

constexpr const char* kUserKey = R"({"key":"cmFmdHBlcmYvbWluZQ=="})";  // raftperf/mine
constexpr const char* kAllKeys = R"({"key":"AA==","range_end":"AA==","count_only":true})";

class ExternalEtcd : public ToolTest {
 protected:
  void SetUp() override {
    if (shell("command -v etcd", "which").wait(kLong).status != 0) {
      GTEST_SKIP() << "there is no etcd in PATH; apt-get install etcd-server";
    }
  }

  void TearDown() override {
    for (const Process& member : members_) {
      member.send_signal(SIGKILL);  // A leader would wait for a successor.
    }
  }

  [[nodiscard]] std::string url(int node) const {
    return fmt::format("http://127.0.0.1:{}", ports().base() + node);
  }

  /// Starts them, and writes the user's key.
  void start_members(int count, const std::string& flags = "") {
    std::string peers;
    for (int i = 0; i < count; ++i) {
      peers += fmt::format("{}m{}={}", i == 0 ? "" : ",", i, url(PortBlock::kPeersOffset + i));
    }
    for (int i = 0; i < count; ++i) {
      members_.push_back(shell(
          fmt::format("exec etcd --name m{0} --listen-client-urls {1} --advertise-client-urls {1} "
                      "--listen-peer-urls {2} --initial-advertise-peer-urls {2} "
                      "--initial-cluster {3} --unsafe-no-fsync --pre-vote {4}",
                      i, url(i), url(PortBlock::kPeersOffset + i), peers, flags),
          std::to_string(i)));
    }
    for (int i = 0; i < count; ++i) {
      ASSERT_TRUE(eventually([&] { return !ask("kv/put", kUserKey, i).is_null(); }, kLong));
    }
  }

  /// Null unless it succeeds.
  [[nodiscard]] nlohmann::json ask(const std::string& path, const std::string& request,
                                   int node = 0) const {
    httplib::Client client(url(node));
    const auto reply = client.Post("/v3/" + path, request, "application/json");
    return reply && reply->status == 200 ? nlohmann::json::parse(reply->body) : nlohmann::json();
  }

  [[nodiscard]] std::uint64_t metric(const std::string& name) const {
    const std::string page = httplib::Client(url(0)).Get("/metrics")->body;
    return std::stoull(page.substr(page.find(' ', page.find('\n' + name))));
  }
  [[nodiscard]] std::uint64_t served(const std::string& method) const {
    return metric("grpc_server_started_total{grpc_method=\"" + method + '"');
  }

  Ended measure(const std::string& nodes, const Words& more) {
    std::filesystem::remove_all(out());
    return run(Words{"run", "etcd", "--nodes", nodes, "--out", out()} + more);
  }

  void expect_unharmed() const {
    EXPECT_EQ(ask("kv/range", kAllKeys)["count"], "1");
    // The first revision is readable only if nothing was compacted.
    EXPECT_EQ(ask("kv/range", R"({"key":"cmFmdHBlcmYvbWluZQ==","revision":2})")["count"], "1");
    EXPECT_FALSE(ask("kv/put", kUserKey).is_null());
  }

  const Words brief_{"--threads", "2", "--warmup", "0", "--measure", "300ms"};

  [[nodiscard]] Process shell(const std::string& script, const std::string& name) const {
    std::filesystem::create_directories(here());
    return Process({.command = {"/bin/sh", "-c", script},
                    .name = "sh",
                    .environment = {},
                    .directory = here(),
                    .out = here() / (name + ".out"),
                    .err = here() / (name + ".err")});
  }

  std::vector<Process> members_;
};

TEST_F(ExternalEtcd, KeepsNothingOfTheKubernetesLoad) {
  start_members(1);
  const Ended ended = measure(url(0), {"--workload", "kubernetes:20", "--pod-lifetime", "30s",
                                       "--state-size", "1MiB", "--warmup", "0", "--measure", "2s"});
  SCOPED_TRACE(ended.out + ended.err);
  const record::RunRecord record = read_record();
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
  EXPECT_EQ(record.verbs.size(), 6U);
  EXPECT_EQ(record.watch.value().watchers, 3 * 57U);
  EXPECT_TRUE(has(record.safety.detail, "--state-size are complete on 1 node"));
  EXPECT_EQ(record.counts.mismatches, 0U);
  EXPECT_FALSE(ask("lease/leases", "{}").contains("leases"));
  expect_unharmed();
}

TEST_F(ExternalEtcd, CountsTheRequestsOfAMixAsWeDo) {
  start_members(1);
  const Ended ended = measure(url(0), {"--mix", "update=8,list=1", "--keys", "1200", "--rate", "90",
                                       "--warmup", "0", "--measure", "1s", "--verify", "off"});
  SCOPED_TRACE(ended.out + ended.err);
  const auto verbs = read_record().verbs;
  ASSERT_EQ(verbs.size(), 2U);
  EXPECT_EQ(served("Txn"), 12 + verbs[0].part.books.ok);  // The preload writes 100 keys at a time.
  // A list has three pages, and the clean-up two.
  EXPECT_EQ(served("Range"), 3 * verbs[1].part.books.ok + 2);
}

TEST_F(ExternalEtcd, AListWithoutPagesIsOneRequest) {
  start_members(1);
  measure(url(0), {"--mix", "list", "--keys", "1200", "--page-size", "0", "--rate", "20",
                   "--warmup", "0", "--measure", "500ms", "--verify", "off"});
  EXPECT_EQ(served("Range"), read_record().books.ok + 2);
}

TEST_F(ExternalEtcd, CountsExpiredLeasesAsWeDo) {
  start_members(1);
  Process tool = start({"run",
                        "etcd",
                        "--nodes",
                        url(0),
                        "--out",
                        out(),
                        "--mix",
                        "lease",
                        "--keys",
                        "5",
                        "--lease-ttl",
                        "2s",
                        "--keys-per-lease",
                        "1",
                        "--rate",
                        "20",
                        "--warmup",
                        "0",
                        "--measure",
                        "200s"});
  ASSERT_TRUE(eventually([this] { return metric("etcd_mvcc_delete_total") >= 20; }, kLong));
  const Ended ended = finish_after_seconds(tool, 1, [](const TimelineRow&) { return true; });
  SCOPED_TRACE(ended.out + ended.err);
  const record::RunRecord record = read_record();
  const record::LeaseRecord leases = record.leases.value();
  EXPECT_EQ(leases.granted, record.books.ok);
  EXPECT_GE(metric("etcd_debugging_lease_granted_total"), leases.granted);
  EXPECT_GT(leases.keys_expired, 0U);
  EXPECT_LE(leases.keys_expired, metric("etcd_debugging_server_lease_expired_total"));
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk);
  EXPECT_FALSE(ask("lease/leases", "{}").contains("leases"));
}

TEST_F(ExternalEtcd, NoticesThatItsStateWasLost) {
  start_members(1);
  Process tool = start({"run", "etcd", "--nodes", url(0), "--out", out(), "--state-size", "80KiB",
                        "--rate", "20", "--warmup", "0", "--measure", "200s"});
  ASSERT_TRUE(eventually([this] { return metric("etcd_mvcc_put_total") >= 20; }, kLong));
  // The state has the only large values. "raftperf/" to "raftperf0":
  const auto all = ask("kv/range", R"({"key":"cmFmdHBlcmYv","range_end":"cmFmdHBlcmYw"})")["kvs"];
  const auto value = std::find_if(all.begin(), all.end(), [](const nlohmann::json& each) {
    return each.value("value", std::string()).size() > 8000;
  });
  ASSERT_NE(value, all.end());
  ASSERT_EQ(ask("kv/deleterange", nlohmann::json{{"key", (*value)["key"]}}.dump())["deleted"], "1");
  const Ended ended = finish_after_seconds(tool, 1, [](const TimelineRow&) { return true; });
  EXPECT_EQ(read_record().safety.detail, "node0 holds 9 of the 10 values of --state-size")
      << ended.out;
  EXPECT_EQ(read_record().safety.status, SafetyStatus::kViolated);
}

TEST_F(ExternalEtcd, RefusesAPreloadThatItsQuotaHasNoRoomFor) {
  start_members(1, "--quota-backend-bytes 16000000");
  for (const Words& large : {Words{"--workload", "kubernetes:200"}, {"--state-size", "10MB"}}) {
    const Ended ended = measure(url(0), large);
    EXPECT_EQ(ended.status, 3);
    EXPECT_TRUE(has(ended.err, "this run needs about")) << ended.err;
    EXPECT_TRUE(has(ended.err, "of node0 (127.0.0.1:")) << ended.err;
  }
  EXPECT_EQ(ask("kv/range", kAllKeys)["header"]["revision"], "2");
}

/// A script of the user replaces a member by a new one at another address.
class ReplacedEtcdMember : public ExternalEtcd, public testing::WithParamInterface<const char*> {};

TEST_P(ReplacedEtcdMember, IsFollowed) {
  start_members(3);
  const std::string which = GetParam();
  const auto etcdctl = [this](int node) { return "etcdctl --endpoints " + url(node); };
  const auto id_of = [this](int node) {
    return std::stoull(
        ask("maintenance/status", "{}", node)["header"]["member_id"].get<std::string>());
  };
  // node0 leads, node1 stays, and the new member is node3.
  const int old = which == "Leader" ? 0 : 2;
  ASSERT_TRUE(write_file(here() / "replace.sh",
                         fmt::format(R"(#!/bin/sh
[ "$1" = start ] || exit 0
insist() {{ for i in $(seq 300); do "$@" && return; sleep 0.1; done; exit 1; }}
insist {0} member remove {1:x}
insist {0} member add m3 --learner --peer-urls {2} >added
grep ^ETCD_INITIAL_CLUSTER= added >env.new; mv env.new env
id=$(awk '/^Member/ {{ print $2 }}' added)
insist {0} member promote "$id"
insist {3} endpoint health
[ {4} != FollowerThatThenLeads ] || insist {5} move-leader "$id"
)",
                                     etcdctl(1), id_of(old), url(PortBlock::kPeersOffset + 3),
                                     etcdctl(3), which, etcdctl(0))));
  std::filesystem::permissions(here() / "replace.sh", std::filesystem::perms::owner_all);
  members_.push_back(shell(
      fmt::format("until [ -e env ]; do sleep 0.05; done; . ./env; exec etcd --name m3 "
                  "--listen-client-urls {0} --advertise-client-urls {0} --listen-peer-urls {1} "
                  "--initial-advertise-peer-urls {1} --initial-cluster $ETCD_INITIAL_CLUSTER "
                  "--initial-cluster-state existing --unsafe-no-fsync --pre-vote",
                  url(3), url(PortBlock::kPeersOffset + 3)),
      "3"));
  Process tool = start({"run", "etcd", "--nodes", url(0) + "," + url(1) + "," + url(2), "--leader",
                        "node0", "--rate", "100", "--warmup", "0", "--measure", "80s", "--fault",
                        "exec:./replace.sh@1s+100ms", "--out", out()});
  ASSERT_TRUE(eventually([&] { return !ask("kv/range", kAllKeys, 3).is_null(); }, kLong));
  const auto served_from = std::ssize(seconds_so_far());
  const Ended ended = finish_after_seconds(tool, 3, [served_from](const TimelineRow& row) {
    return row.number("second") > served_from && row.number("ok") > 0;
  });
  SCOPED_TRACE(ended.out + ended.err);
  const record::RunRecord record = read_record();
  ASSERT_EQ(record.cluster.joined.size(), 1U);
  const auto leader = ask("maintenance/status", "{}", 3)["leader"].get<std::string>();
  EXPECT_EQ(id_of(record.cluster.leader_at_end.value()), std::stoull(leader));
  EXPECT_EQ(record.cluster.leader_at_end == 3, which == "FollowerThatThenLeads");
  EXPECT_EQ(record.cluster.leader_changes, which == "Follower" ? 0U : 1U);
  EXPECT_TRUE(record.faults.back().catch_up_s);
  EXPECT_EQ(record.verification.equal_checksums, 3U);
  EXPECT_TRUE(record.failures.empty());
  EXPECT_FALSE(has(ended.out, "unplanned"));
}

INSTANTIATE_TEST_SUITE_P(, ReplacedEtcdMember,
                         testing::Values("Follower", "Leader", "FollowerThatThenLeads"),
                         [](const auto& which) { return which.param; });

TEST_F(ExternalEtcd, KeepsItsLeaderAndKeys) {
  start_members(2);
  const auto before = ask("maintenance/status", "{}");
  const int leader = before["leader"] == before["header"]["member_id"] ? 0 : 1;
  const Ended all = measure(url(1 - leader) + "," + url(leader), brief_);
  EXPECT_EQ(ask("maintenance/status", "{}")["leader"], before["leader"]);
  EXPECT_EQ(read_record().durability, "unknown");
  EXPECT_EQ(read_record().safety.status, SafetyStatus::kOk) << all.out << all.err;
  EXPECT_TRUE(has(all.out, "the database grew by")) << all.out;

  measure(url(1 - leader), brief_ + Words{"--durability", "page-cache"});
  EXPECT_EQ(read_record().cluster.nodes.size(), 2U);
  EXPECT_EQ(read_record().safety.status, SafetyStatus::kOk);
  EXPECT_EQ(read_record().durability, "page-cache");

  const Ended one = measure(url(1 - leader), brief_ + Words{"--send-to", "given"});
  EXPECT_TRUE(has(one.out, "names 1 of 2 voting members")) << one.out;
  EXPECT_EQ(read_record().safety.status, SafetyStatus::kUndecided);
  expect_unharmed();
}

TEST_F(ExternalEtcd, ASecondRunKeepsTheFirstOnesKeys) {
  start_members(1);
  const Words common{"run", "etcd", "--nodes", url(0), "--key-root", "team/a"};
  Process first =
      start(common + Words{"--threads", "1", "--warmup", "0", "--measure", "90s", "--out", out()});
  const std::string below_root = R"({"key":"dGVhbS9hLw==","range_end":"dGVhbS9hMA=="})";
  ASSERT_TRUE(eventually([&] { return ask("kv/range", below_root).contains("kvs"); }, kLong));
  const Ended second = run(common + brief_ + Words{"--verify", "off"});
  EXPECT_TRUE(has(second.out, "switched off")) << second.out << second.err;
  first.send_signal(SIGINT);
  EXPECT_EQ(first.wait(kLong).status, 130);
  EXPECT_EQ(read_record().safety.status, SafetyStatus::kOk) << first.out();
  expect_unharmed();
}

TEST_F(ExternalEtcd, LoadIsRefusedOrStoppedBeforeTheQuota) {
  start_members(1, "--quota-backend-bytes 16000000");
  const Ended refused = measure(
      url(0), {"--rate", "10k", "--value-size", "4096", "--warmup", "0", "--measure", "300ms"});
  EXPECT_EQ(refused.status, 3);
  EXPECT_TRUE(has(refused.err, "of its 15.3 MiB quota")) << refused.err;
  EXPECT_EQ(ask("kv/range", kUserKey)["header"]["revision"], "2");

  const Ended stopped =
      measure(url(0), {"--value-size", "4096", "--warmup", "0", "--measure", "60s"});
  EXPECT_EQ(stopped.status, 1) << stopped.out << stopped.err;
  const auto record = read_record();
  EXPECT_EQ(record.rig.reasons.at(0).code, "quota");
  EXPECT_FALSE(record.window.interrupted);
  expect_unharmed();

  ASSERT_FALSE(ask("maintenance/alarm", R"({"action":1,"memberID":1,"alarm":1})").is_null());
  const Ended full = measure(url(0), brief_);
  EXPECT_EQ(full.status, 3);
  EXPECT_TRUE(has(full.err, "etcdctl alarm disarm")) << full.err;
}

TEST_F(ExternalEtcd, TheAutomaticWarmupIsGuarded) {
  start_members(1, "--quota-backend-bytes 16000000");
  const Ended ended =
      measure(url(0), {"--threads", "80", "--value-size", "64KiB", "--warmup", "auto"});
  EXPECT_EQ(ended.status, 3) << ended.out;
  EXPECT_TRUE(has(ended.err, "the warm-up was stopped")) << ended.err;
  EXPECT_TRUE(has(ended.err, "the database grew by")) << ended.err;
  expect_unharmed();
}

TEST_F(ExternalEtcd, AnAddressThatLeadsNowhereIsNotAdvised) {
  start_members(2, "--advertise-client-urls " + url(5));  // Imitates mapped ports.
  const auto status = ask("maintenance/status", "{}");
  const std::string follower = url(status["leader"] == status["header"]["member_id"] ? 1 : 0);
  const Ended ended = measure(follower, brief_);
  EXPECT_EQ(ended.status, 3);
  EXPECT_FALSE(has(ended.err, url(5))) << ended.err;
  ASSERT_TRUE(has(ended.err, "--send-to given")) << ended.err;
  measure(follower, {"--rate", "100", "--warmup", "0", "--measure", "300ms", "--send-to", "given"});
  EXPECT_GT(read_record().books.ok, 0U);
}

TEST_F(ExternalEtcd, AKeyForEachWriteIsReadFromEachMemberAndDeleted) {
  start_members(3);
  const Ended ended =
      measure(fmt::format("{},{},{}", url(0), url(1), url(2)), brief_ + Words{"--check", "writes"});
  const auto record = read_record();
  expect_applied(record);
  EXPECT_EQ(record.verification.checked_writes, record.books.ok) << ended.err;
  expect_unharmed();
}

}  // namespace
}  // namespace raftperf::e2e
