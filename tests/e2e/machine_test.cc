// SPDX-License-Identifier: Apache-2.0
//
// `raftperf machine`, on disks and machines whose faults the test brings about.
#include <csignal>
#include <fstream>
#include <optional>

#include "host/process.h"
#include "host/sync_delay.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class MachineCheck : public ToolTest {
 protected:
  /// The tool, with every sync delayed.
  Process start_on_slow_disk(const Words& arguments, std::chrono::milliseconds delay) {
    std::optional<Process> tool;
    slow_disk_.add(delay);
    EXPECT_TRUE(slow_disk_.launch([&] {
      tool.emplace(start(arguments));
      return Result<void>();
    }));
    return *std::move(tool);
  }

  /// The tool, with a tmpfs of these mount options at `disk` that only it can see.
  Ended run_on_tmpfs(const std::string& options, const Words& more = {}) {
    const std::string mounted = "mount -t tmpfs -o " + options + R"( none disk && exec "$0" "$@")";
    return run(Words{"machine", "--dir", "disk"} + more,
               {.shell = "mkdir -p disk; exec unshare -Urm sh -c '" + mounted + R"(' "$0" "$@")"});
  }

  static void expect_refusal(const Ended& ended, const std::string& message) {
    EXPECT_EQ(ended.status, 2);
    EXPECT_EQ(ended.err, "raftperf: " + message + "\n");
    EXPECT_EQ(ended.out, "");
  }

  cluster::SyncDelay slow_disk_;
};

TEST_F(MachineCheck, ADiskWithSlowSyncsIsTooSlow) {
  if (!cluster::SyncDelay::check()) {
    GTEST_SKIP() << "needs seccomp user notification";
  }
  const Ended ended =
      start_on_slow_disk({"machine", "--dir", ".", "--measure", "300ms", "--json"}, 12ms)
          .wait(kLong);
  const auto disk = nlohmann::json::parse(ended.out);
  EXPECT_EQ(ended.status, disk["in_memory"] ? 1 : 5) << ended.out;
  EXPECT_GE(disk["p50_us"], 12'000);
  EXPECT_EQ(disk["syncs"], slow_disk_.delayed_calls());
  EXPECT_TRUE(entries_of(here()).empty());
}

TEST_F(MachineCheck, NoSignalLeavesTheFileBehind) {
  if (!cluster::SyncDelay::check()) {
    GTEST_SKIP() << "needs seccomp user notification";
  }
  for (const int signal : {SIGINT, SIGTERM, SIGKILL}) {
    Process tool = start_on_slow_disk({"machine", "--dir", ".", "--measure", "1h"}, 20ms);
    const std::uint64_t before = slow_disk_.delayed_calls();
    ASSERT_TRUE(eventually([&] { return slow_disk_.delayed_calls() > before + 1; }, kLong));
    ASSERT_EQ(entries_of(here()).size(), 1U);
    EXPECT_LE(std::filesystem::file_size(entries_of(here()).front()), 22U << 20U);
    tool.send_signal_to_group(signal);
    EXPECT_EQ(tool.wait(kLong).status, signal == SIGKILL ? 128 + SIGKILL : 130);
    ASSERT_TRUE(eventually([&] { return entries_of(here()).empty(); }, kLong)) << signal;
  }
}

TEST_F(MachineCheck, WhatIsNoDirectoryIsRefused) {
  const std::string fix = "; name an existing directory on the disk";
  expect_refusal(run({"machine", "--dir", "missing"}),
                 "--dir 'missing': No such file or directory" + fix);
  std::ofstream(here() / "file") << "kept";
  expect_refusal(run({"machine", "--dir", "file"}), "--dir 'file': Not a directory" + fix);
  expect_refusal(run({"machine", "--dir", ""}), "--dir '': No such file or directory" + fix);
  EXPECT_EQ(read_file(here() / "file"), "kept");
}

TEST_F(MachineCheck, SaysWhenADirectoryIsReadOnlyNearlyFullOrInMemory) {
  if (!cluster::output_of({"unshare", "-Urm", "true"})) {
    GTEST_SKIP() << "needs user namespaces";
  }
  expect_refusal(run_on_tmpfs("ro,size=200m"),
                 "--dir 'disk': cannot create a file: Read-only file system; name a directory that "
                 "you can write to");
  expect_refusal(run_on_tmpfs("size=127m"),
                 "--dir 'disk': only 127 MiB are free; free at least 128 MiB on that disk");
  const Ended ended = run_on_tmpfs("size=128m", {"--measure", "1h"});
  EXPECT_EQ(ended.status, 1);
  EXPECT_TRUE(ended.out.starts_with("No answer: this directory is in memory")) << ended.out;
  EXPECT_TRUE(has(ended.out, "10,029 of 2,300 bytes")) << ended.out;
}

}  // namespace
}  // namespace raftperf::e2e
