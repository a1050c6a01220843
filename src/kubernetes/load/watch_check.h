// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "kubernetes/load/watch_lag.h"
#include "kubernetes/load/write_log.h"

namespace raftperf::load {

/// What happened on a watcher's stream, in any protocol.
struct WatchNotice {
  enum class Kind : std::uint8_t {
    kOpened,     ///< By the client, from `revision` on.
    kEvent,      ///< `key` was written or deleted at `revision`.
    kProgress,   ///< The server claims to have sent every event up to `revision`.
    kCompacted,  ///< The stream ends, because events before `revision` are no longer stored.
  };

  Kind kind = Kind::kEvent;
  std::uint32_t watcher = 0;
  std::uint64_t revision = 0;
  std::uint64_t key = 0;
  std::uint32_t member = 0;
  TimePoint arrival{};
};

/// Holds every watcher's stream against the acknowledged writes. It keeps them for a fixed time, so
/// its memory does not grow with the length of a run. Reads no clock. One thread at a time.
class WatchCheck {
 public:
  enum class Defect : std::uint8_t {
    kMissing,
    kRepeated,
    kReordered,
    kBeforeStart,
    kProgressAhead,
    kProgressBehind,
  };
  struct Violation {
    std::uint64_t count = 0;
    std::string example{};  ///< The first: member, key and revisions.
  };
  struct Totals {
    std::uint64_t events = 0;       ///< Received, warm-up included.
    std::uint64_t matched = 0;      ///< Those of them that belong to an acknowledged write.
    std::uint64_t undelivered = 0;  ///< Still owed when the wait for them ended.
    std::uint64_t compacted = 0;    ///< Skipped, as the server said, for a compaction.
    std::map<Defect, Violation> violations{};
  };
  struct Options {
    /// For each watcher its group; none: all keys.
    std::vector<std::optional<std::uint16_t>> watchers;
    std::vector<std::string> groups{};  ///< Their names; empty if the keys have no groups.
    std::uint64_t revision = 0;         ///< The cluster's before the load.
    Duration retention{0};
    /// Each watcher is owed every event once. If not, it may open its stream at any revision, and
    /// no lag is recorded.
    bool is_continuous = true;
  };

  explicit WatchCheck(Options options);

  void add(const WatchNotice& notice);
  /// Takes further writes, and checks the streams as far as the writes are known.
  void settle(const WriteLog::Settled& settled, TimePoint now);
  /// Once every write has ended and was settled.
  void finish(TimePoint now);

  /// When the oldest write was due whose event this watcher lacks; none if it has all.
  [[nodiscard]] std::optional<TimePoint> owed_since(std::uint32_t watcher) const;
  /// The lowest revision from which a stream can still be checked.
  [[nodiscard]] std::uint64_t oldest_revision() const noexcept { return forgotten_ + 1; }

  [[nodiscard]] const Totals& totals() const noexcept { return totals_; }
  [[nodiscard]] const WatchLag& lag() const noexcept { return lag_; }

 private:
  struct Stream {
    std::optional<std::uint16_t> group;
    std::deque<WatchNotice> waiting{};  ///< Until the writes up to their revisions are known.
    std::uint64_t start = 0;
    std::uint64_t last_event = 0;
    std::uint64_t last_key = 0;
    /// Index of the first write that it has not passed, counted from the first of the run.
    std::uint64_t next_write = 0;
    std::uint32_t member = 0;
    TimePoint last_arrival{};
    std::map<std::uint64_t, std::string> skipped{};  ///< Missing, unless they come later.
  };

  void check(Stream& stream, const WatchNotice& notice);
  void check_event(Stream& stream, const WatchNotice& event);
  /// The first write of its group that it has not passed; null if there is none.
  [[nodiscard]] const LoggedWrite* next_owed(const Stream& stream) const;
  /// Moves on to the first write at or after `revision`, and returns those of its group before it.
  std::vector<LoggedWrite> pass_before(Stream& stream, std::uint64_t revision);
  /// Their lag is at least the time until `now`. Returns their number.
  std::uint64_t give_up_before(Stream& stream, std::uint64_t revision, TimePoint now);
  [[nodiscard]] std::string key_of(std::optional<std::uint16_t> group, std::uint64_t key) const;
  void report(Defect defect, std::string example);

  Options options_;
  std::vector<Stream> streams_;
  std::deque<LoggedWrite> writes_;
  std::uint64_t first_write_ = 0;  ///< The index of `writes_.front()`.
  std::uint64_t forgotten_;        ///< The revision before it.
  Totals totals_;
  WatchLag lag_;
};

/// "missing", "progress_ahead", ...
std::string_view to_string(WatchCheck::Defect defect) noexcept;

}  // namespace raftperf::load
