// SPDX-License-Identifier: Apache-2.0
//
// The user's program of `--fault exec:`, which is called as `PROGRAM start` and `PROGRAM heal`.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>

#include "base/fork.h"
#include "host/process.h"

namespace raftperf::cluster {

inline constexpr std::chrono::seconds kHealTimeout{60};

struct EventProgram {
  std::string path;
  std::map<std::string, std::string> environment;  ///< Added to our own.
  int standby = -1;  ///< Is told the process group of each call while that runs, and 0 after it.
};

struct EventCall {
  std::optional<ExitStatus> status;  ///< None: it was overdue, and its group was killed.
  std::string output;                ///< The last whole lines of both streams, at most 64 KiB.
};

/// Runs `PROGRAM step` until it exits or is overdue. What it leaves in the background stays, and
/// is not waited for. An Error says that it could not be started.
Result<EventCall> call_event_program(const EventProgram& program, const std::string& step,
                                     const Interrupted& is_overdue);

/// `PROGRAM heal`, for at most kHealTimeout.
Result<EventCall> heal_event(const EventProgram& program);

/// A process that heals the event if this one ends without having dismissed it, even by SIGKILL.
class HealingStandby {
 public:
  /// REQUIRES: this process is raftperf, which the standby runs as `raftperf host heal PROGRAM`.
  static Result<HealingStandby> start(const EventProgram& program);

  /// The value for `EventProgram::standby`.
  [[nodiscard]] int descriptor() const noexcept { return lifeline_.get(); }
  /// Call it at most once.
  void dismiss() const { process_.kill(); }

 private:
  HealingStandby(Process process, Pipe pipe)
      : process_(std::move(process)),
        read_end_(std::move(pipe.read_end)),
        lifeline_(std::move(pipe.write_end)) {}

  Process process_;
  FileDescriptor read_end_;  ///< So that a write raises no SIGPIPE if the standby has ended.
  FileDescriptor lifeline_;
};

/// The standby's side: when standard input ends, kills the call that it names last, and heals.
/// Returns the exit status.
int stand_by_to_heal(const std::string& path);

}  // namespace raftperf::cluster
