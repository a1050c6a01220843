// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/watchers.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "engine/clock.h"
#include "load/completion_sink.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;
using load::TimePoint;
using load::WatchNotice;

constexpr auto kFeedWait = 5ms;
constexpr auto kFeedSendWait = 1s;
constexpr auto kSettleEvery = 10ms;
constexpr auto kRedialPause = 50ms;
constexpr auto kReopenEvery = 250ms;  // etcd serves a watch that starts in the past every 100 ms.
constexpr auto kEstablishWait = 10s;
constexpr load::Duration kSilenceMax = 5s;
constexpr load::Duration kRetentionMin = 60s;

load::WatchCheck::Options check_options(const RunPlan& plan, const ObjectsPlan& objects,
                                        std::uint64_t revision) {
  load::WatchCheck::Options options{.watchers = {},
                                    .revision = revision,
                                    .retention = std::max(kRetentionMin, 3 * plan.timeout),
                                    .is_continuous = objects.watch_from == WatchFrom::kNow};
  options.watchers.resize(objects.watchers);
  for (const load::Group& group : plan.workload.mix.groups) {
    if (group.watched) {
      options.watchers.emplace_back(static_cast<std::uint16_t>(options.groups.size()));
    }
    options.groups.push_back(group.name);
  }
  return options;
}

std::vector<std::string> watched_groups(const RunPlan& plan, const ObjectsPlan& objects) {
  const load::WatchCheck::Options options = check_options(plan, objects, 0);
  std::vector<std::string> names;
  names.reserve(options.watchers.size());
  for (const auto& group : options.watchers) {
    names.push_back(group ? options.groups[*group] : "");
  }
  return names;
}

}  // namespace

/// One connection and the watchers on it.
class Watchers::Feed {
 public:
  Feed(Watchers& all, std::uint32_t member) : all_(all), member_(member) {}

  void add(std::uint32_t watcher) { next_revision_[watcher] = all_.cluster_.revision + 1; }

  Result<void> establish() {
    TRY(connect());
    for (const TimePoint deadline = clock_.now() + kEstablishWait; !feed_->is_established();) {
      TRY(clock_.now() < deadline ? exchange() : Error{"no response"});
    }
    return {};
  }

  void run(const std::stop_token& stop) {
    const TimePoint began = read_at_ = clock_.now();
    waited_ = {};
    while (!stop.stop_requested()) {
      if (const auto done = feed_ ? exchange() : connect(); !done) {
        move_on(done.error());
      }
    }
    const std::scoped_lock lock(all_.mutex_);
    const std::chrono::duration<double> length = clock_.now() - began;
    all_.effort_.busy_share = std::max(all_.effort_.busy_share, 1 - waited_ / length);
    all_.effort_.cpu_time += thread_cpu_time();
  }

 private:
  Result<void> connect() {
    const TimePoint before = clock_.now();
    auto connected = all_.cluster_.connect(member_);
    heard_at_ = read_at_ = clock_.now();
    waited_ += read_at_ - before;
    TRY_ASSIGN(feed_, std::move(connected));
    return open_all();
  }

  void move_on(const std::string& problem) {
    {
      const std::scoped_lock lock(all_.mutex_);
      all_.effort_.reconnects += feed_ ? 1U : 0U;
      all_.effort_.last_problem = fmt::format("node{}: {}", member_, problem);
      all_.settle(clock_.now());
    }
    if (!std::exchange(feed_, nullptr)) {
      std::this_thread::sleep_for(kRedialPause);
      waited_ += kRedialPause;
    }
    if (const std::vector<std::uint32_t> members = all_.cluster_.members(); !members.empty()) {
      const auto next = std::ranges::upper_bound(members, member_);
      member_ = next == members.end() ? members.front() : *next;
    }
  }

  /// None: each watcher resumes where it was.
  std::optional<std::uint64_t> probing_revision() {
    const std::uint64_t latest = all_.log_->latest();
    const std::uint64_t recent = latest - std::exchange(latest_at_opening_, latest);
    if (all_.from_ == WatchFrom::kFuture) {
      return latest + 2 + recent / 2;  // The load gets there before the next opening.
    }
    const std::scoped_lock lock(all_.mutex_);
    return all_.from_ == WatchFrom::kOldest
               ? std::optional(std::max(all_.cluster_.compacted(), all_.check_.oldest_revision()))
               : std::nullopt;
  }

  Result<void> open_all() {
    opened_at_ = clock_.now();
    const auto probing = probing_revision();
    for (auto& [watcher, revision] : next_revision_) {
      revision = probing.value_or(revision);
      TRY(open(watcher));
    }
    return {};
  }

  Result<void> open(std::uint32_t watcher) {
    const std::uint64_t from = next_revision_[watcher];
    {
      const std::scoped_lock lock(all_.mutex_);
      all_.check_.add({WatchNotice::Kind::kOpened, watcher, from, 0, member_, clock_.now()});
    }
    return feed_->watch({.watcher = watcher,
                         .group = all_.groups_[watcher],
                         .from = from,
                         .asks_for_progress = all_.from_ != WatchFrom::kNow},
                        clock_.now() + kFeedSendWait);
  }

  Result<void> exchange() {
    const TimePoint before = clock_.now();
    feed_->wait(kFeedWait);
    const load::Duration waited = std::min<load::Duration>(clock_.now() - before, kFeedWait);
    waited_ += waited;
    notices_.clear();
    const auto stamp = feed_->receive(notices_, before + kFeedSendWait);
    const TimePoint now = clock_.now();
    const TimePoint arrival = stamp ? stamps_.to_monotonic(*stamp, now).value_or(now) : now;
    // The timestamp is that of the last byte. Earlier ones came while the thread was away.
    deliver(arrival, std::max(now - arrival, now - std::exchange(read_at_, now) - waited));
    if (!stamp) {
      return Error{stamp.error()};
    }
    if (all_.from_ != WatchFrom::kNow) {
      return now - opened_at_ >= kReopenEvery ? open_all() : Result<void>();
    }
    for (const WatchNotice& notice : notices_) {
      TRY(notice.kind == WatchNotice::Kind::kCompacted ? open(notice.watcher) : Result<void>());
    }
    return is_stuck(now) ? Error{"it was silent although it owed events"} : Result<void>();
  }

  void deliver(TimePoint arrival, load::Duration own_delay) {
    const std::scoped_lock lock(all_.mutex_);
    for (WatchNotice& notice : notices_) {
      notice.member = member_;
      heard_at_ = notice.arrival = arrival;
      all_.check_.add(notice);
      if (notice.kind != WatchNotice::Kind::kProgress) {
        const bool is_event = notice.kind == WatchNotice::Kind::kEvent;
        std::uint64_t& next = next_revision_[notice.watcher];
        next = std::max(next, notice.revision + (is_event ? 1 : 0));
        all_.own_delay_.record(own_delay);
      }
    }
    all_.settle(read_at_);
  }

  bool is_stuck(TimePoint now) {
    const load::Duration patience = std::min(all_.timeout_, kSilenceMax);
    if (now - heard_at_ < patience) {
      return false;
    }
    const std::scoped_lock lock(all_.mutex_);
    return std::ranges::any_of(next_revision_, [&](const auto& each) {
      return now - all_.check_.owed_since(each.first).value_or(now) >= patience;
    });
  }

  Watchers& all_;
  std::uint32_t member_;
  std::map<std::uint32_t, std::uint64_t> next_revision_;  ///< By watcher.
  std::unique_ptr<drivers::WatchFeed> feed_;              ///< Null while it is not connected.
  std::vector<WatchNotice> notices_;
  MonotonicClock clock_;
  load::KernelStamps stamps_{clock_};
  std::uint64_t latest_at_opening_ = all_.cluster_.revision;
  TimePoint opened_at_;
  TimePoint read_at_;
  TimePoint heard_at_;
  load::Duration waited_{0};
};

Watchers::Watchers(const RunPlan& plan, const ObjectsPlan& objects, Cluster cluster)
    : from_(objects.watch_from),
      timeout_(plan.timeout),
      cluster_(std::move(cluster)),
      groups_(watched_groups(plan, objects)),
      log_(std::make_shared<load::WriteLog>(cluster_.revision)),
      check_(check_options(plan, objects, cluster_.revision)),
      own_delay_(kRetentionMin) {}

Watchers::~Watchers() = default;

Result<void> Watchers::start() {
  for (const std::uint32_t member : cluster_.members()) {
    if (feeds_.size() < count()) {
      feeds_.push_back(std::make_unique<Feed>(*this, member));
    }
  }
  if (feeds_.empty()) {
    return Error{"no member responds"};
  }
  for (std::uint32_t watcher = 0; watcher < count(); ++watcher) {
    feeds_[watcher % feeds_.size()]->add(watcher);
  }
  for (const auto& feed : feeds_) {
    TRY(feed->establish());
    threads_.emplace_back([&each = *feed](const std::stop_token& stop) { each.run(stop); });
  }
  return {};
}

void Watchers::settle(TimePoint now) {
  if (now - settled_at_ >= kSettleEvery) {
    settled_at_ = now;
    check_.settle(log_->take(), now);
  }
}

void Watchers::finish(load::Duration patience, const Signals& signals) {
  MonotonicClock clock;
  std::uint64_t matched = 0;
  for (TimePoint deadline = clock.now() + patience;
       from_ == WatchFrom::kNow && clock.now() < deadline && !signals.abandoning();
       std::this_thread::sleep_for(kSettleEvery)) {
    const std::scoped_lock lock(mutex_);
    check_.settle(log_->take(), clock.now());
    bool is_owed = false;
    for (std::uint32_t watcher = 0; watcher < count(); ++watcher) {
      is_owed = is_owed || check_.owed_since(watcher);
    }
    if (!is_owed) {
      break;
    }
    if (std::exchange(matched, check_.totals().matched) != check_.totals().matched) {
      deadline = clock.now() + patience;
    }
  }
  threads_.clear();
  feeds_.clear();
  check_.settle(log_->take(), clock.now());
  check_.finish(clock.now());
  effort_.delay_p99 = own_delay_.at(load::kP99).value_or(load::Duration{0});
}

}  // namespace raftperf::run
