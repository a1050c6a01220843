// SPDX-License-Identifier: Apache-2.0
//
// What the threads of a node are doing at one instant, from /proc. Needs no privilege in an
// ancestor of the node's processes, which their supervisor is.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/files.h"

namespace raftperf::cluster {

enum class ThreadActivity : std::uint8_t {
  kIdle,      ///< Waits for work: in epoll, a futex or a read from a socket, say.
  kSleeping,  ///< Blocked in any other system call that a signal can interrupt.
  kRunnable,  ///< Runs, or waits for a CPU.
  kUninterruptible,
  kStopped,
};

struct ThreadState {
  pid_t id = 0;
  std::string name;  ///< Empty for the main thread of a process.
  ThreadActivity activity = ThreadActivity::kIdle;
  std::string call{};  ///< The system call that it is blocked in; empty if none, or unknown.
  // Since the previous sample. The kernel adds a wait for a CPU only when it ends.
  std::chrono::nanoseconds ran{0};
  std::chrono::nanoseconds waited{0};
};

struct ThreadSample {
  std::chrono::nanoseconds at{0};    ///< CLOCK_MONOTONIC there.
  std::chrono::nanoseconds wall{0};  ///< CLOCK_REALTIME there, which dates the node's log.
  std::chrono::nanoseconds span{0};  ///< Since the previous sample; 0 for the first.
  /// The time that the hypervisor took from all CPUs together during `span`.
  std::chrono::nanoseconds stolen{0};
  /// The 24 most active threads. Left out are those that are idle and have not run.
  std::vector<ThreadState> threads{};
};

/// Keeps the files of up to 256 threads open, so that a sample takes about 10 us a thread.
class ThreadSampler {
 public:
  ThreadSample sample(const std::vector<pid_t>& processes);

 private:
  struct Files {
    FileDescriptor stat;
    FileDescriptor syscall;
    FileDescriptor schedstat;
    bool is_main = false;
    std::int64_t ran_ns = 0;
    std::int64_t waited_ns = 0;
  };

  void open_new_threads(pid_t process);
  /// Nothing if the thread has ended.
  static std::optional<ThreadState> read(pid_t id, Files& files);
  std::chrono::nanoseconds read_stolen();

  std::map<pid_t, Files> threads_;
  FileDescriptor machine_;
  std::chrono::nanoseconds at_{0};
  std::chrono::nanoseconds stolen_{0};
};

/// A sample as one line, and back; nothing if it is none.
std::string to_text(const ThreadSample& sample);
std::optional<ThreadSample> parse_thread_sample(const std::string& text);

}  // namespace raftperf::cluster
