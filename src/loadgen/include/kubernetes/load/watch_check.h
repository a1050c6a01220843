// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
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
    kOpened,     ///< The client opened it at `revision`. It is owed what it was owed before.
    kRestarted,  ///< Like kOpened, but it is owed the events from `revision` on, and no others.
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
  // The remaining members apply to kEvent.
  KeyChange change = KeyChange::kPut;
  std::optional<std::uint16_t> group{};  ///< None if the key is in none.
  bool has_previous = true;              ///< It carries the value that it replaces.
  bool is_outside = false;               ///< Its key is not in the range that is watched.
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
    kWrongType,
    kNoPrevious,
    kInvented,
    kOutside,
  };
  struct Violation {
    std::uint64_t count = 0;
    std::string example{};  ///< The first: member, key and revisions.
  };
  struct Totals {
    std::uint64_t events = 0;       ///< Received, warm-up included.
    std::uint64_t matched = 0;      ///< The events that belong to an acknowledged write.
    std::uint64_t undelivered = 0;  ///< Still owed when the wait for them ended.
    std::uint64_t compacted = 0;    ///< Skipped, as the server said, for a compaction.
    std::uint64_t unchecked = 0;  ///< Unmatched, but a write that we do not know may explain them.
    std::map<Defect, Violation> violations{};
  };
  struct Options {
    /// The group of each watcher; none: all keys.
    std::vector<std::optional<std::uint16_t>> watchers;
    std::vector<std::string> groups{};  ///< The groups' names; empty if the keys have no groups.
    std::uint64_t revision = 0;         ///< The cluster's revision before the load.
    Duration retention{0};
    bool records_lag = true;
    // What else can cause an event.
    bool writes_one_key = true;       ///< Otherwise a write may change any number.
    bool has_leases = false;          ///< They delete keys.
    bool has_earlier_writes = false;  ///< Writes of unknown outcome from before the load.
  };

  explicit WatchCheck(Options options);

  void add(const WatchNotice& notice);
  /// Takes further writes, and checks the streams as far as the writes are known.
  void settle(const WriteLog::Settled& settled, TimePoint now);
  /// Call it once every write has ended and was settled.
  void finish(TimePoint now);
  /// After `finish`. An event may lack its previous value if that was compacted, so this asks which
  /// revisions the cluster still has.
  void judge_previous_values(const std::function<bool(std::uint64_t revision)>& is_stored);

  /// When the oldest write was due whose event this watcher lacks; none if it has all.
  [[nodiscard]] std::optional<TimePoint> owed_since(std::uint32_t watcher) const;
  /// Whether this watcher has every event that it is owed up to that revision.
  [[nodiscard]] bool has_passed(std::uint32_t watcher, std::uint64_t revision) const;
  /// The revision of the last known write.
  [[nodiscard]] std::uint64_t latest_revision() const noexcept {
    return writes_.empty() ? forgotten_ : writes_.back().revision;
  }
  /// The lowest revision from which a new stream has time to catch up and be checked.
  [[nodiscard]] std::uint64_t oldest_revision(TimePoint now) const;

  [[nodiscard]] const Totals& totals() const noexcept { return totals_; }
  [[nodiscard]] const WatchLag& lag() const noexcept { return lag_; }
  [[nodiscard]] WatchLag& lag() noexcept { return lag_; }

 private:
  struct Stream {
    std::optional<std::uint16_t> group;
    std::deque<WatchNotice> waiting{};  ///< Until the writes up to their revisions are known.
    std::uint64_t start = 0;
    std::uint64_t owed_from = 0;
    std::uint64_t last_event = 0;
    std::uint64_t last_key = 0;
    /// Index of the first write that it has not passed, counted from the first of the run.
    std::uint64_t next_write = 0;
    std::uint32_t member = 0;
    TimePoint last_arrival{};
    std::map<std::uint64_t, std::string> skipped{};  ///< Missing, unless they come later.

    [[nodiscard]] bool is_owed(const LoggedWrite& write) const noexcept {
      return write.revision >= owed_from && (!group || write.group == group);
    }
  };

  void check(Stream& stream, const WatchNotice& notice);
  void check_event(Stream& stream, const WatchNotice& event);
  void check_content(const LoggedWrite& write, const WatchNotice& event);
  void check_unmatched(const WatchNotice& event);
  [[nodiscard]] bool is_event_of(const LoggedWrite& write, const WatchNotice& event) const;
  [[nodiscard]] std::string describe(const WatchNotice& event) const;
  /// The first write of its group that it has not passed; null if there is none.
  [[nodiscard]] const LoggedWrite* next_owed(const Stream& stream) const;
  /// Moves on to the first write at or after `revision`, and returns those of its group before it.
  std::vector<LoggedWrite> pass_before(Stream& stream, std::uint64_t revision);
  /// Gives up on the events that the stream is owed before `revision`, and returns their number.
  /// Their lag is at least the time until `now`.
  std::uint64_t give_up_before(Stream& stream, std::uint64_t revision, TimePoint now);
  [[nodiscard]] std::string key_of(std::optional<std::uint16_t> group, std::uint64_t key) const;
  void report(Defect defect, std::string example);

  Options options_;
  std::vector<Stream> streams_;
  std::deque<LoggedWrite> writes_;
  std::uint64_t first_write_ = 0;  ///< The index of `writes_.front()`.
  std::uint64_t forgotten_;        ///< The revision before it.
  bool knows_all_writes_;
  std::map<std::uint64_t, std::string> without_previous_;  ///< The latest events, by revision.
  Totals totals_;
  WatchLag lag_;
};

/// "missing", "progress_ahead", ...
std::string_view to_string(WatchCheck::Defect defect) noexcept;

}  // namespace raftperf::load
