// SPDX-License-Identifier: Apache-2.0
#include "observe/stack_classes.h"

#include <gtest/gtest.h>

#include <sstream>

#include "observe/blocked_time.h"

namespace raftperf::observe {
namespace {

TEST(StackClasses, WaitsAreSetApartFromIdleThreads) {
  const record::FoldedStacks sorted =
      by_thread_state({{"loop;raft.append;time.Sleep;runtime.gopark", 3},
                       {"wal.fsyncLoop;runtime.selectgo;runtime.gopark", 5},
                       {"run;java.io.File.sync;fsync;ext4_sync_[k]", 7},
                       {"loop;parse", 2}},
                      false);
  EXPECT_EQ(sorted,
            (record::FoldedStacks{{"[waiting];loop;raft.append;time.Sleep", 3},
                                  {"[idle];wal.fsyncLoop;runtime.selectgo;runtime.gopark", 5},
                                  {"[waiting];run;java.io.File.sync;fsync", 7},
                                  {"[running];loop;parse", 2}}));
  EXPECT_EQ(by_thread_state({{"main;recv;schedule_[k]", 1}}, true),
            (record::FoldedStacks{{"[idle];main;recv", 1}}));
}

TEST(StackClasses, TheInnermostKnownFrameOwnsASample) {
  std::map<std::string, std::uint64_t> totals;
  for (const auto& [name, samples] : by_component(
           {{"main.loop;raft.step;memmove", 1},
            {"main.loop;raft.step;raft.wal.save;crc32", 2},
            {"main.loop;raft.wal.save;write;vfs_write_[k]", 4},
            {"main.loop;raft.step;runtime.mallocgc;memclr", 8},
            {"main.loop", 16},
            {"[libc.so.6]", 32}},
           {{"library", "^raft[.]"}, {"log", "^raft[.]wal[.]"}, {"adapter", "^main[.]"}})) {
    totals[name] = samples;
  }
  EXPECT_EQ(totals, (std::map<std::string, std::uint64_t>{{"library", 1},
                                                          {"log", 2},
                                                          {"kernel", 4},
                                                          {"runtime", 8},
                                                          {"adapter", 16},
                                                          {"other", 32}}));
  EXPECT_TRUE(by_component({{"main", 1}}, {}).empty());
}

// Thread 7 is blocked for 4 s in all. Its samples stand for 1 s in `nap` and 3 times 1 s in `poll`.
TEST(BlockedTime, IsDividedAsTheSampledSwitchesAreAndOmitsPreemption) {
  std::istringstream script(
      "  7  10.000000:  1 \n\t 4a nap (/bin/a)\n\t 4b main (/bin/a)\n\n"
      "  7  10.000000: PERF_RECORD_SWITCH OUT\n  7  11.000000: PERF_RECORD_SWITCH IN\n"
      "  7  11.000000: PERF_RECORD_SWITCH OUT\n  7  13.000000: PERF_RECORD_SWITCH IN\n"
      "  7  13.000000:  3 \n\t 4c poll (/bin/a)\n\t 4b main (/bin/a)\n\n"
      "  7  13.000000: PERF_RECORD_SWITCH OUT\n  7  14.000000: PERF_RECORD_SWITCH IN\n"
      "  7  14.000000:  1 \n\t 4d spin (/bin/a)\n\n"
      "  7  14.000000: PERF_RECORD_SWITCH OUT preempt\n  7  20.000000: PERF_RECORD_SWITCH IN\n");
  EXPECT_EQ(fold_blocked_time(script, {}),
            (record::FoldedStacks{{"main;nap", 1'000'000'000}, {"main;poll", 3'000'000'000}}));
  EXPECT_EQ(fold_blocked_time(script, std::chrono::seconds{20}).at("main;nap"), 2'000'000'000U);
}

}  // namespace
}  // namespace raftperf::observe
