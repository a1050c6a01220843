// SPDX-License-Identifier: Apache-2.0
//
// `raftperf machine`, on disks and machines whose faults the test brings about.
#include <sched.h>
#include <unistd.h>

#include <csignal>
#include <fstream>
#include <optional>
#include <thread>

#include "host/process.h"
#include "host/sync_delay.h"
#include "tests/e2e/fixture.h"
#include "tests/e2e/quota_group.h"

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
      start_on_slow_disk({"machine", "--dir", ".", "--measure", "3s", "--json"}, 12ms).wait(kLong);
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

std::string on_one_core() {
  return "exec taskset -c " + std::to_string(::sched_getcpu()) + R"( "$0" "$@")";
}

/// The phase under CPU load.
nlohmann::json loaded_phase(const Ended& ended) {
  EXPECT_EQ(ended.status, 0) << ended.err;
  const auto phase = nlohmann::json::parse(ended.out).at("phases").at(1);
  EXPECT_EQ(phase["load"], "cpu");
  return phase;
}

TEST_F(MachineCheck, SurveysWithoutLeavingAFile) {
  const Ended ended = run({"machine", "--measure", "2s"}, {.shell = on_one_core()});
  EXPECT_EQ(ended.status, 0) << ended.err;
  for (const char* part : {"\ncores       1 allowed ", "\nquota  ", "\nidle  ", "\nCPU load  "}) {
    EXPECT_TRUE(has(ended.out, part)) << part << " not in:\n" << ended.out;
  }
  EXPECT_NE(has(ended.out, "\nboth  "), has(ended.out, "not measured in")) << ended.out;
  EXPECT_TRUE(entries_of(state()).empty());
  expect_refusal(run({"machine", "--dir", ".", "--p99", "1s"}),
                 "--p99 does not apply to --dir, whose limit is etcd's; leave it out");
}

TEST_F(MachineCheck, SeesAFreeze) {
  Process tool = start({"machine", "--measure", "4s", "--json"});
  while (tool.running()) {
    tool.send_signal(SIGSTOP);
    std::this_thread::sleep_for(200ms);
    tool.send_signal(SIGCONT);
    std::this_thread::sleep_for(100ms);
  }
  const Ended ended = tool.wait(kLong);
  // A busy machine can only lengthen the freezes, and add pauses of its own.
  EXPECT_GE(loaded_phase(ended)["added_p99_us"], 100'000) << ended.out;
}

TEST_F(MachineCheck, SeesACpuQuota) {
  const QuotaGroup group;
  if (!group.exists()) {
    GTEST_SKIP() << QuotaGroup::kNeeds;
  }
  group.limit_to(5ms);  // Less than it gets on a busy machine.
  const Ended ended = run({"machine", "--measure", "4s", "--json"},
                          {.shell = group.enter() + "; " + on_one_core()});
  EXPECT_GE(loaded_phase(ended)["added_p99_us"], 20'000) << ended.out;
  const auto survey = nlohmann::json::parse(ended.out);
  EXPECT_EQ(survey["quota_cores"], 0.05);
  EXPECT_LT(survey["obtained_cores"], 0.2);
  EXPECT_EQ(survey["findings"].size(), 1U) << ended.out;
}

}  // namespace
}  // namespace raftperf::e2e
