// SPDX-License-Identifier: Apache-2.0
#include "cluster/provision.h"

#include <fstream>

#include "host/packages.h"
#include "tests/fleet/fixture.h"

namespace raftperf::e2e {
namespace {

using ::testing::IsSubstring;

TEST(FleetVersions, AreFoundInAProgramsOutput) {
  using cluster::version_in;
  EXPECT_EQ(version_in("etcd Version: 3.3.25 Git SHA: none Go Version: go1.18.1"), "3.3.25");
  EXPECT_EQ(version_in("Picked up JAVA_TOOL_OPTIONS: -Xmx32g openjdk version \"21\" 2023"), "21");
  EXPECT_EQ(version_in("SLF4J: no logger 3.4.13-6--1, built on Sun"), "3.4.13");
  EXPECT_EQ(version_in("Consul v1.16.2"), "1.16.2");
  EXPECT_EQ(version_in("no version"), "");
}

class FleetPackages : public ToolTest {
 protected:
  /// `update` is the script of `apt-get update`.
  void mock_apt(const std::string& update) {
    const std::map<std::string, std::string> mocks{
        {"id", "echo 0"},
        {"sleep", ":"},
        {"apt-config", ":"},
        {"dpkg-query", "case $* in *present*) echo install ok installed ;; esac"},
        {"apt-get", "case $* in *update) " + update +
                        " ;; *absent*) echo 'E: Unable to locate package' >&2; exit 100 ;; "
                        "*--simulate*rival) echo 'Remv present [1.0]' ;; esac"}};
    for (const auto& [name, script] : mocks) {
      std::ofstream(here() / name) << "#!/bin/sh\n" << script << "\n";
      std::filesystem::permissions(here() / name, std::filesystem::perms::owner_all);
    }
  }

  std::string install(const Words& packages) {
    const auto output = cluster::output_of(
        {"sh", "-c", "PATH=$0:$PATH; " + cluster::install_script(packages), here()});
    return output ? *output : output.error();
  }
};

TEST_F(FleetPackages, InstallationWaitsForTheLockAndPicksAnAvailableAlternative) {
  mock_apt(R"(if mkdir "$0.tried"; then echo 'E: Could not get lock'; exit 100; fi)");
  EXPECT_EQ(install({"a | present"}), "");
  EXPECT_FALSE(std::filesystem::exists(here() / "apt-get.tried"));
  EXPECT_EQ(install({"present", "a", "absent | b | c"}), "a b\n");
  EXPECT_PRED_FORMAT2(IsSubstring, "Unable to locate", install({"absent"}));
}

TEST_F(FleetPackages, AFailedUpdateMattersOnlyIfTheInstallationFails) {
  mock_apt("echo 'E: The repository backports has no Release file.'; exit 100");
  EXPECT_EQ(install({"a"}), "a\n");
  const std::string error = install({"absent"});
  EXPECT_PRED_FORMAT2(IsSubstring, "Unable to locate", error);
  EXPECT_PRED_FORMAT2(IsSubstring, "has no Release file", error);
}

TEST_F(FleetPackages, NoPackageIsRemoved) {
  mock_apt(":");
  EXPECT_PRED_FORMAT2(IsSubstring, "apt would remove present;", install({"rival"}));
}

using FleetProvision = FleetTest;

TEST_F(FleetProvision, VersionsDecideOnMachinesThatAreNotManaged) {
  up();
  std::ofstream(here() / "mine.toml")
      << "packages = ['raftperf-absent']\n"
      << read_file("systems/libraft/system.toml")
      << "[requires.runtime]\ncommand = 'cat runtime'\nminimum = '3.4'\nrecommended = '3.10'\n";
  EXPECT_EQ(expect(3, {"start", "mine.toml"}).err,
            "raftperf: node0: runtime is missing (required: 3.4 or newer); install it with: "
            "raftperf fleet provision mine.toml\n");
  on("node0", "echo 3.10.1 >runtime");
  on("node1", "echo 3.10 >runtime");
  on("node2", "echo 3.3.25 >runtime");
  expect(0, {"push", "mine.toml"});
  EXPECT_PRED_FORMAT2(IsSubstring, "3.3.25", expect(3, {"check", "mine.toml"}).out);
  EXPECT_PRED_FORMAT2(IsSubstring, "node2: runtime is 3.3.25 (required: 3.4",
                      expect(3, {"start", "mine.toml"}).err);
  on("node2", "echo 3.4.0 >runtime");
  EXPECT_PRED_FORMAT2(IsSubstring, "node2: runtime is 3.4.0 (recommended: 3.10",
                      expect(0, {"start", "mine.toml"}).err);
}

TEST_F(FleetProvision, SshIsRetriedOnlyWhileAManagedFleetIsNew) {
  up();
  const auto key = here() / ".fleet/local/login";
  std::filesystem::rename(key, here() / "key");
  std::ofstream(env(), std::ios::app) << "FLEET_MANAGED=1\n";
  const auto written = std::filesystem::last_write_time(env());
  std::filesystem::last_write_time(env(), written - 1h);
  EXPECT_TRUE(is_one_line(expect(3, {"check"}).err));

  std::filesystem::last_write_time(env(), written);
  Process check = start_fleet({"check"});
  ASSERT_TRUE(eventually([&] { return check.err().find("retrying") != std::string::npos; }, kLong));
  std::filesystem::rename(here() / "key", key);
  EXPECT_EQ(check.wait(kLong).status, 0);
}

TEST_F(FleetProvision, AnImageWithoutSshdIsRefused) {
  EXPECT_PRED_FORMAT2(IsSubstring, "has no /usr/sbin/sshd; create",
                      expect(3, {"local", "up", "--image", here()}).err);
}

TEST(FleetBoot, AFailedOrStalledCloudInitIsReported) {
  using cluster::read_facts;
  EXPECT_EQ(read_facts(R"(boot_result={"v1": {"errors": ["x"]}})").boot_problem, "reported errors");
  EXPECT_EQ(read_facts(R"(boot_result={"v1": {"errors": []}})").boot_problem, "");
  EXPECT_EQ(read_facts("boot=stalled").boot_problem, "has not finished");
}

}  // namespace
}  // namespace raftperf::e2e
