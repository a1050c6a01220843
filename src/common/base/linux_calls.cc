// SPDX-License-Identifier: Apache-2.0
#include "base/linux_calls.h"

#include <dirent.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <string_view>

namespace raftperf {
namespace {

constexpr unsigned kCloseRangeOnExec = 1U << 2U;  // Since Linux 5.11.

/// Container runtimes answer EPERM to calls that they do not know.
bool is_missing_call(int code) { return code == ENOSYS || code == EPERM; }

void close_listed_on_exec(int directory) {
  alignas(dirent64) std::array<char, 2048> entries;
  long size = 0;
  while ((size = ::syscall(SYS_getdents64, directory, entries.data(), entries.size())) > 0) {
    for (long at = 0; at < size;) {
      const auto* entry = reinterpret_cast<const dirent64*>(entries.data() + at);
      const std::string_view name = entry->d_name;
      int fd = -1;
      std::from_chars(name.data(), name.data() + name.size(), fd);
      if (fd > STDERR_FILENO) {
        (void)::fcntl(fd, F_SETFD, FD_CLOEXEC);
      }
      at += entry->d_reclen;
    }
  }
}

}  // namespace

int open_pidfd(pid_t pid) noexcept { return static_cast<int>(::syscall(kPidfdOpenCall, pid, 0U)); }

int signal_pidfd(int pidfd, int signal, unsigned flags) noexcept {
  return static_cast<int>(::syscall(kPidfdSendSignalCall, pidfd, signal, nullptr, flags));
}

std::string pidfd_problem(int code) {
  if (is_missing_call(code)) {
    return "pidfd_open is unavailable; starting programs needs Linux 5.4, and a container that "
           "allows this call";
  }
  return code == ESRCH ? "no such process" : std::strerror(code);
}

void close_others_on_exec() noexcept {
  if (::syscall(kCloseRangeCall, STDERR_FILENO + 1, ~0U, kCloseRangeOnExec) == 0) {
    return;
  }
  // The limit of descriptors may be a billion, so only the open ones are visited.
  const int directory = ::open("/proc/self/fd", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (directory >= 0) {
    close_listed_on_exec(directory);
    ::close(directory);
  }
}

int wait_for_epoll(int epoll, std::span<epoll_event> events, const timespec* timeout) noexcept {
  const int room = static_cast<int>(events.size());
  const long count = ::syscall(kEpollPwait2Call, epoll, events.data(), room, timeout, nullptr, 0UL);
  if (count >= 0 || !is_missing_call(errno)) {
    return static_cast<int>(count);
  }
  // Before Linux 5.11. epoll_wait alone would round the timeout to milliseconds.
  pollfd waiting{.fd = epoll, .events = POLLIN, .revents = 0};
  const int ready = ::ppoll(&waiting, 1, timeout, nullptr);
  return ready > 0 ? ::epoll_wait(epoll, events.data(), room, 0) : ready;
}

}  // namespace raftperf
