// SPDX-License-Identifier: Apache-2.0
//
// The metrics of planned operations and of the user's events, against independent ones.
#include <fmt/format.h>
#include <httplib.h>

#include <algorithm>
#include <atomic>
#include <future>
#include <list>
#include <mutex>
#include <set>
#include <thread>

#include "tests/e2e/event_script.h"
#include "tests/e2e/server_test_base.h"

namespace raftperf::e2e {
namespace {

using ProbeClock = std::chrono::steady_clock;

double seconds_since(ProbeClock::time_point time) {
  return std::chrono::duration<double>(ProbeClock::now() - time).count();
}

/// Writes to every member through etcd's JSON gateway, and shares no code with the tool. No write
/// waits for another or times out soon, so slow responses do not look like a gap.
class WriteProbe {
 public:
  /// Only gaps that end once one of `originals` has exited count: the others are of the start.
  WriteProbe(int port, std::vector<NodeNotice> originals) : originals_(std::move(originals)) {
    for (const NodeNotice& node : originals_) {
      threads_.emplace_back([this, port, node](const std::stop_token& stop) {
        write_to(port + node.node, node.pid, stop);
      });
    }
  }

  /// Whether every member has been replaced by a process that has served a write.
  [[nodiscard]] bool all_are_back() const { return back_ == originals_.size(); }
  [[nodiscard]] double longest_gap_s() const { return longest_gap_s_; }
  /// The time that the machine took from one of its threads.
  [[nodiscard]] double frozen_s() const { return frozen_s_; }

  /// The probe's acknowledged keys that the member at `port` does not have.
  [[nodiscard]] std::set<std::string> lost_keys(int port) const {
    std::unique_lock lock(mutex_);
    std::set<std::string> lost = acknowledged_;
    lock.unlock();
    const auto read = [&] {
      const auto reply =
          httplib::Client("127.0.0.1", port)
              .Post("/v3/kv/range", R"({"key":"prob","range_end":"proc"})", "application/json");
      if (!reply || reply->status != 200) {
        return false;
      }
      for (const auto& pair : nlohmann::json::parse(reply->body).value("kvs", nlohmann::json())) {
        lost.erase(pair.at("key").get<std::string>());
      }
      return true;
    };
    EXPECT_TRUE(eventually(read, kLong));
    return lost;
  }

 private:
  void write_to(int port, pid_t original, const std::stop_token& stop) {
    std::atomic<bool> is_back = false;
    const auto write = [&] {
      httplib::Client client("127.0.0.1", port);
      client.set_read_timeout(10s);
      const bool is_new = !is_alive(original);
      const std::string key = fmt::format("prob{:08}", ++sent_);  // It is valid base64.
      const auto reply =
          client.Post("/v3/kv/put", nlohmann::json{{"key", key}}.dump(), "application/json");
      if (reply && reply->status == 200) {
        note_success(key);
        back_ += is_new && !is_back.exchange(true) ? 1U : 0U;
      }
    };
    for (std::list<std::future<void>> writes; !stop.stop_requested();) {
      const auto began = ProbeClock::now();
      writes.remove_if([](auto& each) { return each.wait_for(0s) == std::future_status::ready; });
      writes.push_back(std::async(std::launch::async, write));
      std::this_thread::sleep_for(100ms);
      const std::scoped_lock lock(mutex_);
      frozen_s_ = std::max(frozen_s_.load(), seconds_since(began) - 0.1);
    }
  }

  void note_success(const std::string& key) {
    const std::scoped_lock lock(mutex_);
    acknowledged_.insert(key);
    if (!std::ranges::all_of(originals_, is_alive, &NodeNotice::pid)) {
      longest_gap_s_ = std::max(longest_gap_s_.load(), seconds_since(last_success_));
    }
    last_success_ = ProbeClock::now();
  }

  const std::vector<NodeNotice> originals_;
  mutable std::mutex mutex_;
  std::set<std::string> acknowledged_;  // GUARDED_BY mutex_
  std::atomic<int> sent_ = 0;
  ProbeClock::time_point last_success_ = ProbeClock::now();  // GUARDED_BY mutex_
  std::atomic<double> longest_gap_s_ = 0;
  std::atomic<double> frozen_s_ = 0;
  std::atomic<std::size_t> back_ = 0;
  std::vector<std::jthread> threads_;
};

/// How long the machine kept the tool, or a node that no fault had hit, from working.
double disturbance_s(const record::RunRecord& record, int hit = -1) {
  double total = 1e-9 * static_cast<double>(record.turn_gap.max.value_or(0));
  for (const record::EventRecord& event : record.cluster.events) {
    total +=
        hit >= 0 && event.code == "silent" && event.node != hit ? event.length_s.value_or(0) : 0;
  }
  return total;
}

class EtcdOperations : public ServerTest {
 protected:
  void SetUp() override {
    if (!succeeds("command -v etcd")) {
      GTEST_SKIP() << "there is no etcd in PATH; apt-get install etcd-server";
    }
  }

  /// Returns the longest outage of the restart's steps, which must be the probe's.
  double expect_probe_agrees(std::size_t nodes, const std::string& fault) {
    const Words load{"--rate", "50", "--max-inflight", "1000", "--timeout", "10s"};
    Process tool = start(Words{"run", "etcd", "--port-base", port(), "--out", out()} + load +
                         Words{"--cluster-size", std::to_string(nodes), "--durability", "memory"} +
                         Words{"--warmup", "0", "--preflight", "off", "--measure", "300s"} +
                         Words{"--fault", fault});
    const WriteProbe probe(ports().base(), nodes_of(tool, nodes));
    EXPECT_TRUE(eventually([&] { return probe.all_are_back(); }, 2 * kLong)) << tool.err();
    const auto seconds = [this] {
      return std::ranges::count(read_file(out() / "timeline.csv"), '\n');
    };
    const auto enough = seconds() + 2;  // The tool must see the service resume.
    EXPECT_TRUE(eventually([&] { return seconds() >= enough; }, kLong));
    for (int node = 0; node < static_cast<int>(nodes); ++node) {
      EXPECT_EQ(probe.lost_keys(ports().base() + node), std::set<std::string>());
    }
    const double gap_s = probe.longest_gap_s();
    tool.send_signal(SIGINT);
    const Ended ended = tool.wait(kLong);
    SCOPED_TRACE(ended.out + ended.err);
    const auto record = read_record();
    EXPECT_EQ(record.faults.size(), 2 * nodes);
    EXPECT_TRUE(record.failures.empty());
    EXPECT_GT(record.verification.acknowledged, 0U);
    EXPECT_EQ(record.verification.missing, 0U) << record.verification.detail;
    double outage_s = 0;
    for (const record::FaultRecord& step : record.faults) {
      outage_s = std::max(outage_s, step.outage_s);
    }
    // The probe's writes are 0.1 s apart, and the tool's reconnection backoff is up to 0.5 s.
    EXPECT_NEAR(outage_s, gap_s, 0.8 + probe.frozen_s() + disturbance_s(record));
    return outage_s;
  }
};

TEST_F(EtcdOperations, ARollingRestartLosesNothingAndItsOutageIsThatOfAProbe) {
  expect_probe_agrees(3, "rolling-restart@1s");
}

TEST_F(EtcdOperations, TheRestartOfASingleNodeLastsAsLongAsForAProbe) {
  EXPECT_GE(expect_probe_agrees(1, "rolling-restart@1s+2s"), 1.9);
}

TEST_F(EtcdOperations, AScriptThatStopsTheLeaderYieldsTheFiguresOfStopLeader) {
  const Words cluster{"--port-base", port(), "--limit", "5m", "--durability", "memory"};
  ASSERT_EQ(run(Words{"cluster", "start", "etcd"} + cluster).status, 0);
  std::string script = "case $RAFTPERF_FAULT_LEADER in\n";
  const auto status = nlohmann::json::parse(run({"cluster", "status", "etcd", "--json"}).out);
  for (const auto& node : status) {
    ASSERT_GT(node.at("pid"), 1);
    script += fmt::format("{}) pid={} ;;\n", node.at("node").dump(), node.at("pid").dump());
  }
  write_script(here() / "pause",
               script +
                   "*) exit 1 ;;\nesac\necho $RAFTPERF_FAULT_LEADER\n"
                   "if [ $1 = start ]; then kill -STOP $pid; else kill -CONT $pid; fi");
  const auto measure_with = [this](const std::string& fault, const Extras& extras) {
    std::filesystem::remove_all(out());
    const Ended ended =
        run({"run", "etcd", "--nodes", fmt::format("{},{},{}", address(0), address(1), address(2)),
             "--rate", "200", "--warmup", "0", "--measure", "6s", "--timeout", "1s", "--leader",
             "any", "--out", out(), "--fault", fault + "@500ms+4500ms"},
            extras);
    EXPECT_NE(ended.out.find("outage, s"), std::string::npos) << ended.out << ended.err;
    return read_record();
  };
  const auto built_in = measure_with("stop-leader", {});
  // With another state directory, the tool does not know the nodes as its own.
  const auto scripted =
      measure_with("exec:./pause", {.environment = {{"RAFTPERF_STATE_DIR", here() / "stranger"}}});
  EXPECT_EQ(run({"cluster", "stop", "etcd"}).status, 0);
  ASSERT_FALSE(built_in.faults.empty() || scripted.faults.empty());
  ASSERT_EQ(scripted.faults[0].exit_status, 0);

  // A round of an election starts after 1 to 2 s; a split vote costs another, and a term.
  double spread_s = 0.3 + disturbance_s(built_in, built_in.faults[0].nodes.at(0)) +
                    disturbance_s(scripted, std::stoi(scripted.faults[0].output));
  std::uint64_t rounds = 1;
  for (const record::RunRecord* each : {&built_in, &scripted}) {
    rounds = std::max(
        rounds, each->cluster.term_at_end.value_or(0) - each->cluster.term_at_start.value_or(0));
    EXPECT_TRUE(each->faults[0].confirmed);
    EXPECT_GE(each->faults[0].outage_s, 0.5);
    EXPECT_EQ(each->verification.missing.value_or(0), 0U);
  }
  spread_s += 2 * static_cast<double>(rounds) - 1;
  EXPECT_NEAR(scripted.faults[0].outage_s, built_in.faults[0].outage_s, spread_s);
  EXPECT_NEAR(static_cast<double>(scripted.books.scheduled - scripted.books.ok),
              static_cast<double>(built_in.books.scheduled - built_in.books.ok), 200 * spread_s);
}

}  // namespace
}  // namespace raftperf::e2e
