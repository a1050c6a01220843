// SPDX-License-Identifier: Apache-2.0
#include "host/system_calls.h"

#include <sys/syscall.h>

#include <algorithm>
#include <utility>

#include "base/linux_calls.h"

namespace raftperf::cluster {
namespace {

// clang-format off
constexpr std::pair<long, std::string_view> kCallNames[] = {
    {SYS_fsync, "fsync"}, {SYS_fdatasync, "fdatasync"}, {SYS_msync, "msync"},
    {SYS_sync_file_range, "sync_file_range"}, {SYS_syncfs, "syncfs"}, {SYS_io_submit, "io_submit"},
    {SYS_io_setup, "io_setup"}, {SYS_io_destroy, "io_destroy"}, {SYS_read, "read"},
    {SYS_readv, "readv"}, {SYS_pread64, "pread64"}, {SYS_preadv, "preadv"}, {SYS_write, "write"},
    {SYS_writev, "writev"}, {SYS_pwrite64, "pwrite64"}, {SYS_pwritev, "pwritev"},
    {SYS_sendto, "sendto"}, {SYS_sendmsg, "sendmsg"}, {SYS_sendfile, "sendfile"},
    {SYS_connect, "connect"}, {SYS_openat, "openat"}, {SYS_close, "close"},
    {SYS_fallocate, "fallocate"}, {SYS_ftruncate, "ftruncate"}, {SYS_unlinkat, "unlinkat"},
    {SYS_flock, "flock"}, {SYS_fcntl, "fcntl"}, {SYS_mmap, "mmap"}, {SYS_munmap, "munmap"},
    {SYS_mremap, "mremap"}, {SYS_mprotect, "mprotect"}, {SYS_madvise, "madvise"}, {SYS_brk, "brk"},
    {SYS_clone, "clone"}, {SYS_nanosleep, "nanosleep"}, {SYS_clock_nanosleep, "clock_nanosleep"},
#ifdef SYS_rename  // Newer architectures have only the calls that take a directory.
    {SYS_rename, "rename"}, {SYS_unlink, "unlink"}, {SYS_open, "open"},
#endif
#ifdef SYS_renameat
    {SYS_renameat, "renameat"},
#endif
};

constexpr long kIdleCalls[] = {
    SYS_futex, SYS_epoll_pwait, SYS_ppoll, SYS_pselect6, SYS_io_getevents, kIoUringEnterCall,
    SYS_accept, SYS_accept4, SYS_read, SYS_readv, SYS_recvfrom, SYS_recvmsg, SYS_recvmmsg,
    SYS_wait4, SYS_waitid, SYS_rt_sigtimedwait, SYS_rt_sigsuspend, SYS_restart_syscall,
#ifdef SYS_epoll_wait
    SYS_epoll_wait, SYS_poll, SYS_select, SYS_pause,
#endif
    kEpollPwait2Call,
};
// clang-format on

}  // namespace

std::string system_call_name(long number) {
  for (const auto& [known, name] : kCallNames) {
    if (known == number) {
      return std::string(name);
    }
  }
  return "system call " + std::to_string(number);
}

bool waits_for_work(long number) {
  return std::ranges::find(kIdleCalls, number) != std::end(kIdleCalls);
}

bool is_disk_sync(std::string_view name) {
  return name.find("sync") != std::string_view::npos || name == "io_submit";
}

}  // namespace raftperf::cluster
