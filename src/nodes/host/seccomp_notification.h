// SPDX-License-Identifier: Apache-2.0
//
// The kernel's interface of seccomp_unotify(2), which the headers of Linux 4.18 do not have.
#pragma once

#include <linux/seccomp.h>
#include <sys/ioctl.h>

#include <cstdint>

namespace raftperf::cluster::seccomp {

struct Notification {
  std::uint64_t id;
  std::uint32_t pid;
  std::uint32_t flags;
  seccomp_data data;
};

struct Response {
  std::uint64_t id;
  std::int64_t val;
  std::int32_t error;
  std::uint32_t flags;
};

inline constexpr std::uint32_t kNotifyUser = 0x7fc00000U;  ///< A filter's result.
inline constexpr unsigned long kNewListener = 1UL << 3U;   ///< A filter's flag.
inline constexpr std::uint32_t kContinue = 1;              ///< A response's flag, since Linux 5.5.
inline constexpr unsigned long kReceive = _IOWR('!', 0, Notification);
inline constexpr unsigned long kSend = _IOWR('!', 1, Response);

}  // namespace raftperf::cluster::seccomp
