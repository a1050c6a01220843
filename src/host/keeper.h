// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <filesystem>
#include <future>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "base/files.h"
#include "base/result.h"
#include "cluster/monitor.h"
#include "host/proc.h"
#include "host/process.h"
#include "net/socket.h"

namespace raftperf::cluster {

/// The process that answers for a job (job.h): `raftperf host keep FOLDER`. It starts the program
/// and waits, without using the CPU, for the end of its owner, the job's limit, or SIGTERM. Then it
/// stops the program and all that is left of it, and removes its data; where the owner has ended
/// also the folder. If this process is killed the kernel kills the program, and the next start on
/// the machine removes the data.
///
/// A server's keeper stays when the server has ended. It takes requests of one line at
/// the job's address, and answers each with one:
///
///   usage          what the program and its children have used: a `NodeUsage` as text
///   watch          no answer, but a line for each end of the program, as long as the caller stays
///   WORD stop      SIGSTOP; or continue, SIGCONT; or kill, SIGKILL: the data stay
///   WORD end       stops the program in an orderly way: the data stay
///   WORD start     starts the program again on its data
///   WORD release   the job outlives its owner from now on
///
/// Returns the exit status. Must have the process to itself.
int keep_job(const std::filesystem::path& folder);

inline constexpr std::string_view kKeeperDone = "done";  ///< The answer to an order.

Result<std::string> ask_keeper(const net::Endpoint& keeper, const std::string& request,
                               std::chrono::milliseconds timeout);

/// Where the keepers of a cluster's nodes take requests.
struct Keepers {
  std::vector<std::optional<net::Endpoint>> nodes;  ///< Nothing for one that has none.
  std::string word;                                 ///< What they want to hear before an order.

  /// "WORD host:port,-,host:port", and back.
  [[nodiscard]] std::string to_text() const;
  static Keepers parse(const std::string& text);

  /// Whether anybody can be asked.
  [[nodiscard]] bool any() const;
};

/// For each node; nothing where it is not known.
using NodeUsages = std::vector<std::optional<NodeUsage>>;

/// Asks what each node has used, which is under way when this returns.
std::future<NodeUsages> read_usage(const Keepers& keepers);

/// The nodes of a cluster during a run. Notes in the log, on a thread of its own, when one of them
/// ends. Thread-safe.
class NodeControl {
 public:
  /// The log must outlive it.
  NodeControl(Keepers keepers, EventLog& log);
  NodeControl(const NodeControl&) = delete;
  NodeControl& operator=(const NodeControl&) = delete;
  ~NodeControl();

  enum class Action : std::uint8_t { kStop, kContinue, kKill, kStart };
  /// Notes it as a planned event, and returns once it is done. A node on this machine is signalled
  /// directly: its keeper may wait for the CPU for some milliseconds.
  [[nodiscard]] Result<void> act(int node, Action action);

  [[nodiscard]] const Keepers& keepers() const noexcept { return keepers_; }

 private:
  struct Node {
    FileDescriptor watched;          ///< A connection to its keeper.
    std::optional<Process> program;  ///< GUARDED_BY mutex_; set on this machine only.
    bool is_killed = false;          ///< GUARDED_BY mutex_; by us, directly.
  };

  void watch();

  const Keepers keepers_;
  EventLog& log_;
  std::mutex mutex_;
  std::vector<Node> nodes_;
  FileDescriptor ending_;
  std::thread thread_;
};

}  // namespace raftperf::cluster
