// SPDX-License-Identifier: Apache-2.0
#include <fstream>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;
using nlohmann::json;

void expect_message(const Ended& ended, int status, const std::string& text) {
  EXPECT_EQ(ended.status, status) << ended.err;
  EXPECT_NE(ended.err.find(text), std::string::npos) << ended.err;
}

class Variables : public ToolTest {
 protected:
  /// Puts a shell script in front of the program of that name, and names a.env as the fleet's file.
  [[nodiscard]] Extras mock(const std::string& program, const std::string& script) const {
    std::ofstream(here() / program) << "#!/bin/sh\n" << script << "\n";
    fs::permissions(here() / program, fs::perms::owner_all);
    return {
        .environment = {{"PATH", here().string() + ":/usr/bin:/bin"}, {"RAFTPERF_ENV", "a.env"}}};
  }
};

TEST_F(Variables, SetOptionsUnlessAFlagDoes) {
  const Ended ended = run({"run", "sim", "--warmup", "0", "--measure", "200ms", "--set",
                           "stall=10ms:1ms+30ms:1ms;50ms:1ms"},
                          {.environment = {{"RAFTPERF_MODE", "open"},
                                           {"RAFTPERF_RATE", "500"},
                                           {"RAFTPERF_MEASURE", "1h"},
                                           {"RAFTPERF_OUT", out()},
                                           {"RAFTPERF_NODE", "x"}}});
  EXPECT_EQ(read_record().books.scheduled, 100U) << ended.err;
  EXPECT_TRUE(ended.err.starts_with(
      "raftperf: warning: unknown variable RAFTPERF_NODE is ignored; did you mean"))
      << ended.err;
  expect_message(run({"run", "sim"}, {.environment = {{"RAFTPERF_TIMEOUT", "soon"}}}), 2,
                 "RAFTPERF_TIMEOUT: --timeout 'soon'");
}

TEST_F(Variables, NameTheDirectoryOfABench) {
  std::ofstream(here() / "a-file") << "no directory\n";
  expect_message(run({"bench", "sim", "--quick"}, {.environment = {{"RAFTPERF_OUT", "a-file"}}}), 2,
                 "a-file");
  EXPECT_FALSE(fs::exists(here() / "results"));
}

TEST_F(Variables, NameTheFileOfTheFleet) {
  const Extras named{.environment = {{"RAFTPERF_ENV", "a.env"}}};
  expect_message(run({"fleet", "check", "static-http"}, named), 2, "a.env has no fleet");
  for (const char* verb :
       {"stop", "status", "init-cluster", "logs", "transfer-leader", "client", "start"}) {
    expect_message(run({"cluster", verb, "static-http", "--on", "fleet"}, named), 2,
                   "a.env has no fleet");
  }
}

TEST_F(Variables, NameTheFileThatEnvWritesAndNodeRttReads) {
  const Ended written =
      run({"fleet", "env"},
          mock("terraform",
               "printf '%s\\n' FLEET=multi_az NODE1=127.0.0.1 NODE2=127.0.0.2 CLIENT=127.0.0.3"));
  ASSERT_EQ(written.status, 0) << written.err;
  const Ended rtt =
      run({"fleet", "node-rtt", "--count", "1", "--json"},
          mock("ssh", "case $* in *me=0*) echo node1;; *) echo node0;; esac; echo time=0.250 ms"));
  ASSERT_EQ(rtt.status, 0) << rtt.err;
  const json pair = json::parse(rtt.out).at("pairs").at(0);
  EXPECT_EQ(pair.at("sent"), 2);
  EXPECT_EQ(pair.at("mean_us"), 250);
}

TEST_F(Variables, AVariableThatTheRunCannotUseIsIgnoredWithAWarning) {
  const Words brief{"run", "sim", "--warmup", "0", "--measure", "200ms", "--out", out()};
  const Ended open =
      run(brief + Words{"--rate", "500"},
          {.environment = {{"RAFTPERF_THREADS", "5"}, {"RAFTPERF_CLUSTER_SIZE", "5"}}});
  EXPECT_EQ(read_record().books.scheduled, 100U);
  for (const char* warning : {"RAFTPERF_THREADS is ignored in an open loop",
                              "RAFTPERF_CLUSTER_SIZE is ignored for sim"}) {
    EXPECT_NE(open.err.find(warning), std::string::npos) << open.err;
  }
  fs::remove_all(out());
  run(brief + Words{"--threads", "2"}, {.environment = {{"RAFTPERF_RATE", "500"}}});
  EXPECT_EQ(read_record().mode, "closed");
}

TEST_F(Variables, ASettingOfDotenvIsAppliedOrNamed) {
  expect_message(run({"run", "sim", "--make", "CHECK?=linearizable"}), 2,
                 "--check: needs a cluster");
  const Ended ended =
      run({"run", "sim", "--warmup", "0", "--out", out(), "--make", "CACERT?=ca.pem",
           "RAFTPERF_RATE?=500", "RAFTPERF_MEASURE?=200ms", "RAFTPERF_RAET?=1"});
  EXPECT_EQ(read_record().books.scheduled, 100U);
  for (const char* warning :
       {"CACERT in .env is ignored", "write RAFTPERF_CACERT", "did you mean RAFTPERF_RATE?"}) {
    EXPECT_NE(ended.err.find(warning), std::string::npos) << ended.err;
  }
}

}  // namespace
}  // namespace raftperf::e2e
