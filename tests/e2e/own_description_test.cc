// SPDX-License-Identifier: Apache-2.0
//
// A system that the user describes in a file: its credentials, its variants, and the commands that
// raftperf suggests for it.
#include <csignal>
#include <fstream>
#include <set>
#include <sstream>

#include "record/sweep_row.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;

/// The words from behind `start` to the first of `ends`.
Words words_after(const std::string& text, const std::string& start, const char* ends) {
  const std::size_t at = text.find(start);
  EXPECT_NE(at, std::string::npos) << text;
  const std::string rest = at == std::string::npos ? "" : text.substr(at + start.size());
  std::istringstream line(rest.substr(0, rest.find_first_of(ends)));
  Words words;
  for (std::string word; line >> word;) {
    words.push_back(word);
  }
  return words;
}

class OwnDescription : public ToolTest {
 protected:
  /// `script` gets the address, the run token, and then each knob's flag and value.
  void describe(const std::string& script =
                    "exec {build}/raftperf-stub --protocol http --listen $1 --run-token $2") {
    std::ofstream(here() / "mine.toml")
        << "name = 'svc'\nprotocol = 'http'\nexecutable = '/bin/sh'\nin_flight_max = 16\n"
        << "ports.client = " << port() << "\nstart.command = ['{executable}', '-c', '" << script
        << R"(', 'sh', '{address.client}', '{run_token}']
durability = {default = 'memory', memory.data_dir = 'tmpfs'}
files = ['{build}/raftperf-stub']
http.path = '/kv/{key}?auth=made-up-query'
leader.find = 'none'
knobs.admin_token = {flag = '--admin-token', default = 'made-up-default'}
knobs.signature = {flag = '--signature', default = 'rsa', unit = 'rsa|dsa'}
)";
  }

  Ended sweep(const std::string& lines, const Words& more = {}) {
    std::ofstream(here() / "plan.toml") << "systems = ['./mine.toml']\ncluster_size = 1\n"
                                           "warmup = 0\nmeasure = '100ms'\n"
                                        << lines;
    return run(Words{"sweep", "plan.toml", "--out", out()} + more);
  }
};

using OwnExtension = LibraftTest;

TEST_F(OwnExtension, RunsTheExecutableThatItNames) {
  fs::copy_file(RAFTPERF_PROGRAM "-libraft-server", here() / "server");
  std::ofstream(here() / "mine.toml") << "extends = 'libraft'\nexecutable = './server'\n";
  const Ended ended = run({"run", "./mine.toml", "--threads", "2", "--warmup", "0", "--measure",
                           "300ms", "--port-base", port(), "--out", out()});
  ASSERT_NE(ended.status, 3) << ended.err;
  expect_applied(read_record());
}

TEST_F(OwnDescription, ASweepKeepsVariantsApartAndCredentialsOut) {
  describe();
  const Ended ended = sweep(
      "threads = 1\nset = ['admin_token=made-up-a', 'admin_token=made-up-b', 'signature=dsa']");
  std::set<std::string> variants;
  for (const auto& file : fs::recursive_directory_iterator(out())) {
    EXPECT_FALSE(has(file.path(), "made-up")) << file.path();
    EXPECT_FALSE(file.is_regular_file() && has(read_file(file.path()), "made-up")) << file.path();
    if (file.path().filename() == "run.json") {
      variants.insert(nlohmann::json::parse(read_file(file.path()))["options"]["set"]["value"]
                          .get<std::string>());
    }
  }
  EXPECT_EQ(variants, (std::set<std::string>{"admin_token=[redacted-1]", "admin_token=[redacted-2]",
                                             "signature=dsa"}))
      << ended.err;
  for (const std::string& variant : variants) {
    EXPECT_TRUE(has(read_file(out() / "sweep.csv"), "set=" + variant)) << variant;
  }
}

TEST_F(OwnDescription, MessagesDoNotQuoteCredentials) {
  describe("echo cannot start with $*; exit 1");
  const Ended failed = run({"run", "./mine.toml", "--cluster-size", "1", "--threads", "1", "--set",
                            "admin_token=made-up"});
  EXPECT_TRUE(has(failed.err, "--admin-token [redacted] --signature rsa")) << failed.err;
  const std::string nowhere = "127.0.0.1:" + port();
  for (const Words& words :
       {Words{"./mine.toml", "--set", "Authorization: Basic made-up=="},
        Words{"./mine.toml", "--nodes", nowhere, "--set", "headers_file=Authorization: made-up"},
        Words{"etcd", "--nodes", nowhere, "--user", "me", "--password-file", "made-up"}}) {
    const Ended ended = run(Words{"run"} + words);
    EXPECT_EQ(ended.status, 2) << ended.err;
    EXPECT_FALSE(has(ended.err, "made-up")) << ended.err;
  }
}

TEST_F(OwnDescription, ASweepUsesItsPlansTargetAndSuggestsACommandThatWorks) {
  describe();
  const std::string plan = "rate = 200\nmax_inflight = 200\np99 = '4s'\n";
  const Ended measured = sweep(plan, {"--measure", "1s", "--hdr-out", "a/b.hgrm"});
  EXPECT_TRUE(has(read_file(out() / "svc-open-200-r1/b.hgrm"), "Percentile")) << measured.err;
  // Only a valid point has a next command, and this machine may be busy.
  auto table = analysis::read_sweep_csv(read_file(out() / "sweep.csv"));
  ASSERT_TRUE(table.ok() && table->rows.size() == 1);
  analysis::SweepRow& row = table->rows.front();
  row.rig = RigStatus::kValid;
  row.rig_reasons = {};
  std::ofstream(out() / "sweep.csv") << analysis::sweep_csv_header() << sweep_csv_line(row);
  const Ended ended = sweep(plan, {"--measure", "1s"});
  EXPECT_TRUE(has(ended.out, "p99 up to 4 s")) << ended.out;
  Words next = words_after(ended.out, "\nnext ", "\n");
  ASSERT_GT(next.size(), 2U);
  next.erase(next.begin());
  Process search = start(next);
  EXPECT_TRUE(eventually([&] { return has(search.out(), "warming up"); }, kLong)) << search.err();
  search.send_signal(SIGINT);
  EXPECT_EQ(search.wait(kLong).status, 130);
}

TEST_F(OwnDescription, TheSuggestedClusterCommandsWork) {
  describe();
  const Words start =
      words_after(run({"cluster", "status", "./mine.toml"}).err, "`raftperf ", "`") +
      Words{"--cluster-size", "1", "--limit", "2m"};
  const Ended started = run(start);
  ASSERT_EQ(started.status, 0) << started.err;
  run(words_after(started.out, "measure it with: raftperf ", "\n") +
      Words{"--rate", "100", "--warmup", "0", "--measure", "100ms", "--out", out()});
  EXPECT_GT(read_record().books.ok, 0U);
  const Ended stopped = run(words_after(run(start).err, "`raftperf ", "`"));
  EXPECT_EQ(stopped.status, 0) << stopped.err;
}

TEST_F(OwnDescription, AMisspelledProtocolIsNoMissingBuild) {
  std::ofstream(here() / "typo.toml") << "protocol = 'htp'\nhttp.path = '/'\n";
  const Ended ended = run({"run", "./typo.toml", "--nodes", "127.0.0.1:" + port()});
  EXPECT_EQ(ended.status, 2);
  EXPECT_TRUE(has(ended.err, "./typo.toml: protocol: ") && has(ended.err, "did you mean 'http'?"))
      << ended.err;
  EXPECT_FALSE(has(ended.err, "make build")) << ended.err;
}

TEST_F(OwnDescription, ASearchWarnsBeforeItOverloadsAnExternalCluster) {
  describe();
  auto stub = start_stub({"--protocol", "http", "--error-every", "1"});
  const Ended ended = run({"search", "./mine.toml", "--nodes", to_string(stub.endpoint()),
                           "--threads", "1", "--overwrite-keys", "on"});
  EXPECT_TRUE(ended.err.starts_with("raftperf: warning: a capacity search overloads the cluster"))
      << ended.err;
}

}  // namespace
}  // namespace raftperf::e2e
