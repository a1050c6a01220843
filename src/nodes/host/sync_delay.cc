// SPDX-License-Identifier: Apache-2.0
#include "host/sync_delay.h"

#include <fcntl.h>
#include <linux/aio_abi.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/uio.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>
#include <cstddef>
#include <future>
#include <map>
#include <vector>

#include "base/collections.h"
#include "host/failed_syncs.h"
#include "host/poll_until.h"
#include "host/seccomp_notification.h"
#include "host/sync_queue.h"

namespace raftperf::cluster {
namespace {

using Clock = std::chrono::steady_clock;

// SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV, since Linux 5.19: signals do not restart a delayed call.
constexpr unsigned long kWaitKillable = 1UL << 5U;
// How often the thread checks whether the trap that holds a call was cleared.
constexpr std::chrono::milliseconds kTrapLook{10};

/// Responds to a call that nobody made. Before Linux 5.5 the flag is rejected first, with EINVAL.
bool can_continue_calls(int listener) {
  seccomp::Response response{.id = 0, .val = 0, .error = 0, .flags = seccomp::kContinue};
  return ::ioctl(listener, seccomp::kSend, &response) != 0 && errno == ENOENT;
}

// This number is the same on every architecture; glibc 2.28 lacks its name.
constexpr std::uint32_t kIoUringSetup = 425;

/// A system call, which is intercepted if one of `flags` is set in its `argument`, or always.
struct Intercepted {
  std::uint32_t number = 0;
  std::uint32_t argument = 0;
  std::uint32_t flags = 0;
};
constexpr std::array<Intercepted, 9> kIntercepted{{{SYS_fsync},
                                                   {SYS_fdatasync},
                                                   {SYS_syncfs},
                                                   {SYS_sync},
                                                   {SYS_io_submit},
                                                   {SYS_msync, 2, MS_SYNC},
                                                   {SYS_pwritev2, 5, RWF_DSYNC | RWF_SYNC},
                                                   {SYS_openat, 2, O_DSYNC},  // Part of O_SYNC.
                                                   {kIoUringSetup}}};

std::vector<sock_filter> filter_code() {
  constexpr sock_filter kAllow{BPF_RET, 0, 0, SECCOMP_RET_ALLOW};
  constexpr sock_filter kNotify{BPF_RET, 0, 0, seccomp::kNotifyUser};
  std::vector<sock_filter> code{{BPF_LD | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)}};
  for (const auto& [number, argument, flags] : kIntercepted) {
    const auto low_half =
        static_cast<std::uint32_t>(offsetof(seccomp_data, args) + sizeof(std::uint64_t) * argument);
    if (flags == 0) {
      code.insert(code.end(), {{BPF_JMP | BPF_JEQ, 0, 1, number}, kNotify});
    } else {
      code.insert(code.end(), {{BPF_JMP | BPF_JEQ, 0, 4, number},
                               {BPF_LD | BPF_ABS, 0, 0, low_half},
                               {BPF_JMP | BPF_JSET, 0, 1, flags},
                               kNotify,
                               kAllow});
    }
  }
  code.push_back(kAllow);
  return code;
}

/// Applies to the calling thread and its future children.
Result<FileDescriptor> install_filter() {
  std::vector<sock_filter> code = filter_code();
  const sock_fprog program{.len = static_cast<unsigned short>(code.size()), .filter = code.data()};
  (void)::prctl(PR_SET_NO_NEW_PRIVS, 1UL, 0UL, 0UL, 0UL);
  for (const unsigned long flag : {kWaitKillable, 0UL}) {
    const long listener =
        ::syscall(SYS_seccomp, SECCOMP_SET_MODE_FILTER, seccomp::kNewListener | flag, &program);
    if (listener >= 0) {
      FileDescriptor owned(static_cast<int>(listener));
      if (!can_continue_calls(owned.get())) {
        break;
      }
      return owned;
    }
    if (errno == EBUSY) {
      return Error::conflict(
                 "disk syncs cannot be delayed, because another program already intercepts system "
                 "calls here")
          .advise("on WSL 2, turn mirrored networking off");
    }
  }
  return system_error("delaying disk syncs needs seccomp user notification (Linux 5.5)");
}

template <typename T>
bool read_from(const seccomp::Notification& call, std::uint64_t address, T& value) {
  const iovec local{&value, sizeof value};
  const iovec remote{std::bit_cast<void*>(address), sizeof value};
  return ::process_vm_readv(static_cast<pid_t>(call.pid), &local, 1, &remote, 1, 0) > 0;
}

/// Whether an event loop submits the write. A caller without an eventfd waits for the result
/// itself, as libraft does when it probes the file system, and would take EAGAIN for a disk error.
bool must_not_block(const seccomp::Notification& call) {
  std::uint64_t first = 0;
  iocb request{};
  return call.data.nr == SYS_io_submit && read_from(call, call.data.args[2], first) &&
         read_from(call, first, request) && (request.aio_rw_flags & RWF_NOWAIT) != 0 &&
         (request.aio_flags & IOCB_FLAG_RESFD) != 0;
}

/// Whether an io_submit has only reads and polls.
bool submits_no_write(const seccomp::Notification& call) {
  constexpr std::uint64_t kLookedAtMax = 256;
  for (std::uint64_t i = 0; i < std::min<std::uint64_t>(call.data.args[1], kLookedAtMax); ++i) {
    std::uint64_t address = 0;
    iocb request{};
    if (!read_from(call, call.data.args[2] + i * sizeof address, address) ||
        !read_from(call, address, request) ||
        contains(std::array{IOCB_CMD_PWRITE, IOCB_CMD_PWRITEV, IOCB_CMD_FSYNC, IOCB_CMD_FDSYNC},
                 request.aio_lio_opcode)) {
      return false;
    }
  }
  return true;
}

/// Fails the call with `error`; with 0 the kernel executes it.
void respond(int listener, std::uint64_t id, int error) {
  seccomp::Response response{.id = id, .val = 0, .error = -error, .flags = 0};
  if (error == 0) {
    response.flags = seccomp::kContinue;
  }
  (void)::ioctl(listener, seccomp::kSend, &response);
}

}  // namespace

Result<void> SyncDelay::check() {
  return SyncDelay().launch([] { return Result<void>(); });
}

Result<void> SyncDelay::launch(const std::function<Result<void>()>& start) {
  stop();
  stopping_.reset(::eventfd(0, EFD_CLOEXEC));
  if (!stopping_.valid()) {
    return system_error("eventfd");
  }
  std::promise<Result<void>> promise;
  auto result = promise.get_future();
  thread_ = std::thread([this, &start, started = std::move(promise)]() mutable {
    const auto listener = install_filter();
    started.set_value(listener ? start() : listener.failure());
    if (listener) {
      serve(listener->get());
    }
  });
  return result.get();
}

void SyncDelay::stop() {
  if (thread_.joinable()) {
    (void)::eventfd_write(stopping_.get(), 1);
    thread_.join();
  }
}

struct SyncDelay::Calls {
  struct Held {
    std::uint64_t id = 0;
    Clock::time_point since;
    bool is_spared = false;
    int error = 0;
  };

  int listener = -1;
  std::multimap<Clock::time_point, Held> held{};
  std::vector<std::uint64_t> trapped{};
  FailedSyncs failed{};
  SyncQueue queue{};
};

void SyncDelay::receive(Calls& calls) {
  seccomp::Notification call{};
  if (::ioctl(calls.listener, seccomp::kReceive, &call) != 0) {
    return;
  }
  const bool hides_syncs = call.data.nr == SYS_openat || call.data.nr == kIoUringSetup;
  if (hides_syncs || (call.data.nr == SYS_io_submit && submits_no_write(call))) {
    may_hide_syncs_ = may_hide_syncs_ || hides_syncs;
    return respond(calls.listener, call.id, 0);
  }
  submits_writes_ = submits_writes_ || call.data.nr == SYS_io_submit;
  const std::chrono::nanoseconds delay(delay_ns_.load());
  if ((delay.count() > 0 || trap_.is_set()) && must_not_block(call)) {
    // As from a congested disk: the program retries off its event loop, and waits there.
    return respond(calls.listener, call.id, EAGAIN);
  }
  const bool names_file = call.data.nr == SYS_fsync || call.data.nr == SYS_fdatasync;
  const int descriptor = names_file ? static_cast<int>(call.data.args[0]) : -1;
  const auto thread = static_cast<pid_t>(call.pid);
  const auto now = Clock::now();
  const SyncTrap::Fate fate = trap_.meet();
  if (fate == SyncTrap::Fate::kHold) {
    return calls.trapped.push_back(call.id);
  }
  if (fate == SyncTrap::Fate::kFail) {
    calls.failed.note_failure(thread, descriptor);
    calls.held.emplace(now + FailedSyncs::delay(),
                       Calls::Held{.id = call.id, .since = now, .error = EIO});
    return;
  }
  retries_ += calls.failed.is_retry(thread, descriptor) ? 1U : 0U;
  if (delay.count() == 0) {
    return respond(calls.listener, call.id, 0);
  }
  ++delayed_;
  const auto start = calls.queue.admit(now, delay, concurrency_);
  if (calls.held.emplace(start + delay, Calls::Held{call.id, start, trap_.is_set()})
          ->second.is_spared) {
    trap_.begin_delay();
  }
}

void SyncDelay::serve(int listener) {
  Calls calls{.listener = listener};
  auto& held = calls.held;
  auto& trapped = calls.trapped;
  std::array<pollfd, 2> waiting{{{listener, POLLIN, 0}, {stopping_.get(), POLLIN, 0}}};
  while (waiting[1].revents == 0) {
    const auto release = trapped.empty() ? Clock::time_point::max() : Clock::now() + kTrapLook;
    (void)poll_until(waiting, held.empty() ? release : std::min(release, held.begin()->first));
    for (; !trapped.empty() && !trap_.is_set(); trapped.pop_back()) {
      respond(listener, trapped.back(), 0);
    }
    if ((waiting[0].revents & POLLIN) != 0) {
      receive(calls);
    }
    for (; !held.empty() && held.begin()->first <= Clock::now(); held.erase(held.begin())) {
      const Calls::Held& due = held.begin()->second;
      if (due.error == 0) {
        held_ns_ +=
            static_cast<std::uint64_t>(std::chrono::nanoseconds(Clock::now() - due.since).count());
      }
      respond(listener, due.id, due.error);
      if (due.is_spared) {
        trap_.end_delay();
      }
    }
  }
}

}  // namespace raftperf::cluster
