// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/lease_watch.h"

#include <fmt/format.h>

#include <utility>

#include "base/units.h"
#include "kubernetes/measure/stores.h"
#include "measure/node_logs.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

}  // namespace

LeaseWatch::LeaseWatch(const SessionContext& context, load::Objects& objects, std::uint16_t group)
    : context_(context), objects_(objects), group_(group) {
  const load::ScheduleOptions& schedule = context_.load.schedule;
  if (context_.plan.objects.history > 0s || context_.plan.auto_warmup ||
      context_.load.workload.mix.lease_ttl < schedule.warmup + schedule.measure) {
    thread_ = std::jthread([this](const std::stop_token& stop) { follow(stop); });
  }
}

record::LeaseRecord LeaseWatch::finish() {
  thread_ = {};
  const load::Objects::Expiry expiry = objects_.expiry(watched_since_, watched_until_);
  const auto ns = [](const std::optional<load::Duration>& time) {
    return time ? std::optional<std::int64_t>(time->count()) : std::nullopt;
  };
  // The members cannot be compared while keys expire. After a failure the comparison says so.
  (void)revoke_before(Clock::now() + 1min);
  return {.granted = expiry.leases,
          .keys_expired = expiry.expired,
          .keys_overdue = expiry.overdue,
          .late_p50_ns = ns(expiry.late_p50),
          .late_p99_ns = ns(expiry.late_p99),
          .late_max_ns = ns(expiry.late_max)};
}

std::string LeaseWatch::clean_up() {
  thread_ = {};
  const auto revoked = revoke_before(load::kNever);
  return revoked ? ""
                 : fmt::format("leases, which expire within {}: {}",
                               format_duration(context_.load.workload.mix.lease_ttl),
                               without_known_credentials(context_, revoked.error()));
}

void LeaseWatch::follow(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    if (!watch_deletions(stop)) {
      std::this_thread::sleep_for(100ms);
    }
  }
}

Result<void> LeaseWatch::watch_deletions(const std::stop_token& stop) {
  constexpr auto kPatience = 3s;
  const std::vector<load::Group>& groups = context_.load.workload.mix.groups;
  TRY_ASSIGN(const auto store, open_store(context_));
  TRY_ASSIGN(const auto feed, store->open_feed(groups, Clock::now() + kPatience));
  TRY(feed->watch({.group = groups[group_].name, .only_deletions = true},
                  Clock::now() + kPatience));
  std::vector<load::WatchNotice> notices;
  for (bool is_established = false; !stop.stop_requested(); notices.clear()) {
    feed->wait(20ms);
    TRY(feed->receive(notices, Clock::now() + kPatience));
    const load::TimePoint now = Clock::now();
    if (feed->is_established()) {
      watched_since_ = std::exchange(is_established, true) ? watched_since_ : now;
      watched_until_ = now;
    }
    for (const load::WatchNotice& notice : notices) {
      if (notice.kind == load::WatchNotice::Kind::kCompacted) {
        return Error::unavailable("it fell behind a compaction");
      }
      if (notice.change == load::KeyChange::kDeletion && notice.group == group_) {
        objects_.deleted(group_, notice.key, now);
      }
    }
  }
  return {};
}

Result<void> LeaseWatch::revoke_before(load::TimePoint time) {
  const std::vector<std::uint64_t> numbers = objects_.with_leases(
      [time](const load::Leases& leases) { return leases.expiring_before(time); });
  if (numbers.empty()) {
    return {};
  }
  TRY_ASSIGN(const auto store, open_store(context_));
  for (const std::uint64_t number : numbers) {
    objects_.with_leases([number](load::Leases& leases) { leases.expire_now(number); });
    TRY(store->revoke(number));
    objects_.with_leases([number](load::Leases& leases) { leases.end(number); });
  }
  return {};
}

}  // namespace raftperf::run
