// SPDX-License-Identifier: Apache-2.0
#include "host/sync_delay.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <linux/aio_abi.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <cerrno>
#include <future>

namespace raftperf::cluster {
namespace {

/// The error of a non-blocking write. It has no AIO context, so the kernel's answer is EINVAL.
int error_of_write(std::uint32_t flags) {
  iocb request{};
  request.aio_lio_opcode = IOCB_CMD_PWRITE;
  request.aio_rw_flags = RWF_NOWAIT;
  request.aio_flags = flags;
  iocb* first = &request;
  return ::syscall(SYS_io_submit, 0L, 1L, &first) < 0 ? errno : 0;
}

TEST(SyncDelay, CountsOnlyCallsThatSyncAndNoticesThoseThatHideSyncs) {
  if (const auto possible = SyncDelay::check(); !possible) {
    GTEST_SKIP() << possible.error();
  }
  SyncDelay disk;
  disk.add(std::chrono::milliseconds(1));
  const auto syncs_of = [&disk](const std::function<void()>& calls) {
    const std::uint64_t before = disk.delayed_calls();
    std::future<void> done;
    EXPECT_TRUE(disk.launch([&] {
                      done = std::async(std::launch::async, calls);
                      return Result<void>();
                    })
                    .ok());
    done.get();
    return disk.delayed_calls() - before;
  };
  EXPECT_EQ(syncs_of([] {
              iocb read{};
              iocb* first = &read;
              (void)::syscall(SYS_io_submit, 0L, 1L, &first);
              (void)::msync(nullptr, 0, MS_ASYNC);
              (void)!::pwritev2(-1, nullptr, 0, 0, 0);
              const FileDescriptor plain(::open("/dev/null", O_WRONLY | O_CLOEXEC));
            }),
            0U);
  EXPECT_EQ(syncs_of([] {
              (void)::msync(nullptr, 0, MS_SYNC);
              (void)!::pwritev2(-1, nullptr, 0, 0, RWF_DSYNC);
              (void)::syncfs(-1);
            }),
            3U);
  EXPECT_FALSE(disk.has_unseen_syncs());
  syncs_of([] { const FileDescriptor log(::open("/dev/null", O_WRONLY | O_SYNC | O_CLOEXEC)); });
  EXPECT_TRUE(disk.has_unseen_syncs());
}

TEST(SyncDelay, RefusesOnlyTheWriteOfAnEventLoop) {
  if (const auto possible = SyncDelay::check(); !possible) {
    GTEST_SKIP() << possible.error();
  }
  SyncDelay disk;
  disk.add(std::chrono::milliseconds(1));
  std::future<int> of_loop;
  std::future<int> of_probe;
  const auto launched = disk.launch([&] {
    of_loop = std::async(std::launch::async, error_of_write, IOCB_FLAG_RESFD);
    of_probe = std::async(std::launch::async, error_of_write, 0);
    return Result<void>();
  });
  ASSERT_TRUE(launched.ok()) << launched.error();
  EXPECT_EQ(of_loop.get(), EAGAIN);
  EXPECT_EQ(of_probe.get(), EINVAL);
  EXPECT_EQ(disk.delayed_calls(), 1U);
}

TEST(SyncTrap, ASingleFailureCountsWhileLaterSyncsAreDelayed) {
  SyncTrap trap;
  ASSERT_TRUE(trap.set(SyncTrap::Fate::kFailOnce, 0));
  EXPECT_EQ(trap.meet(), SyncTrap::Fate::kFail);
  EXPECT_EQ(trap.meet(), SyncTrap::Fate::kPass);
  trap.begin_delay();
  EXPECT_EQ(trap.met(), 1U);
}

}  // namespace
}  // namespace raftperf::cluster
