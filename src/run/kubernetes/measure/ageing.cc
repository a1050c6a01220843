// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/ageing.h"

#include <algorithm>
#include <cmath>
#include <thread>

#include "kubernetes/measure/preload_progress.h"
#include "kubernetes/measure/stores.h"
#include "measure/node_logs.h"

namespace raftperf::run {
namespace {

using Clock = std::chrono::steady_clock;
using Seconds = std::chrono::duration<double>;

class Ageing {
 public:
  Ageing(const SessionContext& context, load::Objects& objects)
      : context_(context), objects_(objects), mix_(context.load.workload.mix) {}

  Result<std::uint64_t> age() {
    TRY_ASSIGN(store_, open_store(context_));
    std::uint64_t total = 0;
    for (std::size_t group = 0; group < mix_.groups.size(); ++group) {
      total += mix_.old_revisions(group);
    }
    PreloadProgress progress(context_, total, "old revisions");
    // A compaction keeps the history since the one before it.
    const ObjectsPlan& plan = context_.plan.objects;
    const double compacted = std::clamp(
        Seconds(plan.history + plan.first_compaction - plan.compact_every) / plan.history, 0.0,
        1.0);
    TRY(write_history(0, compacted, progress));
    TRY_ASSIGN(const std::uint64_t first_compaction, store_->revision());
    TRY(write_history(compacted, 1, progress));
    // etcd commits to its database after it has acknowledged, which would stall the first requests.
    std::this_thread::sleep_for(std::chrono::seconds{1});
    const auto leased = std::ranges::find(mix_.shares, load::Verb::kLease, &load::Share::verb);
    TRY(leased == mix_.shares.end() ? Result<void>() : stagger_leases(*leased));
    return first_compaction;
  }

 private:
  /// Writes the part of the history between two fractions of its length.
  Result<void> write_history(double from, double to, PreloadProgress& progress) {
    for (std::size_t index = 0; index < mix_.groups.size(); ++index) {
      const auto all = static_cast<double>(mix_.old_revisions(index));
      auto left = static_cast<std::uint64_t>(std::round(all * to) - std::round(all * from));
      while (left > 0) {
        TRY_ASSIGN(const std::uint64_t written,
                   rewrite(static_cast<std::uint16_t>(index), left, 0));
        left -= written == 0 ? left : written;
        TRY(progress.add(written));
      }
    }
    return {};
  }

  /// Leases expire as often as the load grants them. The first does so in any run, late enough to
  /// be apart from its compaction and its lists.
  Result<void> stagger_leases(const load::Share& share) {
    const load::ScheduleOptions& schedule = context_.load.schedule;
    const double keys_per_s = schedule.rate.per_second() * share.weight / mix_.total_weight();
    const double every_s =
        std::clamp(static_cast<double>(mix_.keys_per_lease) / keys_per_s, 1.0, 60.0);
    const auto keys = static_cast<std::uint64_t>(std::ceil(keys_per_s * every_s));
    const double measure_s = Seconds(schedule.measure).count();
    const double first_s = std::min(every_s, 0.75 * measure_s);
    const auto count = std::min(static_cast<std::uint64_t>((measure_s - first_s) / every_s) + 1,
                                mix_.groups[share.group].objects / keys);
    for (std::uint64_t i = count; i-- > 0;) {  // The next to expire is granted last.
      const auto ttl = std::chrono::ceil<std::chrono::seconds>(
          schedule.warmup + Seconds(first_s + static_cast<double>(i) * every_s));
      TRY(put_on_lease(share.group, keys, ttl));
    }
    return {};
  }

  Result<void> put_on_lease(std::uint16_t group, std::uint64_t keys, std::chrono::seconds ttl) {
    const std::uint64_t lease = objects_.with_leases(
        [&](load::Leases& leases) { return leases.add(keys, ttl, Clock::now()); });
    TRY(store_->grant(lease, ttl));
    objects_.with_leases([lease](load::Leases& leases) { leases.confirm(lease, Clock::now()); });
    for (std::uint64_t left = keys; left > 0;) {
      TRY_ASSIGN(const std::uint64_t written, rewrite(group, left, lease));
      left -= written == 0 ? left : written;
    }
    return context_.load_signals->stopping() ? Error::interrupted("interrupted") : Result<void>();
  }

  /// One batch of at most `count` objects. Returns their number.
  Result<std::uint64_t> rewrite(std::uint16_t index, std::uint64_t count, std::uint64_t lease) {
    const load::Group& group = mix_.groups[index];
    const std::vector<std::uint64_t> keys =
        objects_.next_keys(index, std::min(count, store_->batch_size(group)));
    TRY_ASSIGN(const std::uint64_t revision, store_->write(group, keys, lease));
    objects_.rewritten(index, keys, revision, lease);
    return std::uint64_t{keys.size()};
  }

  const SessionContext& context_;
  load::Objects& objects_;
  const load::Mix& mix_;
  std::unique_ptr<drivers::ObjectStore> store_;
};

}  // namespace

Result<std::uint64_t> age_objects(const SessionContext& context, load::Objects& objects) {
  const auto aged = Ageing(context, objects).age();
  return aged ? aged
              : Error::unavailable("cannot preload the history: " +
                                   without_known_credentials(context, aged.error()));
}

}  // namespace raftperf::run
