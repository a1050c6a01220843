// SPDX-License-Identifier: Apache-2.0
#include "cluster/server_checksum.h"

#include <gtest/gtest.h>

#include <fstream>

#include "cluster/shared_libraries.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

class ServerChecksumTest : public ::testing::Test {
 protected:
  using Coverage = ServerChecksum::Coverage;

  ServerChecksumTest() {
    std::string pattern = fs::temp_directory_path() / "raftperf-checksum-XXXXXX";
    EXPECT_NE(::mkdtemp(pattern.data()), nullptr);
    folder_ = system_.folder = pattern;
    system_.command = {"{executable}"};
  }
  void TearDown() override {
    std::error_code ignored;
    fs::remove_all(folder_, ignored);
  }

  void append(const fs::path& name, const std::string& text) const {
    fs::create_directories((folder_ / name).parent_path());
    std::ofstream(folder_ / name, std::ios::app | std::ios::binary) << text;
    fs::permissions(folder_ / name, fs::perms::owner_all);
  }

  [[nodiscard]] ServerChecksum now(bool is_on_fleet = false) const {
    return server_checksum(system_, {}, folder_ / "build", is_on_fleet);
  }

  [[nodiscard]] bool notices_change_of(const fs::path& name) const {
    const std::string before = now().value;
    append(name, "\n");
    return now().value != before;
  }

  fs::path folder_;
  SystemDescriptor system_;
};

TEST_F(ServerChecksumTest, AWrapperIsCoveredOnlyWithFiles) {
  append("start", "#!/bin/sh\n");
  append("lib/store.py", "pass");
  system_.executable = "./start";
  EXPECT_EQ(now().coverage, Coverage::kUndeclared);
  EXPECT_TRUE(notices_change_of("start"));
  for (const std::string& entry : {std::string("{system}/lib"), (folder_ / "lib").string()}) {
    system_.files = {entry};
    EXPECT_EQ(now().coverage, Coverage::kComplete);
    EXPECT_TRUE(notices_change_of("lib/store.py"));
  }
  EXPECT_EQ(now(true).coverage, Coverage::kOutOfReach);
  system_.files = {"/no/such/server"};
  EXPECT_EQ(now().coverage, Coverage::kOutOfReach);
}

TEST_F(ServerChecksumTest, TheFilesOfADefinitionDoNotCoverAnotherScript) {
  append("start", "#!/bin/sh\n");
  append("other/shim", "#!/bin/sh\n");
  system_.files = {"{system}/start"};
  system_.command = {"{system}/start", "{executable}"};
  system_.executable = folder_ / "other/shim";
  EXPECT_EQ(now().coverage, Coverage::kUndeclared);
  system_.command = {"{executable}"};
  system_.has_own_build = true;
  system_.choice.executable = system_.executable;
  EXPECT_EQ(now().coverage, Coverage::kUndeclared);
  append("other/start", "its own copy");
  EXPECT_TRUE(notices_change_of("other/start"));
}

TEST_F(ServerChecksumTest, AnInterpreterWithFlagsHasItsScriptAndNeedsFiles) {
  append("store.py", "pass");
  system_.executable = "/bin/sh";
  system_.command = {"{executable}", "-u", "{system}/store.py"};
  EXPECT_TRUE(notices_change_of("store.py"));
  EXPECT_EQ(now().coverage, Coverage::kUndeclared) << "the script may import others";
  system_.files = {"{system}/store.py"};
  EXPECT_EQ(now().coverage, Coverage::kComplete);
}

TEST_F(ServerChecksumTest, HasEveryJarOfAClassPath) {
  const std::string empty_jar = "PK\5\6" + std::string(18, '\0');
  system_.executable = "/bin/sh";
  system_.command = {"{executable}", "-cp", "{system}/a.jar:{system}/b c.jar", "Main"};
  system_.environment["CLASSPATH"] = "{system}/{node}.jar";
  for (const char* jar : {"a.jar", "b c.jar", "2.jar"}) {
    append(jar, empty_jar);
  }
  for (const char* jar : {"a.jar", "b c.jar", "2.jar"}) {
    const std::string before = now().value;
    append(jar, empty_jar);
    EXPECT_NE(now().value, before) << jar;
  }
}

TEST_F(ServerChecksumTest, ALauncherThatContainsItsJarIsComplete) {
  append("build/server", "#!/bin/sh\nPK\5\6" + std::string(18, '\0'));
  system_.executable = "{build}/server";
  EXPECT_EQ(now().coverage, Coverage::kComplete);
}

TEST_F(ServerChecksumTest, HasTheSharedLibraries) {
  fs::copy_file("/bin/sh", folder_ / "server");
  const auto libraries = shared_libraries(folder_ / "server").value();
  ASSERT_FALSE(libraries.empty());
  const fs::path name = libraries.front().filename();
  fs::copy_file(libraries.front(), folder_ / name);
  system_.executable = "./server";
  system_.environment["LD_LIBRARY_PATH"] = "{system}";
  EXPECT_EQ(now().coverage, Coverage::kComplete);
  EXPECT_TRUE(notices_change_of(name));
}

TEST_F(ServerChecksumTest, AFileThatTheServerWritesDoesNotSplitACommandsRuns) {
  fs::copy_file("/bin/sh", folder_ / "server");
  system_.executable = "./server";
  system_.server_flags = {"--log={system}/log"};
  const std::string without_file = now().value;
  EXPECT_FALSE(notices_change_of("log"));
  system_.server_flags = {"--config={system}/log"};
  EXPECT_NE(now().value, without_file);
  EXPECT_FALSE(notices_change_of("log"));
}

TEST_F(ServerChecksumTest, EveryShippedSystemIsComplete) {
  const auto catalogue = SystemCatalogue::scan(".").value();
  for (const SystemDescriptor& shipped : catalogue.systems) {
    system_ = shipped;
    for (const std::string& entry : shipped.files) {
      if (entry.starts_with("{build}/")) {
        append("build" + entry.substr(entry.find('/')), "x");
      }
    }
    const Availability found = find_executable(system_, folder_ / "build");
    if (!fs::exists(found.executable)) {
      append("build/.keep", "");
      fs::copy_file("/bin/sh", found.executable);
    }
    EXPECT_EQ(now().coverage, Coverage::kComplete) << shipped.name;
  }
}

}  // namespace
}  // namespace raftperf::cluster
