// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/watchers.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <utility>

#include "base/collections.h"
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

/// The group of each watcher; none: all keys. The watchers of one group go to the members in turn.
std::vector<std::optional<std::uint16_t>> watcher_groups(const load::Mix& mix,
                                                         const ObjectsPlan& objects) {
  std::vector<std::optional<std::uint16_t>> watchers(objects.watchers);
  for (std::size_t i = 0; i < mix.groups.size(); ++i) {
    watchers.insert(watchers.end(), mix.groups[i].watched ? mix.watchers_per_group : 0,
                    static_cast<std::uint16_t>(i));
  }
  return watchers;
}

load::WatchCheck::Options check_options(const RunPlan& plan, const ObjectsPlan& objects,
                                        const Watchers::Cluster& cluster) {
  const load::Mix& mix = plan.workload.mix;
  const auto method = plan.driver.settings.find("method");
  load::WatchCheck::Options options{
      .watchers = watcher_groups(mix, objects),
      .revision = cluster.revision,
      .retention = std::max(kRetentionMin, 3 * plan.timeout),
      .records_lag = objects.watch_from == WatchFrom::kNow,
      .writes_one_key = !mix.empty() || (method != plan.driver.settings.end() &&
                                         method->second.ends_with("KV/Put")),
      .has_leases = mix.weight_of(load::Verb::kLease) > 0,
      .has_earlier_writes = cluster.has_earlier_writes};
  for (const load::Group& group : mix.groups) {
    options.groups.push_back(group.name);
  }
  return options;
}

std::vector<std::string> watched_groups(const load::Mix& mix, const ObjectsPlan& objects) {
  return to_vector<std::string>(watcher_groups(mix, objects), [&](const auto& group) {
    return group ? mix.groups[*group].name : "";
  });
}

}  // namespace

/// One connection and the watchers on it.
class Watchers::Feed {
 public:
  Feed(Watchers& all, std::uint32_t member) : all_(all), member_(member) {}

  void add(std::uint32_t watcher) { positions_[watcher].next = all_.cluster_.revision + 1; }

  Result<void> establish() {
    TRY(connect());
    TRY(all_.from_ == WatchFrom::kNow ? resume_all() : restart_all());
    for (const TimePoint deadline = clock_.now() + kEstablishWait; !feed_->is_established();) {
      TRY(clock_.now() < deadline ? exchange() : Error::unavailable("no response"));
    }
    return {};
  }

  void run(const std::stop_token& stop) {
    const TimePoint began = read_at_ = clock_.now();
    waited_ = {};
    while (!stop.stop_requested()) {
      if (const auto done = feed_ ? exchange() : reconnect(); !done) {
        move_on(done.error());
      }
    }
    const std::scoped_lock lock(all_.mutex_);
    const std::chrono::duration<double> length = clock_.now() - began;
    all_.effort_.busy_share = std::max(all_.effort_.busy_share, 1 - waited_ / length);
    all_.effort_.cpu_time += thread_cpu_time();
  }

 private:
  struct Position {
    std::uint64_t next = 0;  ///< The revision from which the watcher resumes.
    TimePoint quiet_since{};
  };

  Result<void> connect() {
    dialled_at_ = clock_.now();
    auto connected = all_.cluster_.connect(member_);
    heard_at_ = read_at_ = clock_.now();
    waited_ += read_at_ - dialled_at_;
    TRY_ASSIGN(feed_, std::move(connected));
    return {};
  }

  /// A member without a leader accepts the connection and refuses the streams, again and again.
  Result<void> reconnect() {
    const auto pause = std::max<load::Duration>(0s, dialled_at_ + kRedialPause - clock_.now());
    std::this_thread::sleep_for(pause);
    waited_ += pause;
    TRY(connect());
    return resume_all();
  }

  void move_on(const std::string& problem) {
    {
      const std::scoped_lock lock(all_.mutex_);
      all_.effort_.reconnects += feed_ ? 1U : 0U;
      all_.effort_.last_problem = fmt::format("node{}: {}", member_, problem);
      all_.settle(clock_.now());
    }
    feed_.reset();
    if (const std::vector<std::uint32_t> members = all_.cluster_.members(); !members.empty()) {
      const auto next = std::ranges::upper_bound(members, member_);
      member_ = next == members.end() ? members.front() : *next;
    }
  }

  std::uint64_t probing_revision() {
    const std::uint64_t latest = all_.log_->latest();
    const std::uint64_t recent = latest - std::exchange(latest_at_opening_, latest);
    if (all_.from_ == WatchFrom::kFuture) {
      return latest + 2 + recent / 2;  // The load gets there before the next opening.
    }
    const std::scoped_lock lock(all_.mutex_);
    return std::max(all_.cluster_.compacted(), all_.check_.oldest_revision(clock_.now()));
  }

  /// A stream is replaced only once it has caught up, or its silence would go unnoticed.
  bool may_restart(TimePoint now) {
    if (all_.from_ == WatchFrom::kNow || now - restarted_at_ < kReopenEvery) {
      return false;
    }
    const std::scoped_lock lock(all_.mutex_);
    const std::uint64_t goal = goal_.value_or(all_.check_.latest_revision());
    goal_ = goal;
    return !all_.load_has_ended_ && std::ranges::all_of(positions_, [&](const auto& each) {
      return all_.check_.has_passed(each.first, goal);
    });
  }

  Result<void> restart_all() {
    restarted_at_ = clock_.now();
    goal_.reset();
    const std::uint64_t from = probing_revision();
    for (auto& [watcher, position] : positions_) {
      position.next = from;
      TRY(open(watcher, WatchNotice::Kind::kRestarted));
    }
    return {};
  }

  Result<void> resume_all() {
    for (const auto& [watcher, position] : positions_) {
      TRY(open(watcher, WatchNotice::Kind::kOpened));
    }
    return {};
  }

  Result<void> open(std::uint32_t watcher, WatchNotice::Kind kind) {
    Position& position = positions_[watcher];
    position.quiet_since = clock_.now();
    {
      const std::scoped_lock lock(all_.mutex_);
      all_.check_.add({kind, watcher, position.next, 0, member_, clock_.now()});
    }
    return feed_->watch({.watcher = watcher,
                         .group = all_.groups_[watcher],
                         .from = position.next,
                         .asks_for_progress = kind == WatchNotice::Kind::kRestarted},
                        clock_.now() + kFeedSendWait);
  }

  /// Early enough for an answer before a silent member is left: it proves a lost event.
  Result<void> ask_the_quiet(TimePoint now) {
    const load::Duration quiet_max = patience() * 4 / 5;
    if (now - asked_at_ < quiet_max / 20) {
      return {};
    }
    asked_at_ = now;
    for (auto& [watcher, position] : positions_) {
      if (now - position.quiet_since >= quiet_max) {
        position.quiet_since = now;
        TRY(feed_->ask_for_progress(watcher, now + kFeedSendWait));
      }
    }
    return {};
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
      return stamp.failure();
    }
    for (const WatchNotice& notice : notices_) {
      if (notice.kind == WatchNotice::Kind::kCompacted) {
        TRY(open(notice.watcher, WatchNotice::Kind::kOpened));
      }
    }
    if (is_stuck(now)) {
      return Error::unavailable("it was silent although it owed events");
    }
    return may_restart(now) ? restart_all() : ask_the_quiet(now);
  }

  void deliver(TimePoint arrival, load::Duration own_delay) {
    const std::scoped_lock lock(all_.mutex_);
    for (WatchNotice& notice : notices_) {
      notice.member = member_;
      notice.arrival = arrival;
      all_.check_.add(notice);
      Position& position = positions_[notice.watcher];
      const bool is_compacted = notice.kind == WatchNotice::Kind::kCompacted;
      position.next = std::max(position.next, notice.revision + (is_compacted ? 0 : 1));
      if (notice.kind != WatchNotice::Kind::kProgress) {
        heard_at_ = position.quiet_since = arrival;
        all_.own_delay_.record(own_delay);
      }
    }
    all_.settle(read_at_);
  }

  [[nodiscard]] load::Duration patience() const { return std::min(all_.timeout_, kSilenceMax); }

  bool is_stuck(TimePoint now) {
    if (now - heard_at_ < patience()) {
      return false;
    }
    const std::scoped_lock lock(all_.mutex_);
    return std::ranges::any_of(positions_, [&](const auto& each) {
      return now - all_.check_.owed_since(each.first).value_or(now) >= patience();
    });
  }

  Watchers& all_;
  std::uint32_t member_;
  std::map<std::uint32_t, Position> positions_;  ///< Each watcher's position.
  std::unique_ptr<drivers::WatchFeed> feed_;     ///< Null while it is not connected.
  std::vector<WatchNotice> notices_;
  MonotonicClock clock_;
  load::KernelStamps stamps_{clock_};
  std::uint64_t latest_at_opening_ = all_.cluster_.revision;
  std::optional<std::uint64_t> goal_;  ///< What the streams must pass before they are replaced.
  TimePoint restarted_at_;
  TimePoint dialled_at_;
  TimePoint asked_at_;
  TimePoint read_at_;
  TimePoint heard_at_;
  load::Duration waited_{0};
};

Watchers::Watchers(const RunPlan& plan, const ObjectsPlan& objects, Cluster cluster)
    : from_(objects.watch_from),
      timeout_(plan.timeout),
      cluster_(std::move(cluster)),
      groups_(watched_groups(plan.workload.mix, objects)),
      log_(std::make_shared<load::WriteLog>(cluster_.revision)),
      check_(check_options(plan, objects, cluster_)),
      own_delay_(kRetentionMin) {}

Watchers::~Watchers() = default;

Result<void> Watchers::start() {
  for (const std::uint32_t member : cluster_.members()) {
    if (feeds_.size() < count()) {
      feeds_.push_back(std::make_unique<Feed>(*this, member));
    }
  }
  if (feeds_.empty()) {
    return Error::unavailable("no member responds");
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

void Watchers::take_recent_lag(const std::function<void(const load::Histogram&)>& take) {
  const std::scoped_lock lock(mutex_);
  check_.lag().take_recent(take);
}

void Watchers::finish(load::Duration patience, const Signals& signals) {
  MonotonicClock clock;
  std::uint64_t matched = 0;
  for (TimePoint deadline = clock.now() + patience; clock.now() < deadline && !signals.abandoning();
       std::this_thread::sleep_for(kSettleEvery)) {
    const std::scoped_lock lock(mutex_);
    load_has_ended_ = true;
    load::WriteLog::Settled settled = log_->take();
    settled.revision = std::numeric_limits<std::uint64_t>::max();  // No write is to come.
    check_.settle(settled, clock.now());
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
  check_.judge_previous_values(cluster_.is_stored);
  effort_.delay_p99 = own_delay_.at(load::kP99).value_or(load::Duration{0});
}

}  // namespace raftperf::run
