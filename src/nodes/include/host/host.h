// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <vector>

#include "base/result.h"
#include "host/fleet.h"
#include "host/job.h"
#include "host/process.h"

namespace raftperf::cluster {

/// Takes one line for a person.
using Notice = std::function<void(const std::string&)>;
inline constexpr auto kNobody = [](const std::string& /*line*/) {};

/// A machine that takes commands and requests: this one, by direct calls, or one of a fleet,
/// reached by the system's ssh. Never asks a question, and never writes the user's own
/// known_hosts.
///
/// A connection is shared by all commands and ends with us, by whatever cause. One thread at
/// a time; `begin` on a thread that outlives the connection.
class Host {
 public:
  /// This machine. The rest of this class is for others; `ask` is for both.
  static std::unique_ptr<Host> here(Jobs jobs);

  /// Starts connecting, so that a fleet connects all at once.
  static Result<std::unique_ptr<Host>> begin(const Inventory& inventory, const Machine& machine);

  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;
  ~Host();

  /// Returns once the machine takes commands, or with the reason why it does not and what to
  /// do about it: within about ten seconds where nobody answers. A machine that takes the
  /// connection and is too busy to greet has a minute.
  Result<void> await(const Interrupted& interrupted);

  /// Like `await`, but retries until `deadline`, and says so on standard error.
  Result<void> await_boot(std::chrono::steady_clock::time_point deadline,
                          const Interrupted& interrupted);

  /// Connects again, where the connection was lost.
  Result<void> reconnect();

  [[nodiscard]] const Machine& machine() const noexcept { return machine_; }

  /// Why it takes no part, as a line that names it; "" where it does. Each command for such
  /// a machine is that error.
  [[nodiscard]] const std::string& problem() const noexcept { return problem_; }
  void leave_out(std::string problem) { problem_ = std::move(problem); }

  /// Set for this machine.
  [[nodiscard]] const std::optional<Jobs>& jobs() const noexcept { return jobs_; }

  /// Runs a command by the machine's shell; what it printed. Anything but exit status 0 is an Error
  /// that names the machine. Where the connection was lost it is unknown what became of the
  /// command.
  Result<std::string> output_of(const std::string& line, const CommandOptions& options = {});

  /// An Error with the machine's name in front, unless it is this one.
  [[nodiscard]] Error error(const std::string& message) const;

 private:
  Host() = default;
  Host(const Inventory& inventory, Machine machine, std::filesystem::path socket);

  Result<void> start(std::chrono::seconds connect_timeout);
  void disconnect() noexcept;
  /// What ssh said where it ended without a greeting; "" once the machine has greeted.
  std::string await_greeting(std::chrono::steady_clock::time_point deadline,
                             const Interrupted& interrupted);
  [[nodiscard]] std::string explain(const std::string& ssh_said) const;

  const Machine machine_{};
  const std::string target_;
  const std::filesystem::path socket_;
  std::string login_advice_;       ///< What to do if the machine refuses the login.
  std::string new_key_advice_;     ///< What to do if the machine was replaced on purpose.
  std::vector<std::string> ssh_;   ///< Program and options, without the command.
  std::optional<Process> master_;  ///< The connection that all commands share.
  FileDescriptor master_input_;    ///< It ends when this is closed.
  FileDescriptor master_output_;
  std::optional<Jobs> jobs_;
  std::string problem_;
};

/// What becomes of a machine that cannot be reached.
enum class Unreached : std::uint8_t {
  kIsAnError,  ///< Then nothing is connected.
  kIsLeftOut,  ///< It is among the hosts, with its `problem()`.
};

/// Connects to several machines at the same time.
Result<Hosts> connect(const Inventory& inventory, const std::vector<Machine>& machines,
                      const Interrupted& interrupted, Unreached unreached = Unreached::kIsAnError);

/// Calls `work(i)` for every i below `count` at the same time, each on a thread of its own. Returns
/// what they returned, once all are done.
template <class Work>
auto at_once(std::size_t count, const Work& work) {
  std::vector<std::future<std::invoke_result_t<const Work&, std::size_t>>> calls;
  for (std::size_t i = 0; i < count; ++i) {
    calls.push_back(std::async(std::launch::async, std::cref(work), i));
  }
  std::vector<std::invoke_result_t<const Work&, std::size_t>> results;
  results.reserve(count);
  for (auto& call : calls) {
    results.push_back(call.get());
  }
  return results;
}

/// The first Error among several results.
template <class T>
Result<void> first_error(const std::vector<Result<T>>& results) {
  for (const Result<T>& result : results) {
    TRY(result);
  }
  return {};
}

/// Asks a machine for one of these things: here by a direct call, elsewhere the raftperf that was
/// pushed to it. An Error names the machine; a missing tool is one that says to push it.
///
///   start     a job (job.h); answers once it runs and has announced itself
///   launch    a job, without that wait
///   ready     waits for a launched job to announce itself
///   jobs      all jobs of this machine, and what became of them
///   tidy      removes what killed keepers have left: {removed, jobs}
///   stop      a job, by its identity, and removes its data
///   order     gives a job's keeper an order (keeper.h): end, start, release
///   signal    sends a job a signal
///   follow    what is new in a job's log; waits a second for it
///   tail      the last lines of a job's log
Result<Json> ask(Host& host, const std::string& verb, const Json& request,
                 const Interrupted& interrupted,
                 std::chrono::milliseconds timeout = std::chrono::seconds(60));

}  // namespace raftperf::cluster
