// SPDX-License-Identifier: Apache-2.0
//
// What a protocol offers for mixes and watches, beside its driver. Everything stays below the
// prefix of the StatusSource that it was made with.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "kubernetes/load/objects.h"
#include "kubernetes/load/watch_check.h"

namespace raftperf::drivers {

/// One connection to one member, with a stream for each watcher. Discard it after an Error. A
/// deadline limits the wait for room to send. One thread.
class WatchFeed {
 public:
  struct Request {
    std::uint32_t watcher = 0;
    std::string_view group{};  ///< Empty: all keys.
    std::uint64_t from = 0;    ///< The first revision; 0: the next.
    bool asks_for_progress = false;
    bool only_deletions = false;  ///< They come without previous values.
  };

  virtual ~WatchFeed() = default;

  /// Opens the watcher's stream in place of its earlier one, without waiting for the server.
  virtual Result<void> watch(const Request& request, load::TimePoint deadline) = 0;
  /// A server answers with a progress notice once it has sent all events so far.
  virtual Result<void> ask_for_progress(std::uint32_t watcher, load::TimePoint deadline) = 0;
  /// Whether the server has confirmed every stream.
  [[nodiscard]] virtual bool is_established() const = 0;
  /// Returns when something has arrived, or the time is over.
  virtual void wait(std::chrono::milliseconds timeout) = 0;
  /// Appends what has arrived, without member and time, and returns the kernel's receive timestamp
  /// as `net::Received` has it. Does not wait for input.
  virtual Result<load::Duration> receive(std::vector<load::WatchNotice>& notices,
                                         load::TimePoint deadline) = 0;
};

/// Control traffic to one member. Every call blocks. One thread.
class ObjectStore {
 public:
  virtual ~ObjectStore() = default;

  virtual Result<std::uint64_t> revision() = 0;
  /// Whether it has not been compacted.
  virtual Result<bool> is_stored(std::uint64_t revision) = 0;
  /// How many of the group's objects fit into one `write`.
  [[nodiscard]] virtual std::uint64_t batch_size(const load::Group& group) const = 0;
  /// Writes different keys at one revision, which it returns. `lease` 0 is none.
  virtual Result<std::uint64_t> write(const load::Group& group, std::span<const std::uint64_t> keys,
                                      std::uint64_t lease) = 0;
  /// A linearizable read of the group's keys.
  virtual Result<load::Objects::Stored> stored(const load::Group& group) = 0;
  /// Discards the history before `revision` of all keys, not only ours. If it `waits`, it
  /// returns when that is gone.
  virtual Result<void> compact(std::uint64_t revision, bool waits) = 0;
  virtual Result<void> grant(std::uint64_t lease, std::chrono::seconds ttl) = 0;
  /// One that does not exist is no Error.
  virtual Result<void> revoke(std::uint64_t lease) = 0;
  /// `groups` are those of the mix, if there is one.
  virtual Result<std::unique_ptr<WatchFeed>> open_feed(const std::vector<load::Group>& groups,
                                                       load::TimePoint deadline) = 0;
};

}  // namespace raftperf::drivers
