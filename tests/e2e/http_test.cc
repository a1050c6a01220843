// SPDX-License-Identifier: Apache-2.0
//
// A system that a system.toml describes and nothing else: all of its requests arrive, and
// what it is not asked for is told before anything starts.
#include <algorithm>
#include <filesystem>
#include <fstream>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class Http : public ToolTest {
 protected:
  [[nodiscard]] Words run_static(const Words& more) const {
    return Words{"run", "static-http", "--warmup", "500ms", "--out", out()} + more;
  }

  /// On a server that is not ours, as far as the tool can see; every request has arrived once.
  record::RunRecord measure(const Words& more) {
    stub::StubProcess stub = start_stub({"--protocol", "http"});
    ended_ = run(run_static(Words{"--nodes", to_string(stub.endpoint())} + more));
    const auto record = read_record();
    expect_books_close(record);
    EXPECT_EQ(record.driver, "http");
    EXPECT_EQ(record.verification.status, VerificationStatus::kNotDone);
    EXPECT_EQ(counter(stub.counters(), "received"),
              record.verification.acknowledged + record.verification.unknown + 1)
        << "with the preflight's write";
    return record;
  }

  void expect_stopped() const {
    EXPECT_TRUE(eventually(
        [&] { return processes_with("--listen 127.0.0.1:" + port() + " ").empty(); }, 2s));
  }

  Ended ended_;
};

TEST_F(Http, EveryRequestArrivesOnce) {
  const auto record =
      measure({"--mode", "open", "--rate", "1000", "--measure", "2s", "--profile", "uniform"});
  EXPECT_EQ(record.books.scheduled, 2000U);
  EXPECT_EQ(record.client.connections_asked, 400U) << "as many as may be in flight";
}

TEST_F(Http, ClosedLoopHasAConnectionForEachChain) {
  const auto record = measure({"--threads", "10", "--measure", "1s"});
  EXPECT_EQ(record.client.connections_asked, 10U);
  EXPECT_GT(record.books.ok, 0U);
}

// The server's own words are worth more than any advice about the rate.
TEST_F(Http, AServerThatRefusesEverythingIsQuoted) {
  const Words load{"--mode", "open", "--rate", "1000", "--measure", "2s", "--out", out()};
  for (const std::string system : {"static-http", "libraft"}) {
    stub::StubProcess stub =
        start_stub({"--protocol", system == "libraft" ? "wire" : "http", "--full-after", "1000"});
    const Ended ended = run(Words{"run", system, "--nodes", to_string(stub.endpoint()), "--leader",
                                  "any", "--preflight", "off", "--warmup", "500ms"} +
                            load);
    const auto record = read_record();
    SCOPED_TRACE(ended.out + ended.err);
    const auto& events = record.cluster.events;
    const auto refusal = std::find_if(events.begin(), events.end(), [](const auto& event) {
      return event.code == "refuses_all";
    });
    ASSERT_NE(refusal, events.end());
    EXPECT_GT(refusal->at_s, 0.4);
    EXPECT_NE(refusal->detail.find("database space exceeded"), std::string::npos);
    EXPECT_NE(ended.out.find("refused     everything from"), std::string::npos) << ended.out;
    EXPECT_EQ(ended.out.find("lower it"), std::string::npos) << ended.out;
    std::filesystem::remove_all(out());
  }
}

TEST_F(Http, TheFloorIsMeasuredAndALocalServerStopped) {
  run(run_static({"--cluster-size", "1", "--port-base", port(), "--measure", "1s"}));
  const auto record = read_record();
  EXPECT_TRUE(record.floor.service_p50_ns);
  EXPECT_TRUE(record.floor.rate_max_per_s);
  expect_stopped();
}

// Fewer would be another measurement than the one that was asked for.
TEST_F(Http, RefusesToRunWithFewerConnectionsThanAsked) {
  const Ended ended = run(run_static({"--cluster-size", "1", "--port-base", port(), "--threads",
                                      "500", "--measure", "1s"}),
                          {.shell = "ulimit -n 100"});
  EXPECT_EQ(ended.status, 3) << ended.err;
  EXPECT_NE(ended.err.find("of 500 connections"), std::string::npos) << ended.err;
  EXPECT_NE(ended.err.find("ulimit"), std::string::npos) << ended.err;
  expect_stopped();
}

}  // namespace
}  // namespace raftperf::e2e
