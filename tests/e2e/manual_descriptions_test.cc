// SPDX-License-Identifier: Apache-2.0
//
// Runs every system definition and plan that the manual shows.
#include <fstream>
#include <regex>

#include "tests/e2e/server_test_base.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;

Words code_blocks(const fs::path& page, const std::string& language) {
  const std::string text = read_file(page);
  const std::string fence = "```" + language + "\n";
  Words blocks;
  for (std::size_t at = text.find(fence); at != std::string::npos; at = text.find(fence, at)) {
    at += fence.size();
    blocks.push_back(text.substr(at, text.find("```", at) - at));
  }
  return blocks;
}

Words toml_blocks(const fs::path& page) { return code_blocks(page, "toml"); }

class ManualDescriptions : public ServerTest {
 protected:
  /// `head` completes an excerpt.
  record::RunRecord expect_runs(const std::string& page, std::size_t block,
                                const Words& options = {}, const std::string& head = "") {
    std::ofstream(here() / "shown.toml") << head << toml_blocks(page).at(block);
    return expect_measured(Words{"./shown.toml", "--port-base", port()} + options);
  }
};

TEST_F(ManualDescriptions, EachHasATest) {
  std::map<std::string, std::size_t> found;
  for (const char* top : {"docs", "systems"}) {
    for (const auto& entry : fs::recursive_directory_iterator(top)) {
      if (entry.path().extension() == ".md" && !toml_blocks(entry).empty()) {
        found[entry.path()] = toml_blocks(entry).size();
      }
    }
  }
  // consul_test.cc runs that of ADDING_A_SYSTEM.md.
  EXPECT_EQ(found, (decltype(found){{"docs/ADDING_A_SYSTEM.md", 1},
                                    {"docs/DESCRIPTIONS.md", 1},
                                    {"docs/DIAGNOSIS.md", 1},
                                    {"docs/WORKLOADS.md", 1},
                                    {"systems/README.md", 1},
                                    {"systems/consul/README.md", 1}}));
}

TEST_F(ManualDescriptions, ExtendsEtcdWithAnotherExecutable) {
  if (!succeeds("mkdir bin; ln -s \"$(command -v etcd)\" bin/etcd")) {
    GTEST_SKIP() << "needs etcd";
  }
  expect_runs("systems/README.md", 0, {"--set", "batch_limit=1000", "--durability", "memory"});
}

TEST_F(ManualDescriptions, ExtendsConsul) {
  if (!use_test_servers("consul")) {
    GTEST_SKIP() << "needs consul in $RAFTPERF_TEST_SERVERS/bin";
  }
  expect_runs("systems/consul/README.md", 0, {"--durability", "memory"});
}

TEST_F(ManualDescriptions, StartsAServerThroughItsWrapper) {
  std::string wrapper = code_blocks("docs/ADDING_A_SYSTEM.md", "sh").back();
  const std::string server = "/opt/mine/server";
  wrapper.replace(wrapper.find(server), server.size(), (here() / "server").string());
  std::ofstream(here() / "start") << wrapper;
  // The stub stands in for the server: each reply names its role and counts as a success.
  std::ofstream(here() / "server") << "#!/bin/sh\n[ \"$1 $3\" = '--id --listen' ] || exit 1\n"
                                   << "role=Follower; [ $2 = 0 ] && role=Leader\n"
                                   << "exec " RAFTPERF_PROGRAM "-stub --protocol http --listen $4 "
                                   << R"(--reply "role=$role term=1 applied=1" >/dev/null)" << '\n';
  ASSERT_TRUE(succeeds("chmod +x start server"));
  std::ofstream(here() / "mine.toml")
      << std::regex_replace(std::regex_replace(read_file("examples/kv/kv.toml"),
                                               std::regex(R"("\./kv")"), R"("./start")"),
                            std::regex(R"("--token", )"), "");
  const record::RunRecord record = expect_measured({"./mine.toml", "--port-base", port()});
  EXPECT_EQ(record.durability, "fsync");
}

TEST_F(ManualDescriptions, HasAProfileAndLogPatterns) {
  for (const char* page : {"docs/DESCRIPTIONS.md", "docs/DIAGNOSIS.md"}) {
    expect_runs(page, 0, {"--profile", "uniform"}, "extends = 'static-http'\n");
  }
}

TEST_F(ManualDescriptions, PlansASweep) {
  std::ofstream(here() / "plan.toml") << toml_blocks("docs/WORKLOADS.md").at(0);
  const Ended ended = run({"sweep", "plan.toml", "--on", "fleet", "--dry-run"});
  EXPECT_EQ(ended.status, 0) << ended.err;
  EXPECT_TRUE(has(ended.out, "openraft")) << ended.out;
}

}  // namespace
}  // namespace raftperf::e2e
