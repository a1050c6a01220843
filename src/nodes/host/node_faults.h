// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <poll.h>

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "host/job.h"
#include "host/sync_delay.h"
#include "host/volatile_disk.h"

namespace raftperf::cluster {

/// The faults that a supervisor (keeper.h) applies to its node on a request `fault TOKEN COMMAND`:
///
///   drop PER_MILLE HOST...   drop that share of the packets from these hosts
///   delay-syncs NS           delay each disk sync
///   fail-syncs               fail each disk sync with EIO
///   fail-one-sync            fail only the next one
///   count-retries            count the syncs that only repeat a failed one
///   hold-syncs N             let N syncs pass, and hold the later ones
///   fill-disk                fill the node's own file system; it counts 1 if the node needed space
///   resume-later             nothing now; undone by SIGCONT
///   restart-later            nothing now; undone by starting the node if it is down
///   check-filter             fails if `drop` would
///   use-executable PATH      later starts of the node run this program; it is not undone
///   check-executable PATH    fails if `use-executable` would
///   sync, discard            write or lose the unsynced data of a volatile disk
///   tear SEED                lose all but some sectors of that data, and count those
///   locate-data              the response is the path of the node's data directory
///   check-written PATTERN    fails unless a file there that matches was written after `sync`
///
/// The response is "done" or an error. A fault lasts as long as its connection, so a client that is
/// killed leaves none behind. A client that sends another line gets the number of packets or calls
/// affected. The line "count" only asks how many syncs the node has made under `fail-syncs` or
/// `hold-syncs`.
class NodeFaults {
 public:
  struct Node {
    std::function<void()> resume;
    std::function<void()> restart;
    std::function<Result<void>(const JobSpec&)> change_job;
  };

  explicit NodeFaults(Node node) : node_(std::move(node)) {}

  /// Sets up what the job asks for. REQUIRES: a single thread; the data directory exists; `spec`
  /// outlives this object.
  Result<void> prepare(const JobSpec& spec);
  /// Calls `start` so that the process it starts is subject to these faults.
  Result<void> launch(const std::function<Result<void>()>& start);

  void serve(const std::string& command, FileDescriptor connection);

  /// Adds the descriptors whose events call for `undo_released`.
  void watch(std::vector<pollfd>& waiting) const;
  void undo_released();

  /// Removes packet filters and unmounts the disk, once the node has ended for good.
  void close();

 private:
  using Undo = std::function<Result<std::uint64_t>()>;
  struct Active {
    FileDescriptor connection;
    Undo undo;
  };

  /// An empty Undo if the command leaves nothing to undo.
  Result<Undo> apply(const std::string& command);
  /// None if it is no command about syncs. REQUIRES: `syncs_`.
  std::optional<Result<Undo>> apply_to_syncs(const std::string& verb, std::int64_t amount);
  Result<Undo> trap_syncs(SyncTrap::Fate fate, std::int64_t spared);
  Result<Undo> fill_disk();
  Result<void> find_nft();
  [[nodiscard]] std::string data_directory() const;

  Node node_;
  const JobSpec* spec_ = nullptr;
  bool may_filter_ = false;
  std::vector<std::string> nft_;
  std::optional<SyncDelay> syncs_;
  std::optional<VolatileDisk> disk_;
  std::vector<Active> active_;
};

}  // namespace raftperf::cluster
