// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "config/system_descriptor.h"
#include "tests/cluster/fixture.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

class Extension : public ClusterTest {
 protected:
  Result<SystemDescriptor> load(const std::string& name, const std::string& text) const {
    fs::create_directories((directory_ / name).parent_path());
    write_file(directory_ / name, text);
    return find_system(".", (directory_ / name).string());
  }

  [[nodiscard]] std::string error_of(const std::string& name, const std::string& text) const {
    const auto loaded = load(name, text);
    std::string error = loaded ? "" : loaded.error();
    const std::string folder = directory_.string() + "/";
    while (error.find(folder) != std::string::npos) {
      error.erase(error.find(folder), folder.size());
    }
    return error;
  }

  static std::vector<std::string> command_of(const SystemDescriptor& system) {
    const ClusterLayout layout = ClusterLayout::on_loopback(system, 1, std::nullopt).value();
    return start_command({.system = system,
                          .layout = layout,
                          .executable = find_executable(system, "/build").executable,
                          .build = "/build",
                          .durability = system.default_durability,
                          .knobs = resolve_knobs(system, {}).value()},
                         0, "/data")
        .value()
        .arguments;
  }
};

TEST_F(Extension, InheritsFastElectionsUnlessItChangesTheirKnobs) {
  EXPECT_EQ(load("a.toml", "extends = 'libraft'").value().elections.fast.at("heartbeat"), "10ms");
  const auto narrow = load("b.toml", "extends = 'libraft'\nknobs.election_timeout.min = '500ms'");
  EXPECT_TRUE(narrow.value().elections.fast.empty());
}

TEST_F(Extension, DoesNotVaryAKnobThatItChanges) {
  EXPECT_TRUE(load("a.toml", "extends = 'libraft'").value().variations.contains("no-pre-vote"));
  const auto own = load("b.toml", "extends = 'libraft'\nknobs.pre_vote.default = 'off'").value();
  EXPECT_FALSE(own.variations.contains("no-pre-vote"));
  EXPECT_TRUE(own.variations.contains("one-voter"));
}

TEST_F(Extension, NamesAMistakeInWhatItVariesOrKnows) {
  for (const auto& [line, problem] :
       std::map<std::string, std::string>{{"vary.a.set = { prevote = 'off' }", "pre_vote"},
                                          {"vary.a.unsafe_with = ['stop']", "varies nothing"},
                                          {"vary.a.nodes = 0", "vary.a.nodes"},
                                          {"defects.a.title = 'x'", "would match every failure"},
                                          {"defects.a.log = '('", "defects.a.log"}}) {
    const std::string error = error_of("a.toml", "extends = 'libraft'\n" + line);
    EXPECT_NE(error.find(problem), std::string::npos) << line << ": " << error;
  }
}

TEST_F(Extension, ItsOwnRequestsAreNotReplacedByAnInheritedProtocol) {
  const auto protocol_with = [this](const std::string& keys) {
    SystemDescriptor system = load("mine.toml", "extends = 'openraft'\n" + keys).value();
    use_started_protocol(system, "uniform");
    return system.protocol;
  };
  EXPECT_EQ(protocol_with("knobs.threads.default = 2"), "wire");
  EXPECT_EQ(protocol_with("profiles.uniform.http.path = '/mine'"), "http");
  EXPECT_EQ(protocol_with("start.command = ['{executable}']"), "http");
}

TEST_F(Extension, AProfileWithoutRequestsGoesWithItsStartedProtocol) {
  const auto has_store = [this](const std::string& keys) {
    return load("mine.toml", "extends = 'openraft'\n" + keys).value().profiles.contains("kv");
  };
  EXPECT_TRUE(has_store("knobs.threads.default = 2"));
  EXPECT_FALSE(has_store("start.command = ['{executable}']"));
  EXPECT_FALSE(has_store("protocol = 'http'"));
}

TEST_F(Extension, AnotherBuildSpeaksTheStartedProtocolToo) {
  SystemDescriptor system = load("mine.toml", "extends = 'braft'\nexecutable = './mine'").value();
  use_started_protocol(system, "uniform");
  EXPECT_EQ(system.protocol, "wire");
}

TEST_F(Extension, TheKeyOptionalIsRefusedWithItsUpgradeStep) {
  const auto knob = load("mine.toml", "extends = 'raft-rs'\nknobs.batch_append.optional = true");
  ASSERT_FALSE(knob.ok());
  EXPECT_TRUE(knob.error().ends_with(
      "mine.toml:2: knobs.batch_append.optional: is no longer supported; delete it, and delete the "
      "knob if your server lacks it"))
      << knob.error();
  const auto started =
      load("mine.toml", "extends = 'braft'\nprofiles.uniform.started.optional = true");
  ASSERT_FALSE(started.ok());
  EXPECT_TRUE(started.error().ends_with("delete the table if your server lacks that protocol"))
      << started.error();
}

TEST_F(Extension, EveryShippedSystemStartsAsBeforeUnderTheNewName) {
  const auto catalogue = SystemCatalogue::scan(".");
  ASSERT_TRUE(catalogue.ok() && !catalogue->systems.empty());
  for (const SystemDescriptor& base : catalogue->systems) {
    const auto mine = load("mine.toml", "extends = '" + base.name + "'");
    ASSERT_TRUE(mine.ok()) << mine.error();
    EXPECT_EQ(mine->name, "mine");
    EXPECT_EQ(mine->version, base.version);
    EXPECT_EQ(command_of(*mine), command_of(base));
    EXPECT_EQ(find_executable(*mine, "/build").built, find_executable(base, "/build").built);
  }
}

TEST_F(Extension, ReplacesValuesAndMergesTables) {
  const auto mine = load("mine.toml", R"(extends = "etcd"
executable = "bin/etcd"
server_flags = ["--config={system}/{node}.yaml"]
knobs.snapshot_count.default = 7
knobs.batch = { flag = "--backend-batch-limit", default = 5 }
)");
  ASSERT_TRUE(mine.ok()) << mine.error();
  EXPECT_EQ(mine->knobs.at("snapshot_count").default_value, "7");
  EXPECT_EQ(mine->knobs.at("snapshot_count").flag, "--snapshot-count");
  EXPECT_TRUE(mine->knobs.contains("batch") && mine->knobs.contains("quota"));
  const auto command = command_of(*mine);
  EXPECT_EQ(command[0], fs::absolute("systems/etcd/start"));
  EXPECT_EQ(command[1], directory_ / "bin/etcd");
  EXPECT_EQ(command.back(), "--config=" + (directory_ / "0.yaml").string());
  EXPECT_EQ(mine->version, "");
  EXPECT_EQ(find_executable(*mine, "/build").remedy,
            (directory_ / "bin/etcd").string() + " is not there");
}

TEST_F(Extension, EachFileOfAChainKeepsItsOwnDirectory) {
  ASSERT_TRUE(load("team/base.toml",
                   "extends = 'etcd'\nexecutable = './etcd'\n"
                   "server_flags = ['{system}/ca', '{{system}}']")
                  .ok());
  const auto mine = load("mine.toml", "extends = 'team/base.toml'");
  ASSERT_TRUE(mine.ok()) << mine.error();
  const auto command = command_of(*mine);
  EXPECT_EQ(command[0], fs::absolute("systems/etcd/start"));
  EXPECT_EQ(fs::path(command[1]).lexically_normal(), directory_ / "team/etcd");
  EXPECT_EQ(command[command.size() - 2], directory_ / "team/ca");
  EXPECT_EQ(command.back(), "{system}");
  EXPECT_TRUE(mine->has_own_build);
}

TEST_F(Extension, AMistakeIsNamedInTheFileThatHasIt) {
  const std::string unknown = error_of("a.toml", "\nextends = 'ectd'");
  EXPECT_TRUE(unknown.starts_with("a.toml:2: extends: 'ectd' is not known; allowed: ")) << unknown;
  EXPECT_TRUE(unknown.ends_with("did you mean 'etcd'?")) << unknown;
  EXPECT_EQ(error_of("a.toml", "extends = ['etcd']"),
            "a.toml:1: extends: must name one system or description; example: extends = \"etcd\"");
  EXPECT_EQ(error_of("a.toml", "extends = 'b.toml'"),
            "a.toml:1: extends: b.toml does not exist; the path starts at this file's directory");
  EXPECT_EQ(error_of("b.toml", "extends = './a.toml'"),
            "a.toml:1: extends: forms a cycle: b.toml -> a.toml -> b.toml; remove one `extends`");
  EXPECT_EQ(error_of("b.toml", "extends = 'b.toml'"),
            "b.toml:1: extends: forms a cycle: b.toml -> b.toml; remove one `extends`");
  EXPECT_NE(error_of("b.toml", "extends = 'etcd'\n\ntitel = 'x'"), "");
  EXPECT_TRUE(error_of("a.toml", "extends = 'b.toml'").starts_with("b.toml:3: titel: "));
  const std::string inherited = error_of("a.toml", "extends = 'etcd'\nknobs.quota.min = '9GiB'");
  EXPECT_TRUE(inherited.starts_with("a.toml: knobs.quota.default: ")) << inherited;
}

}  // namespace
}  // namespace raftperf::cluster
