// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/lease_hook.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>
#include <utility>

#include "base/units.h"
#include "kubernetes/measure/stores.h"
#include "measure/node_logs.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

class LeaseHook final : public SessionHook {
 public:
  LeaseHook(SessionState& state, SharedObjects shared, std::uint16_t group)
      : state_(state), shared_(std::move(shared)), group_(group) {}

  Result<void> cluster_ready() override {
    const load::ScheduleOptions& schedule = state_.load.schedule;
    if (state_.plan.objects.history > 0s || state_.plan.auto_warmup ||
        state_.load.workload.mix.lease_ttl < schedule.warmup + schedule.measure) {
      thread_ = std::jthread([this](const std::stop_token& stop) { follow(stop); });
    }
    return {};
  }

  void after_load(const RunResult& /*result*/, load::Surroundings& /*surroundings*/) override {
    thread_ = {};
    const load::Objects::Expiry expiry = shared_->objects->expiry(watched_since_, watched_until_);
    const auto ns = [](const std::optional<load::Duration>& time) {
      return time ? std::optional<std::int64_t>(time->count()) : std::nullopt;
    };
    state_.record.leases = {.granted = expiry.leases,
                            .keys_expired = expiry.expired,
                            .keys_overdue = expiry.overdue,
                            .late_p50_ns = ns(expiry.late_p50),
                            .late_p99_ns = ns(expiry.late_p99),
                            .late_max_ns = ns(expiry.late_max)};
    // The members cannot be compared while keys expire. After a failure the comparison says so.
    (void)revoke_before(Clock::now() + 1min);
  }

  std::string clean_up() override {
    thread_ = {};
    const auto revoked = shared_->objects ? revoke_before(load::kNever) : Result<void>();
    return revoked ? ""
                   : fmt::format("leases, which expire within {}: {}",
                                 format_duration(state_.load.workload.mix.lease_ttl),
                                 without_known_credentials(state_, revoked.error()));
  }

 private:
  using Clock = std::chrono::steady_clock;

  void follow(const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      if (!watch_deletions(stop)) {
        std::this_thread::sleep_for(100ms);
      }
    }
  }

  /// From the present on: catching up after a failure would cost the member, and date nothing.
  Result<void> watch_deletions(const std::stop_token& stop) {
    constexpr auto kPatience = 3s;
    const std::vector<load::Group>& groups = state_.load.workload.mix.groups;
    TRY_ASSIGN(const auto store, open_store(state_));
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
          return Error{"it fell behind a compaction"};
        }
        if (notice.change == load::KeyChange::kDeletion && notice.group == group_) {
          shared_->objects->deleted(group_, notice.key, now);
        }
      }
    }
    return {};
  }

  Result<void> revoke_before(load::TimePoint time) {
    load::Objects& objects = *shared_->objects;
    const std::vector<std::uint64_t> numbers = objects.with_leases(
        [time](const load::Leases& leases) { return leases.expiring_before(time); });
    if (numbers.empty()) {
      return {};
    }
    TRY_ASSIGN(const auto store, open_store(state_));
    for (const std::uint64_t number : numbers) {
      objects.with_leases([number](load::Leases& leases) { leases.expire_now(number); });
      TRY(store->revoke(number));
      objects.with_leases([number](load::Leases& leases) { leases.end(number); });
    }
    return {};
  }

  SessionState& state_;
  SharedObjects shared_;
  std::uint16_t group_;
  // The latest stretch without a gap. They are the thread's until it has ended.
  load::TimePoint watched_since_ = load::kNever;
  load::TimePoint watched_until_;
  std::jthread thread_;
};

}  // namespace

std::unique_ptr<SessionHook> make_lease_hook(SessionState& state, const SharedObjects& shared) {
  const std::vector<load::Share>& shares = state.load.workload.mix.shares;
  const auto leased = std::ranges::find(shares, load::Verb::kLease, &load::Share::verb);
  return leased == shares.end() ? nullptr
                                : std::make_unique<LeaseHook>(state, shared, leased->group);
}

}  // namespace raftperf::run
