// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>
#include <httplib.h>

#include "host/process.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

using KeySpace = ToolTest;

TEST_F(KeySpace, ThePreloadRepeatsRefusedWritesAndRemembersTheValues) {
  const auto stub = start_stub({"--busy-every", "7"});
  const Ended ended =
      run(run_against(to_string(stub.endpoint()),
                      {"--keys", "500", "--reads", "50%", "--key-distribution", "sequential",
                       "--rate", "2000", "--warmup", "0", "--measure", "250ms"}));
  const auto record = read_record();
  EXPECT_EQ(record.workload.value().preloaded, 500U);
  EXPECT_GT(record.reads.value().books.ok, 150U);
  EXPECT_EQ(record.counts.misses, 0U);
  EXPECT_EQ(record.counts.mismatches, 0U);
  EXPECT_EQ(record.safety.status, SafetyStatus::kOk) << ended.out;
}

TEST_F(KeySpace, ReadsThatFindNothingAreInvalid) {
  const auto stub = start_stub({"--ack-without-apply-every", "1"});
  const Ended ended =
      run(run_against(to_string(stub.endpoint()), {"--workload", "ycsb-c", "--rate", "1000",
                                                   "--warmup", "0", "--measure", "200ms"}));
  EXPECT_EQ(read_record().counts.misses, 200U);
  EXPECT_EQ(read_record().rig.status, RigStatus::kInvalid);
  EXPECT_NE(ended.out.find("found no key"), std::string::npos) << ended.out;
}

/// Compares the workload with etcd's own metrics.
class EtcdKeySpace : public ToolTest {
 protected:
  void SetUp() override {
    if (!cluster::find_program("etcd")) {
      GTEST_SKIP() << "needs etcd";
    }
    const Ended started =
        run({"cluster", "start", "etcd", "--port-base", port(), "--durability", "memory"});
    ASSERT_EQ(started.status, 0) << started.err;
  }
  void TearDown() override { run({"cluster", "stop", "etcd"}); }

  [[nodiscard]] std::string address(int node) const {
    return fmt::format("127.0.0.1:{}", ports().base() + node);
  }
  [[nodiscard]] std::string all() const { return address(0) + "," + address(1) + "," + address(2); }

  [[nodiscard]] double metric(int node, const std::string& name) const {
    const auto reply = httplib::Client("http://" + address(node)).Get("/metrics");
    const std::string text = reply ? reply->body : "";
    return std::stod(text.substr(text.find(' ', text.find('\n' + name))));
  }

  /// 600 operations.
  Ended measure(const std::string& nodes, const Words& more) {
    std::filesystem::remove_all(out());
    return run(Words{"run", "etcd", "--nodes", nodes, "--out", out(), "--rate", "1200", "--warmup",
                     "0", "--measure", "500ms", "--timeout", "30s", "--verify", "off"} +
               more);
  }

  /// The keys of the last run, as etcd had them just before the clean-up.
  [[nodiscard]] nlohmann::json keys() const {
    httplib::Client client("http://" + address(0));
    nlohmann::json request{{"key", "AA=="}, {"range_end", "AA=="}, {"keys_only", true}};
    const auto range = [&] {
      const auto reply = client.Post("/v3/kv/range", request.dump(), "application/json");
      return nlohmann::json::parse(reply ? reply->body : "");
    };
    const auto after = range();
    // The keys are deleted page by page, each in a revision of its own.
    auto before = after;
    const auto count = [](const nlohmann::json& reply) {
      return std::stoll(reply.value("count", "0"));
    };
    for (auto revision = std::stoll(after.at("header").at("revision").get<std::string>()) - 1;;
         --revision) {
      request["revision"] = revision;
      const auto earlier = range();
      if (count(earlier) <= count(before)) {
        break;
      }
      before = earlier;
    }
    const auto others = after.value("kvs", nlohmann::json::array());
    nlohmann::json removed;
    for (const auto& each : before.at("kvs")) {
      if (std::find(others.begin(), others.end(), each) == others.end()) {
        removed.push_back(each.at("key"));
      }
    }
    return removed;
  }

  void expect_reads(const std::string& nodes, const Words& more,
                    const std::vector<double>& expected) {
    const std::string reads = R"(grpc_server_started_total{grpc_method="Range")";
    const std::string bytes = "etcd_network_client_grpc_sent_bytes_total";
    std::vector<std::pair<double, double>> before;
    for (const int node : {0, 1, 2}) {
      before.emplace_back(metric(node, reads), metric(node, bytes));
    }
    const Ended ended = measure(nodes, more + Words{"--profile", "serializable", "--reads", "100%",
                                                    "--keys", "50", "--value-size", "10000"});
    SCOPED_TRACE(ended.out + ended.err);
    EXPECT_EQ(read_record().counts.misses, 0U);
    for (std::size_t i = 0; i < expected.size(); ++i) {
      const int node = static_cast<int>(i);
      // The preflight reads too.
      EXPECT_NEAR(metric(node, reads) - before[i].first, expected[i], 5) << node;
      EXPECT_GE(metric(node, bytes) - before[i].second, 10000 * expected[i]) << node;
    }
  }
};

TEST_F(EtcdKeySpace, HoldsTheKeysThatWereAskedFor) {
  const Ended standard = measure(all(), {"--reads", "80%", "--value-size", "256", "--verbose"});
  EXPECT_EQ(keys().size(), 1000U);
  EXPECT_NE(standard.out.find("1,000 keys"), std::string::npos) << standard.out << standard.err;
  EXPECT_EQ(read_record().counts.misses, 0U);

  measure(all(), {"--keys", "321", "--key-distribution", "sequential", "--key-size", "90",
                  "--workers", "2"});
  EXPECT_EQ(keys().size(), 321U);
  const std::string base64 = keys().at(100);
  EXPECT_EQ(base64.size(), 120U);
  EXPECT_NE(base64.back(), '=');
}

TEST_F(EtcdKeySpace, ReadsGoWhereTheyAreSent) {
  expect_reads(all(), {"--leader", "node0"}, {600, 0, 0});
  expect_reads(all(), {"--send-to", "all"}, {200, 200, 200});
  expect_reads(address(2), {"--send-to", "given"}, {0, 0, 600});
}

}  // namespace

}  // namespace raftperf::e2e
