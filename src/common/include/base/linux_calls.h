// SPDX-License-Identifier: Apache-2.0
//
// System calls that glibc 2.28 and its kernel headers do not have. Whether the kernel has one is
// found out by calling it, so a program built on an old system uses them on a new one.
#pragma once

#include <sys/epoll.h>
#include <sys/types.h>

#include <ctime>
#include <span>
#include <string>

namespace raftperf {

/// Calls that were added since Linux 5.1 have the same number on x86-64 and arm64.
inline constexpr long kPidfdSendSignalCall = 424;
inline constexpr long kIoUringEnterCall = 426;
inline constexpr long kPidfdOpenCall = 434;
inline constexpr long kCloseRangeCall = 436;
inline constexpr long kPidfdGetfdCall = 438;
inline constexpr long kEpollPwait2Call = 441;

/// pidfd_open(2): a descriptor, or -1 and errno.
int open_pidfd(pid_t pid) noexcept;

/// pidfd_send_signal(2): 0, or -1 and errno.
int signal_pidfd(int pidfd, int signal, unsigned flags = 0) noexcept;

/// Explains the errno of `open_pidfd`.
std::string pidfd_problem(int code);

/// Marks all descriptors but the standard streams close-on-exec. Async-signal-safe.
void close_others_on_exec() noexcept;

/// epoll_wait(2) with a timeout in nanoseconds; null waits without limit.
int wait_for_epoll(int epoll, std::span<epoll_event> events, const timespec* timeout) noexcept;

}  // namespace raftperf
