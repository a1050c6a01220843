// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/load/watch_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <utility>

namespace raftperf::load {
namespace {

constexpr std::size_t kSkippedMax = 1000;
constexpr std::uint64_t kAnyRevision = std::numeric_limits<std::uint64_t>::max();

}  // namespace

std::string_view to_string(WatchCheck::Defect defect) noexcept {
  return enum_name(defect,
                   {"missing", "repeated", "reordered", "before_start", "progress_ahead",
                    "progress_behind", "wrong_type", "no_previous", "invented", "outside_range"});
}

WatchCheck::WatchCheck(Options options)
    : options_(std::move(options)),
      forgotten_(options_.revision),
      knows_all_writes_(!options_.has_earlier_writes),
      lag_(2 * options_.retention) {
  for (const auto& group : options_.watchers) {
    streams_.push_back({.group = group});
  }
}

void WatchCheck::add(const WatchNotice& notice) {
  totals_.events += notice.kind == WatchNotice::Kind::kEvent ? 1U : 0U;
  streams_[notice.watcher].waiting.push_back(notice);
}

void WatchCheck::settle(const WriteLog::Settled& settled, TimePoint now) {
  writes_.insert(writes_.end(), settled.writes.begin(), settled.writes.end());
  knows_all_writes_ = knows_all_writes_ && settled.is_complete;
  const auto can_check = [&](const WatchNotice& notice) {
    // Beyond the last acknowledged write, a notice waits only as long as writes are kept.
    return notice.revision <= settled.revision || notice.kind == WatchNotice::Kind::kOpened ||
           notice.kind == WatchNotice::Kind::kRestarted ||
           now - notice.arrival > options_.retention;
  };
  for (Stream& stream : streams_) {
    for (; !stream.waiting.empty() && can_check(stream.waiting.front());
         stream.waiting.pop_front()) {
      check(stream, stream.waiting.front());
    }
    while (stream.next_write < first_write_ + writes_.size() &&
           !stream.is_owed(writes_[stream.next_write - first_write_])) {
      ++stream.next_write;
    }
  }
  const auto kept = std::ranges::find_if(
      writes_, [&](const LoggedWrite& write) { return now - write.due <= options_.retention; });
  if (kept == writes_.begin()) {
    return;
  }
  forgotten_ = std::prev(kept)->revision;
  for (Stream& stream : streams_) {
    totals_.undelivered += give_up_before(stream, forgotten_ + 1, now);
  }
  lag_.close_before(std::prev(kept)->second);
  first_write_ += static_cast<std::uint64_t>(kept - writes_.begin());
  writes_.erase(writes_.begin(), kept);
}

void WatchCheck::finish(TimePoint now) {
  settle({.writes = {}, .revision = kAnyRevision}, now);
  for (Stream& stream : streams_) {
    totals_.undelivered += give_up_before(stream, kAnyRevision, now);
    for (auto& [revision, example] : std::exchange(stream.skipped, {})) {
      report(Defect::kMissing, std::move(example));
    }
  }
  lag_.close_before(std::numeric_limits<std::int64_t>::max());
}

void WatchCheck::judge_previous_values(const std::function<bool(std::uint64_t)>& is_stored) {
  const auto first = std::ranges::partition_point(
      without_previous_, [&is_stored](const auto& each) { return !is_stored(each.first - 1); });
  for (auto each = first; each != without_previous_.end(); ++each) {
    report(Defect::kNoPrevious, each->second);
  }
}

void WatchCheck::check(Stream& stream, const WatchNotice& notice) {
  stream.member = notice.member;
  switch (notice.kind) {
    case WatchNotice::Kind::kEvent:
      check_event(stream, notice);
      break;
    case WatchNotice::Kind::kCompacted:
      totals_.compacted += give_up_before(stream, notice.revision, notice.arrival);
      break;
    case WatchNotice::Kind::kOpened:
      stream.start = notice.revision;
      break;
    case WatchNotice::Kind::kRestarted: {
      stream.start = stream.owed_from = notice.revision;
      const auto first =
          std::ranges::lower_bound(writes_, stream.start, {}, &LoggedWrite::revision);
      stream.next_write = first_write_ + static_cast<std::uint64_t>(first - writes_.begin());
      stream.last_event = 0;
      break;
    }
    case WatchNotice::Kind::kProgress:
      if (notice.revision + 1 < stream.start) {
        report(Defect::kProgressBehind,
               fmt::format("node{} reported progress to revision {} on a watch from revision {}",
                           notice.member, notice.revision, stream.start));
      } else if (const LoggedWrite* owed = next_owed(stream);
                 owed != nullptr && owed->revision <= notice.revision) {
        report(Defect::kProgressAhead,
               fmt::format("node{} reported progress to revision {} before it had sent the event "
                           "of {} at revision {}",
                           notice.member, notice.revision, key_of(owed->group, owed->key),
                           owed->revision));
      }
      break;
  }
}

void WatchCheck::check_event(Stream& stream, const WatchNotice& event) {
  const auto sent = [&](std::string_view how, std::uint64_t revision) {
    return fmt::format("{} {} revision {}", describe(event), how, revision);
  };
  if (event.is_outside) {
    report(Defect::kOutside, describe(event) + " to a watch of other keys");
    return;
  }
  if (event.revision < stream.start && event.revision > stream.last_event) {
    report(Defect::kBeforeStart, sent("to a watch from", stream.start));
    return;
  }
  // One revision can have several keys, as when a lease expires.
  if (event.revision < stream.last_event ||
      (event.revision == stream.last_event && event.key == stream.last_key)) {
    const bool was_skipped = stream.skipped.erase(event.revision) > 0;
    report(was_skipped ? Defect::kReordered : Defect::kRepeated,
           sent(was_skipped ? "after" : "again after", stream.last_event));
    return;
  }
  std::vector<LoggedWrite> passed = pass_before(stream, event.revision);
  if (const LoggedWrite* write = next_owed(stream);
      write != nullptr && is_event_of(*write, event)) {
    ++totals_.matched;
    check_content(*write, event);
    if (options_.records_lag) {
      lag_.record(*write, event.member, event.arrival, stream.last_arrival);
    }
    ++stream.next_write;
  } else {
    check_unmatched(event);
  }
  for (const LoggedWrite& write : passed) {
    std::string example = fmt::format(
        "node{} did not send the event of {} at revision {} to a watch from revision {}, and went "
        "on to revision {}",
        event.member, key_of(write.group, write.key), write.revision, stream.start, event.revision);
    if (stream.skipped.size() < kSkippedMax) {
      stream.skipped.emplace(write.revision, std::move(example));
    } else {
      report(Defect::kMissing, std::move(example));
    }
  }
  stream.last_event = event.revision;
  stream.last_key = event.key;
  stream.last_arrival = event.arrival;
}

void WatchCheck::check_content(const LoggedWrite& write, const WatchNotice& event) {
  const auto name = [](KeyChange change) {
    return enum_name(change, {"a put", "a creation", "an update", "a deletion"});
  };
  if (write.change == KeyChange::kPut ? event.change == KeyChange::kDeletion
                                      : event.change != write.change) {
    report(Defect::kWrongType, fmt::format("{} as {}, but it was {}", describe(event),
                                           name(event.change), name(write.change)));
  } else if (event.change != KeyChange::kCreation && !event.has_previous) {
    without_previous_.try_emplace(event.revision, describe(event) + " without its previous value");
    if (without_previous_.size() > kSkippedMax) {
      without_previous_.erase(without_previous_.begin());
    }
  }
}

void WatchCheck::check_unmatched(const WatchNotice& event) {
  const auto next = std::ranges::lower_bound(writes_, event.revision, {}, &LoggedWrite::revision);
  const bool is_taken = next != writes_.end() && next->revision == event.revision;
  if (is_taken ? is_event_of(*next, event)
               : event.change == KeyChange::kDeletion && options_.has_leases) {
    return;
  }
  // After the last write of the load, the checks of recovery may write too.
  const bool is_in_log = event.revision > forgotten_ && next != writes_.end();
  if (options_.writes_one_key && is_in_log && (is_taken || knows_all_writes_)) {
    report(Defect::kInvented, describe(event) + ", which nobody wrote");
  } else {
    ++totals_.unchecked;
  }
}

bool WatchCheck::is_event_of(const LoggedWrite& write, const WatchNotice& event) const {
  return write.revision == event.revision && write.key == event.key &&
         (options_.groups.empty() || event.group == write.group);
}

std::string WatchCheck::describe(const WatchNotice& event) const {
  return fmt::format("node{} sent the event of {} at revision {}", event.member,
                     key_of(event.group, event.key), event.revision);
}

const LoggedWrite* WatchCheck::next_owed(const Stream& stream) const {
  for (std::uint64_t i = stream.next_write - first_write_; i < writes_.size(); ++i) {
    if (stream.is_owed(writes_[i])) {
      return &writes_[i];
    }
  }
  return nullptr;
}

std::vector<LoggedWrite> WatchCheck::pass_before(Stream& stream, std::uint64_t revision) {
  std::vector<LoggedWrite> passed;
  for (; stream.next_write < first_write_ + writes_.size(); ++stream.next_write) {
    const LoggedWrite& write = writes_[stream.next_write - first_write_];
    if (write.revision >= revision) {
      break;
    }
    if (stream.is_owed(write)) {
      passed.push_back(write);
    }
  }
  return passed;
}

std::uint64_t WatchCheck::give_up_before(Stream& stream, std::uint64_t revision, TimePoint now) {
  const std::vector<LoggedWrite> owed = pass_before(stream, revision);
  if (!options_.records_lag) {
    return owed.size();
  }
  for (const LoggedWrite& write : owed) {
    lag_.record(write, stream.member, now, stream.last_arrival);
    stream.last_arrival = now;
  }
  return owed.size();
}

std::optional<TimePoint> WatchCheck::owed_since(std::uint32_t watcher) const {
  const LoggedWrite* write = next_owed(streams_[watcher]);
  return write == nullptr ? std::nullopt : std::optional(write->due);
}

bool WatchCheck::has_passed(std::uint32_t watcher, std::uint64_t revision) const {
  const Stream& stream = streams_[watcher];
  const LoggedWrite* write = next_owed(stream);
  return (write == nullptr || write->revision > revision) &&
         std::ranges::count(stream.waiting, WatchNotice::Kind::kRestarted, &WatchNotice::kind) == 0;
}

std::uint64_t WatchCheck::oldest_revision(TimePoint now) const {
  const auto young = std::ranges::find_if(
      writes_, [&](const LoggedWrite& write) { return now - write.due <= options_.retention / 2; });
  return (young == writes_.begin() ? forgotten_ : std::prev(young)->revision) + 1;
}

std::string WatchCheck::key_of(std::optional<std::uint16_t> group, std::uint64_t key) const {
  return group && *group < options_.groups.size()
             ? fmt::format("key {}/{}", options_.groups[*group], key)
             : fmt::format("key {}", key);
}

void WatchCheck::report(Defect defect, std::string example) {
  Violation& violation = totals_.violations[defect];
  if (violation.count++ == 0) {
    violation.example = std::move(example);
  }
}

}  // namespace raftperf::load
