// SPDX-License-Identifier: Apache-2.0
//
// An older kernel is imitated by a seccomp filter that fails one system call.
#include <gtest/gtest.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstddef>
#include <thread>

#include "base/linux_calls.h"
#include "host/process.h"
#include "host/sync_delay.h"

namespace raftperf::cluster {
namespace {

/// Runs `body` on a thread of its own, for which, and for whose children, `call` fails with `code`.
void with_failing_call(long call, int code, const std::function<void()>& body) {
  std::thread([&] {
    std::array<sock_filter, 4> filter{
        {{BPF_LD | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)},
         {BPF_JMP | BPF_JEQ, 0, 1, static_cast<std::uint32_t>(call)},
         {BPF_RET, 0, 0, SECCOMP_RET_ERRNO | static_cast<std::uint32_t>(code)},
         {BPF_RET, 0, 0, SECCOMP_RET_ALLOW}}};
    const sock_fprog program{.len = static_cast<unsigned short>(filter.size()),
                             .filter = filter.data()};
    ASSERT_EQ(::prctl(PR_SET_NO_NEW_PRIVS, 1UL, 0UL, 0UL, 0UL), 0);
    ASSERT_EQ(::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program), 0);
    body();
  }).join();
}

TEST(OldKernel, WithoutCloseRangeAProgramInheritsOnlyItsStreams) {
  std::vector<FileDescriptor> inheritable(200);  // More than one read of /proc/self/fd returns.
  for (FileDescriptor& each : inheritable) {
    each.reset(::eventfd(0, 0));
  }
  with_failing_call(kCloseRangeCall, ENOSYS, [] {
    const auto listed = output_of({"ls", "/proc/self/fd"});
    ASSERT_TRUE(listed.ok()) << listed.error();
    EXPECT_EQ(*listed, "0\n1\n2\n3\n");  // 3 is the directory itself.
  });
}

TEST(OldKernel, WithoutEpollPwait2WaitsLastTheirTimeAndSeeEvents) {
  for (const int code : {ENOSYS, EPERM}) {
    with_failing_call(kEpollPwait2Call, code, [] {
      const FileDescriptor epoll(::epoll_create1(EPOLL_CLOEXEC));
      const FileDescriptor source(::eventfd(0, EFD_CLOEXEC));
      std::array<epoll_event, 2> events{{{.events = EPOLLIN | EPOLLET, .data = {.u64 = 7}}}};
      ASSERT_EQ(::epoll_ctl(epoll.get(), EPOLL_CTL_ADD, source.get(), events.data()), 0);
      events = {};
      const timespec timeout{.tv_sec = 0, .tv_nsec = 900'000};
      const auto start = std::chrono::steady_clock::now();
      EXPECT_EQ(wait_for_epoll(epoll.get(), events, &timeout), 0);
      EXPECT_GE(std::chrono::steady_clock::now() - start, std::chrono::microseconds(900));
      ASSERT_EQ(::eventfd_write(source.get(), 1), 0);
      ASSERT_EQ(wait_for_epoll(epoll.get(), events, nullptr), 1);
      EXPECT_TRUE(events[0].data.u64 == 7);
    });
  }
}

TEST(OldKernel, WithoutPidfdsTheErrorNamesTheKernelThatIsNeeded) {
  with_failing_call(kPidfdOpenCall, ENOSYS, [] {
    const auto output = output_of({"true"});
    ASSERT_FALSE(output.ok());
    EXPECT_NE(output.error().find("needs Linux 5.4"), std::string::npos) << output.error();
  });
}

// Linux 5.0 to 5.4 notify, but reject the response that lets a call go on: every sync would hang.
TEST(OldKernel, SyncsAreNotInterceptedUnlessTheyCanContinue) {
  for (const auto& [call, code] : {std::pair{SYS_seccomp, ENOSYS}, {SYS_ioctl, EINVAL}}) {
    with_failing_call(call, code, [] {
      const auto checked = SyncDelay::check();
      ASSERT_FALSE(checked.ok());
      EXPECT_NE(checked.error().find("Linux 5.5"), std::string::npos) << checked.error();
    });
  }
}

}  // namespace
}  // namespace raftperf::cluster
