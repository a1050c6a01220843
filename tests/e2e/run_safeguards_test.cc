// SPDX-License-Identifier: Apache-2.0
//
// What a single run guarantees: a truthful safety verdict, no leaked credential, no damaged file.
#include <httplib.h>

#include <atomic>
#include <fstream>
#include <thread>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;

class RunSafeguards : public ToolTest {
 protected:
  /// Describes the stub as the system `svc`; `rest` completes the file.
  [[nodiscard]] Extras describe_stub(const std::string& protocol, const std::string& rest) const {
    fs::create_directories(here() / "systems/svc");
    std::ofstream(here() / "systems/svc/system.toml") << "protocol = \"" << protocol << R"("
name = "svc"
title = "A server for tests"
upstream = "none"
version = "1"
licence = "MIT"
executable = "{build}/raftperf-stub"
ports.client = 8300
start.command = ["{executable}", "--listen", "{address.client}", "--run-token", "{run_token}"]
durability = { default = "memory", memory.data_dir = "tmpfs" }
profiles.native.operation = "append"
)" << rest;
    return {.environment = {{"RAFTPERF_ROOT", here()}}};
  }

  const Words brief_{"--warmup", "0", "--measure", "300ms"};
};

TEST_F(RunSafeguards, LossesHiddenByUnknownWritesAreUndecidedWithoutRoomForAnIdentity) {
  const auto stub = start_stub({"--ack-without-apply-every", "49", "--hold-every", "10"});
  const Ended ended = run(run_against(to_string(stub.endpoint()),
                                      brief_ + Words{"--profile", "uniform", "--threads", "100",
                                                     "--timeout", "500ms", "--value-size", "8"}));
  EXPECT_EQ(read_record().safety.status, SafetyStatus::kUndecided);
  EXPECT_TRUE(has(ended.out, "undecided: writes of unknown outcome")) << ended.out;
  EXPECT_FALSE(has(ended.out, "passed")) << ended.out;
  EXPECT_TRUE(has(ended.out, "left behind")) << ended.out;
}

TEST_F(RunSafeguards, AViolationLeadsTheSummary) {
  const auto stub = start_stub({"--ack-without-apply-every", "10"});
  const Ended ended = run(run_against(to_string(stub.endpoint()), brief_));
  EXPECT_EQ(ended.status, 1);
  EXPECT_TRUE(has(ended.out, "\nSAFETY VIOLATED by libraft: ")) << ended.out;
}

TEST_F(RunSafeguards, ExtraWritesOnAClusterStartedForTheRunExitOne) {
  Process tool = start({"run", "svc", "--cluster-size", "1", "--port-base", port(), "--threads",
                        "1", "--warmup", "0", "--measure", "90s", "--out", out()},
                       describe_stub("wire", ""));
  ASSERT_TRUE(tool.says(" s at qps=", kLong)) << tool.err();
  run(Words{"run", "libraft", "--nodes", "127.0.0.1:" + port(), "--verify", "off"} + brief_);
  tool.send_signal(SIGINT);
  EXPECT_EQ(tool.wait(kLong).status, 1);
  EXPECT_EQ(read_record().safety.status, SafetyStatus::kViolated);
  EXPECT_TRUE(has(read_record().safety.detail, "more than were sent")) << tool.out();
}

TEST_F(RunSafeguards, CredentialsReachTheServerAndNoOutput) {
  const Extras root = describe_stub("http", R"(
leader = { find = "none", move = "none" }
http = { path = "/", headers = "Authorization: Bearer made-up-1" }
)");
  std::ofstream(here() / "headers") << "X-Token: made-up-2\r\n";
  httplib::Server server;
  std::atomic<bool> received{false};
  server.Post("/", [&](const httplib::Request& request, httplib::Response& response) {
    response.body = request.get_header_value("Authorization") + request.get_header_value("X-Token");
    response.status = 403;
    received = response.body == "Bearer made-up-1made-up-2";
  });
  const std::string node = "127.0.0.1:" + std::to_string(server.bind_to_any_port("127.0.0.1"));
  const std::jthread serving([&] { server.listen_after_bind(); });
  const Words measure =
      Words{"run", "svc", "--nodes", node, "--threads", "1", "--set", "headers_file=headers"} +
      brief_;
  const Ended refused = run(measure, root);
  EXPECT_TRUE(has(refused.err, "HTTP 403: Bearer [redacted][redacted]")) << refused.err;
  const Ended ended = run(measure + Words{"--preflight", "off", "--verbose", "--out", out()}, root);
  server.stop();
  EXPECT_TRUE(received) << ended.err;
  EXPECT_TRUE(has(read_file(out() / "run.json"), "Authorization: [redacted]"));
  run({"report", out()}, root);
  std::ofstream(here() / "headers") << "X-Token made-up-2\n";
  const Ended malformed = run(measure, root);
  EXPECT_EQ(malformed.status, 2);
  for (const std::string& text :
       {ended.out + ended.err, malformed.err, run({"systems", "--json"}, root).out,
        read_file(out() / "run.json"), read_file(here() / "report.html")}) {
    EXPECT_FALSE(text.empty());
    EXPECT_FALSE(has(text, "made-up-")) << text.substr(0, 2000);
  }
}

TEST_F(RunSafeguards, ImpossibleConnectionsAreRefusedAndHdrOutStays) {
  fs::create_directories(here());
  std::ofstream(here() / "old") << "mine";
  fs::create_symlink("new", here() / "link");
  for (const char* file : {"old", "link", "new"}) {
    const Ended ended = run({"run", "static-http", "--threads", "100k", "--hdr-out", file},
                            {.shell = "ulimit -n 500"});
    EXPECT_EQ(ended.status, 3);
    EXPECT_TRUE(has(ended.err, "300000 connections exceeds the limit of 500")) << ended.err;
    EXPECT_FALSE(has(ended.err, "starting")) << ended.err;
  }
  EXPECT_EQ(read_file(here() / "old"), "mine");
  EXPECT_TRUE(fs::is_symlink(here() / "link"));
  EXPECT_FALSE(fs::exists(here() / "new"));
}

TEST_F(RunSafeguards, HdrOutWithoutResponsesHasNoNan) {
  const auto stub = start_stub({"--error-every", "1"});
  run(run_against(to_string(stub.endpoint()), brief_ + Words{"--hdr-out", "empty.hgrm"}));
  const std::string table = read_file(here() / "empty.hgrm");
  EXPECT_TRUE(has(table, "Percentile")) << table;
  EXPECT_FALSE(has(table, "nan")) << table;
}

}  // namespace
}  // namespace raftperf::e2e
