// SPDX-License-Identifier: Apache-2.0
//
// What is read from, or written for, other programs: ping, the shell, the dynamic linker.

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "cluster/push.h"
#include "host/fleet.h"
#include "host/process.h"
#include "host/shell_text.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

TEST(ShellWords, SurviveAShell) {
  const std::vector<std::string> words{"plain", "two words", "it's", "", "$HOME `x` \"y\" \\"};
  const auto read = split_words(command_line(words));
  ASSERT_TRUE(read.ok()) << read.error();
  EXPECT_EQ(*read, words);
}

TEST(ShellWords, RunNothing) {
  EXPECT_EQ(split_words("$(touch /tmp/x)").code(), ErrorCode::kInvalid);
}

TEST(Program, ThatIsMissingIsNamedWithItsPackage) {
  const std::string path = std::getenv("PATH");
  ASSERT_EQ(::setenv("PATH", "/nonexistent", 1), 0);
  const auto ssh = find_program("ssh");
  const auto other = run_command({"raftperf-nothing"}, {});
  ::setenv("PATH", path.c_str(), 1);
  EXPECT_EQ(ssh.error(), "ssh is missing: apt-get install openssh-client");
  EXPECT_EQ(other.error(), "raftperf-nothing is missing");
  EXPECT_TRUE(find_program("ls").ok());
}

TEST(Versions, AreComparedByNumber) {
  EXPECT_TRUE(is_older("2.9", "2.36"));
  EXPECT_TRUE(is_older("", "2.2.5"));
  EXPECT_FALSE(is_older("2.36", "2.36"));
  EXPECT_EQ(highest_version(std::string("\0GLIBC_2.9\0GLIBC_2.36\0GLIBC_PRIVATE", 36), "GLIBC_"),
            "2.36");
}

/// What the questions give on this machine, with a folder in place of /data and other mounts.
/// The file "scheduled" beside that folder stands for logind's.
Facts facts_with(const fs::path& data, const std::string& mounts) {
  const fs::path list = data.parent_path() / "mounts";
  std::ofstream(list) << "/dev/nvme0n1p1 / ext4 rw 0 0\n" << mounts;
  std::string text = questions({.name = "", .address = "", .inside = "localhost"});
  for (const auto& [from, to] :
       {std::pair<std::string, fs::path>{"/data", data},
        {"/proc/mounts", list},
        {"/run/systemd/shutdown/scheduled", data.parent_path() / "scheduled"}}) {
    for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos;
         at += to.string().size()) {
      text.replace(at, from.size(), to);
    }
  }
  const auto answers = output_of({"sh", "-c", text}, {});
  EXPECT_TRUE(answers.ok()) << answers.error();
  return read_facts(answers ? *answers : "");
}

TEST(Facts, TellAFolderFromADisk) {
  std::string name = fs::temp_directory_path() / "raftperf-facts-XXXXXX";
  const fs::path folder = ::mkdtemp(name.data());
  const fs::path data = folder / "disk";
  const Facts without = facts_with(data, "");
  EXPECT_FALSE(without.home.empty());
  EXPECT_TRUE(without.inside == "127.0.0.1" || without.inside == "::1") << without.inside;
  EXPECT_FALSE(without.has_data_disk);
  EXPECT_EQ(without.free_bytes.size(), 3U);
  EXPECT_FALSE(disk_problem(without));
  fs::create_directory(data);
  const Facts with_folder = facts_with(data, "");
  EXPECT_FALSE(with_folder.has_data_disk);
  EXPECT_TRUE(disk_problem(with_folder));
  const Facts with_disk = facts_with(data, "/dev/nvme1n1 " + data.string() + " ext4 rw 0 0\n");
  EXPECT_TRUE(with_disk.has_data_disk);
  EXPECT_FALSE(disk_problem(with_disk));
  fs::remove_all(folder);
}

TEST(Facts, CountOnlyAPowerOffAsAShutdownTimer) {
  std::string name = fs::temp_directory_path() / "raftperf-facts-XXXXXX";
  const fs::path folder = ::mkdtemp(name.data());
  EXPECT_FALSE(facts_with(folder / "disk", "").has_shutdown_timer);
  for (const std::string mode : {"poweroff", "reboot", "halt", "dry-poweroff"}) {
    std::ofstream(folder / "scheduled") << "USEC=1\nWARN_WALL=1\nMODE=" << mode << "\n";
    EXPECT_EQ(facts_with(folder / "disk", "").has_shutdown_timer, mode == "poweroff") << mode;
  }
  fs::remove_all(folder);
}

TEST(Facts, HaveTheFreeMemoryAndSpace) {
  EXPECT_EQ(read_facts("free_kib_memory=3\nfree_kib_shm=\nfree_kib_disk=0\n").free_bytes,
            (std::map<std::string, std::uint64_t>{{"memory", 3072}, {"disk", 0}}));
}

TEST(Check, NamesWhatIsNotAsDescribed) {
  Inventory inventory;
  inventory.nodes = {
      {.name = "node0", .address = "a", .inside = "a", .instance = "i-1", .zone = "a"}};
  inventory.client = {.name = "client", .address = "c", .inside = "c", .instance = "", .zone = ""};
  Facts good;
  good.instance = "i-1";
  good.zone = "a";
  good.clock_source = "tsc";
  good.home_free_mib = 100'000;
  EXPECT_TRUE(compare(inventory, {good, good}).empty());
  Facts other = good;
  other.instance = "i-2";
  other.clock_source = "xen";
  const auto differences = compare(inventory, {other, good});
  ASSERT_EQ(differences.size(), 2U);
  EXPECT_EQ(first_error(differences), "node0: instance is i-2, not i-1");
  EXPECT_EQ(differences[1].weight, Difference::Weight::kNote);
  Facts unreachable = good;
  unreachable.inside = "127.0.1.1";
  EXPECT_EQ(first_error(compare(inventory, {unreachable, good})),
            "node0: name a is 127.0.1.1 (by its /etc/hosts), not its address");
  // Nobody connects to the client.
  EXPECT_TRUE(compare(inventory, {good, unreachable}).empty());
}

TEST(Check, NotesADeployedMachineWithoutItsShutdownTimer) {
  Inventory deployed;
  deployed.topology = "multi_az";
  deployed.is_managed = true;
  deployed.client = {.name = "client", .address = "c", .inside = "c", .instance = "i", .zone = ""};
  Facts facts;
  facts.instance = "i";
  facts.clock_source = "tsc";
  facts.home_free_mib = 100'000;
  const auto differences = compare(deployed, {facts});
  ASSERT_EQ(differences.size(), 1U);
  EXPECT_EQ(differences[0].what, "shutdown timer");
  EXPECT_FALSE(first_error(differences)) << "a user may have cancelled it for a long sweep";
  Inventory local = deployed;
  local.topology = "local";
  EXPECT_TRUE(compare(local, {facts}).empty());
  Inventory own = deployed;
  own.is_managed = false;
  EXPECT_TRUE(compare(own, {facts}).empty());
  facts.has_shutdown_timer = true;
  EXPECT_TRUE(compare(deployed, {facts}).empty());
  facts.has_shutdown_timer = false;
  facts.problem = "does not answer";
  EXPECT_FALSE(lacks_shutdown_timer(deployed, deployed.client, facts));
}

}  // namespace
}  // namespace raftperf::cluster
