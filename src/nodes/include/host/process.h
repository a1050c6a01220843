// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/files.h"
#include "base/result.h"
#include "host/proc.h"

namespace raftperf::cluster {

/// How a process ended.
struct ExitStatus {
  std::optional<int> code;           ///< By exit or by returning from main.
  std::optional<int> signal_number;  ///< By a signal.
};

/// "exited with status 3", "was killed by signal 9 (Killed)", "ended".
std::string to_string(const ExitStatus& status);

/// How the processes of a group came to their end.
enum class StopOutcome : std::uint8_t {
  kAlreadyGone,  ///< Nothing was alive when we came.
  kTerminated,   ///< SIGTERM was enough.
  kKilled,       ///< SIGTERM was not obeyed in time; SIGKILL was.
  kStillAlive,   ///< Not even SIGKILL helped in time (a process stuck in the kernel).
};

/// "already gone", "stopped", ...
std::string_view to_string(StopOutcome outcome) noexcept;

/// What to start.
struct ProcessOptions {
  std::vector<std::string> arguments;              ///< [0] is a path, or in PATH. No shell.
  std::map<std::string, std::string> environment;  ///< Added to our own.
  std::filesystem::path working_directory{"."};
  std::filesystem::path log;  ///< Receives stdout and stderr, at its end.
  /// Standard input, output and error. -1: nothing to read, and the log.
  std::array<int, 3> streams{-1, -1, -1};
  std::uint64_t run_token = 0;
  bool ends_with_us = false;  ///< The kernel kills it when the thread that starts it ends.
  /// Called with the identity of the new process before its program runs, so that it can be
  /// written down first. An error there ends the process and is the result of `start`.
  std::function<Result<void>(const ProcessIdentity&)> before_exec;
  std::vector<int> inherited{};  ///< Further descriptors of ours that stay open in it.
};

/// A process that leads its own session and group, and all that it started within that group.
/// Neither Ctrl-C nor a closed terminal reaches it.
///
/// Signals go through a pidfd, so they can never reach another program that was given the pid
/// since. Owns the pidfd: destruction leaves the process alone. Thread-safe, but for `reap`.
class Process {
 public:
  /// Returns once the program runs, or with the reason why it does not (no such file,
  /// not executable). If this process dies in between, the new one ends by itself. It has no
  /// descriptor of ours beyond its streams and `inherited`.
  static Result<Process> start(const ProcessOptions& options);

  /// Takes hold of one that runs. An error says why that process is not, or no longer, the one that
  /// is meant. Does not ask for the run token, which a child has in its environment only after
  /// exec.
  static Result<Process> open(const ProcessIdentity& identity);

  /// One that has gone, but may have left others of its group behind. They are found by group and
  /// run token.
  static Process leaderless(const ProcessIdentity& identity) {
    return Process(identity, FileDescriptor());
  }

  [[nodiscard]] const ProcessIdentity& identity() const noexcept { return identity_; }

  /// Becomes readable when the process ends. -1 if it is leaderless.
  [[nodiscard]] int pidfd() const noexcept { return pidfd_.get(); }

  /// Whether the process itself has ended (reaped or not); waits at most so long for it.
  [[nodiscard]] bool ended(std::chrono::milliseconds wait = {}) const;

  /// How a child of ours ended; nothing while it runs. Does not reap, so the pid stays taken.
  [[nodiscard]] std::optional<ExitStatus> exit_status() const;

  /// Sends a signal to every process of the group. False if nothing was there.
  bool signal(int number) const;

  /// Kills all of its group, waits for its end, and reaps it.
  void kill() const noexcept;

  /// Gives the pid of an ended child back to the kernel. Only after the whole group is
  /// gone: until then the zombie keeps the group's number ours.
  void reap() const noexcept;

 private:
  Process(const ProcessIdentity& identity, FileDescriptor pidfd)
      : identity_(identity), pidfd_(std::move(pidfd)) {}

  ProcessIdentity identity_;
  FileDescriptor pidfd_;
};

/// Stops all of its group: SIGTERM (and SIGCONT, since a stopped process would not hear it), at
/// most `grace`, then SIGKILL.
StopOutcome stop_group(const Process& leader, std::chrono::milliseconds grace);

/// Asked while something waits, at least every 100 ms; true ends the wait.
using Interrupted = std::function<bool()>;

bool is_program(const std::filesystem::path& path);

/// The file of a program that is looked for in PATH. An Error says which package has it.
Result<std::string> find_program(const std::string& name);

struct CommandOptions {
  std::string input;                               ///< For its standard input.
  std::filesystem::path input_file;                ///< In place of `input`.
  std::filesystem::path output_file;               ///< Gets the output, which is "" then.
  std::map<std::string, std::string> environment;  ///< Added to our own.
  std::chrono::milliseconds timeout{30'000};
  Interrupted interrupted;
};

/// What a command left behind.
struct CommandResult {
  int status = 0;  ///< Its exit status, or 128 + the number of the signal that ended it.
  std::string output;
  std::string error;
};

/// Runs a program of the PATH to its end. An Error says that it could not be started, or that it
/// was killed: because it was not over in time, or "interrupted". The kernel kills it if we are.
Result<CommandResult> run_command(const std::vector<std::string>& arguments,
                                  const CommandOptions& options);

/// As above, where anything but exit status 0 is an Error with what the program said.
Result<std::string> output_of(const std::vector<std::string>& arguments,
                              const CommandOptions& options = {});

}  // namespace raftperf::cluster
