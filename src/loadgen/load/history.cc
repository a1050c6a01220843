// SPDX-License-Identifier: Apache-2.0
#include "load/history.h"

#include <array>
#include <limits>
#include <numeric>
#include <utility>

namespace raftperf::load {
namespace {

using Kind = HistoryEntry::Kind;

constexpr std::uint32_t kNone = std::numeric_limits<std::uint32_t>::max();
// A key is often retired by a failover, which is when a stale read of it is most likely.
constexpr std::uint32_t kReadsAfterRetirement = 4;

HistoryEntry invoked(const Operation& operation, std::uint32_t key) noexcept {
  return {.observed = operation.expected,
          .written = operation.value,
          .key = key,
          .node = static_cast<std::uint16_t>(operation.node),
          .kind = operation.kind == OperationKind::kGet   ? Kind::kRead
                  : operation.kind == OperationKind::kSet ? Kind::kWrite
                                                          : Kind::kSwap};
}

HistoryEntry returned(HistoryEntry entry, const Completion& completion, TimePoint sent,
                      TimePoint now) noexcept {
  entry.call_ns = sent.time_since_epoch().count();
  entry.return_ns = now.time_since_epoch().count();
  entry.unknown = completion.outcome != Outcome::kOk;
  if (entry.kind == Kind::kRead) {
    entry.observed = completion.missing ? 0 : completion.value;
  } else if (completion.reason == Reason::kMismatch) {
    entry.kind = Kind::kMismatch;
    entry.written = std::exchange(entry.observed, completion.value);
  }
  return entry;
}

}  // namespace

/// Packs the operations in flight into groups, each of which works on one key at a time.
class History::Recorder final : public OperationHook {
 public:
  Recorder(History& history, std::uint32_t slots, std::size_t entries_max)
      : history_(history),
        entries_(history.parts_.emplace_back()),
        entries_max_(entries_max),
        pending_(slots),
        groups_((slots + kConcurrentPerKey - 1) / kConcurrentPerKey),
        with_room_(groups_.size()) {
    entries_.reserve(entries_max + slots);
    std::iota(with_room_.begin(), with_room_.end(), 0U);
  }

  void scheduled(std::uint32_t /*slot*/, TimePoint /*due*/, std::int64_t /*second*/,
                 TimePoint now) noexcept override {
    now_ = now;
  }

  void prepare(Operation& operation) noexcept override {
    Pending& pending = pending_[operation.id.slot()];
    if (pending.group == kNone) {
      pending.group = with_room_.back();
      if (++groups_[pending.group].in_flight == kConcurrentPerKey) {
        with_room_.pop_back();
      }
    } else if (pending.is_first_set_of_key()) {
      // Under back pressure it is offered on every pass, and must not take a key each time.
      operation.key = history_.first_key_ + pending.entry.key;
      operation.expected = 0;
      pending.entry = invoked(operation, pending.entry.key);
      return;
    }
    if (entries_.size() >= entries_max_) [[unlikely]] {
      history_.truncated_.store(true, std::memory_order_relaxed);
      operation.key = history_.first_key_ - 1 - operation.id.slot();
      pending.entry.key = kNone;
      return;
    }
    end_cross_read(pending);  // It may have been redirected.
    if (operation.kind == OperationKind::kGet && latest_write_.key != kNone &&
        operation.node != latest_write_.node &&
        cross_reads_at(operation.node) < kConcurrentPerKey) {
      ++cross_reads_at(operation.node);
      pending.is_cross_read = true;
      operation.key = history_.first_key_ + latest_write_.key;
      pending.entry = invoked(operation, latest_write_.key);
      return;
    }
    Group& group = groups_[pending.group];
    // A set would hide that the value before it was lost. So a value that no read has returned,
    // or an older one, is left to the final read.
    if (operation.kind == OperationKind::kSet &&
        ((group.unread != 0 && group.unread != operation.value) ||
         (group.value != 0 && now_ - group.written_at > kOverwriteWithin))) {
      group.leave_key();
    }
    if (group.key == kNone) {
      group.key = history_.keys_++;
    }
    const bool looks_back = operation.kind == OperationKind::kGet && group.retired_reads > 0;
    const std::uint32_t key = looks_back ? group.retired : group.key;
    operation.key = history_.first_key_ + key;
    operation.expected = group.value;
    group.unread = operation.kind == OperationKind::kSet ? operation.value : group.unread;
    pending.entry = invoked(operation, key);
  }

  void ended(const Completion& completion, TimePoint sent, TimePoint now) noexcept override {
    Pending& pending = pending_[completion.id.slot()];
    const std::uint32_t index = std::exchange(pending.group, kNone);
    if (index == kNone) {
      return;
    }
    Group& group = groups_[index];
    if (group.in_flight-- == kConcurrentPerKey) {
      with_room_.push_back(index);
    }
    const bool may_have_written =
        pending.entry.kind != Kind::kRead &&
        (completion.outcome == Outcome::kUnknown || completion.reason == Reason::kApplyFailed);
    if (pending.entry.key != kNone && (completion.outcome == Outcome::kOk || may_have_written)) {
      entries_.push_back(returned(pending.entry, completion, sent, now));
      const HistoryEntry& entry = entries_.back();
      if (!entry.unknown && (entry.kind == Kind::kWrite || entry.kind == Kind::kSwap)) {
        latest_write_ = entry;
      }
      if (entry.kind == Kind::kRead && entry.observed == group.value &&
          entry.observed == group.unread) {
        group.unread = 0;
      }
      if (!pending.is_cross_read) {
        group.note(entry);
      }
    }
    end_cross_read(pending);
  }

 private:
  struct Pending {
    HistoryEntry entry;
    std::uint32_t group = kNone;
    /// It asks one node for what another has just acknowledged, which is the likeliest stale read.
    bool is_cross_read = false;

    [[nodiscard]] bool is_first_set_of_key() const noexcept {
      return entry.kind == Kind::kWrite && entry.key != kNone && entry.observed == 0;
    }
  };

  struct Group {
    std::uint64_t value = 0;   ///< The last one known of `key`.
    TimePoint written_at;      ///< When that was acknowledged.
    std::uint64_t unread = 0;  ///< The value of the last set of `key`, until a read returns it.
    std::uint32_t key = kNone;
    std::uint32_t operations = 0;
    std::uint32_t in_flight = 0;
    std::uint32_t retired = kNone;  ///< The last earlier key with an acknowledged write.
    std::uint32_t retired_reads = 0;

    void note(const HistoryEntry& entry) noexcept {
      if (entry.key != key) {
        retired_reads -= entry.kind == Kind::kRead && retired_reads > 0 ? 1U : 0U;
        return;
      }
      if (!entry.unknown && entry.kind != Kind::kRead) {
        value = entry.kind == Kind::kMismatch ? entry.observed : entry.written;
        written_at = TimePoint(Duration(entry.return_ns));
      }
      // Retiring the key also keeps later writes from hiding what a fault has lost.
      if (++operations == kOperationsPerKey || entry.unknown) {
        if (value != 0) {
          retired = key;
          retired_reads = kReadsAfterRetirement;
        }
        leave_key();
      }
    }

    void leave_key() noexcept {
      key = kNone;
      value = unread = 0;
      operations = 0;
    }
  };

  std::uint32_t& cross_reads_at(std::uint32_t node) noexcept {
    return cross_reads_.at(node % cross_reads_.size());
  }

  void end_cross_read(Pending& pending) noexcept {
    cross_reads_at(pending.entry.node) -= std::exchange(pending.is_cross_read, false) ? 1U : 0U;
  }

  History& history_;
  std::vector<HistoryEntry>& entries_;
  std::size_t entries_max_;
  std::vector<Pending> pending_;  ///< The operation in each slot.
  std::vector<Group> groups_;
  std::vector<std::uint32_t> with_room_;
  TimePoint now_;
  HistoryEntry latest_write_{.key = kNone};
  std::array<std::uint32_t, 64> cross_reads_{};  ///< The number in flight to each node.
};

std::shared_ptr<OperationHook> History::add_worker(std::uint32_t slots, std::size_t entries_max) {
  return std::make_shared<Recorder>(*this, slots, entries_max);
}

void History::add_read(const Operation& operation, const Completion& completion, TimePoint sent,
                       TimePoint now) {
  const auto key = static_cast<std::uint32_t>(operation.key - first_key_);
  parts_.front().push_back(returned(invoked(operation, key), completion, sent, now));
  parts_.front().back().kind = Kind::kFinalRead;
}

void History::allow_stale_final_reads() {
  for (HistoryEntry& entry : parts_.front()) {
    entry.kind = entry.kind == Kind::kFinalRead ? Kind::kRead : entry.kind;
  }
}

}  // namespace raftperf::load
