// SPDX-License-Identifier: Apache-2.0
#include "measure/quota_guard.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "engine/preload.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;
using cluster::NodeView;
using cluster::Storage;

constexpr double kLimitPercent = 75;
constexpr double kMiB = 1024.0 * 1024.0;
// A revision holds key, value and metadata, in B+ tree pages that are partly empty.
constexpr double kRevisionOverhead = 48;
constexpr double kPageFactor = 1.5;
// A cluster that compacts, as Kubernetes does every five minutes, can take a longer run.
constexpr double kPlannedMaxS = 600;
// etcd commits its backend every 100 ms, so the reported size lacks the latest entries.
constexpr double kSizeLagS = 0.3;
// With room for fewer writes, one interval of the regular monitor could use up the margin.
constexpr double kFewWrites = 20'000;
constexpr auto kTick = 10ms;
constexpr auto kSizeTimeout = 2s;

constexpr std::string_view kAlarm =
    "etcd has the NOSPACE alarm and refuses all writes (database space exceeded); repair it with "
    "`etcdctl compact REVISION`, `etcdctl defrag --cluster --command-timeout 5m` and "
    "`etcdctl alarm disarm`";

/// What one revision of so many bytes takes. A leaf has at least two entries, in whole pages.
double stored_bytes(double entry) {
  constexpr double kPage = 4096;
  const double half_a_leaf = 3 * entry > kPage ? std::ceil(2 * entry / kPage) * kPage / 2 : 0;
  return std::max(kPageFactor * entry, half_a_leaf);
}

double quota_limit_of(const Storage& storage) {
  return static_cast<double>(storage.quota_bytes) * kLimitPercent / 100;
}

double room_in(const Storage& storage) {
  return quota_limit_of(storage) - static_cast<double>(storage.bytes);
}

std::string usage_of(const Storage& storage) {
  return fmt::format(
      "{:.1f} MiB of its {}{:.1f} MiB quota", static_cast<double>(storage.bytes) / kMiB,
      storage.quota_assumed ? "assumed " : "", static_cast<double>(storage.quota_bytes) / kMiB);
}

double planned_operations(const load::ScheduleOptions& schedule) {
  const double warmup_s = load::seconds(schedule.warmup);
  const double measure_s = load::seconds(schedule.measure);
  double mean_per_s = schedule.changes.empty() ? schedule.rate.per_second() : 0;
  for (const load::RateChange& change : schedule.changes) {
    mean_per_s += (change.from.per_second() + change.to.per_second()) / 2 /
                  static_cast<double>(schedule.changes.size());
  }
  double all = schedule.rate.per_second() * warmup_s + mean_per_s * measure_s;
  if (schedule.recorded) {
    all = static_cast<double>(schedule.recorded->count_before(schedule.warmup + schedule.measure));
  }
  return all * kPlannedMaxS / std::max(kPlannedMaxS, warmup_s + measure_s);
}

/// The size is that of the node with the least room, as if its limit were `limit`. `limits` are
/// the nodes' own, where known. None if no node responds.
std::optional<SizeForecast::Sample> sample_of(const std::vector<NodeView>& nodes,
                                              const std::map<std::size_t, double>& limits,
                                              double limit, double now_s) {
  SizeForecast::Sample sample{.at_s = now_s};
  bool responds = false;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (const NodeView& node = nodes[i]; node.last) {
      const double bytes = static_cast<double>(node.last->database_bytes) + limit -
                           (limits.contains(i) ? limits.at(i) : limit);
      responds = responds || node.contact == NodeView::Contact::kAnswers;
      sample.bytes = std::max(sample.bytes, static_cast<std::uint64_t>(std::max(0.0, bytes)));
      sample.commit_index = std::max(sample.commit_index, node.last->commit_index);
      sample.applied_index = std::max(sample.applied_index, node.last->applied_index);
    }
  }
  return responds ? std::optional(sample) : std::nullopt;
}

}  // namespace

GrowthEstimate estimate_growth(const RunPlan& plan, std::size_t prefix_bytes) {
  const auto key_bytes =
      static_cast<double>(std::max<std::size_t>(prefix_bytes, plan.workload.key_size));
  const auto per_value = [key_bytes](std::uint32_t size) {
    return stored_bytes(key_bytes + kRevisionOverhead + size);
  };
  const double per_deletion = per_value(0);
  const load::Mix& mix = plan.workload.mix;
  const load::WorkloadOptions state = state_plan(plan).workload;
  double per_write = mix.empty() ? per_value(plan.workload.value_size) : 0;
  for (const load::Share& share : mix.shares) {
    const bool has_value = !is_read(share.verb) && share.verb != load::Verb::kDelete;
    per_write += per_value(has_value ? mix.groups[share.group].value_size : 0) * share.weight /
                 mix.total_weight();
  }
  double stored = static_cast<double>(state.keys) * per_value(state.value_size);
  for (std::size_t i = 0; i < mix.groups.size(); ++i) {
    stored += static_cast<double>(mix.groups[i].objects + mix.old_revisions(i)) *
              per_value(mix.groups[i].value_size);
  }
  const auto objects = static_cast<double>(mix.objects() + state.keys);
  GrowthEstimate growth{
      .per_write = per_write,
      .in_flight = plan.workload.read_percent == 100 ? 0 : per_write * plan.outstanding,
      .preload = (per_write + per_deletion) * static_cast<double>(keys_to_preload(plan)) +
                 per_deletion * objects + stored,
      .per_deletion = per_deletion,
      .keys = static_cast<double>(plan.key_count()) + objects};
  if (plan.mode == load::LoadMode::kOpen) {
    const double one_second = std::max(plan.schedule.highest_rate().per_second(),
                                       static_cast<double>(plan.schedule.burst));
    const double write_share = 1 - plan.workload.read_percent / 100.0;
    growth.in_flight = std::min(growth.in_flight, per_write * write_share * one_second);
    growth.planned = per_write * write_share * planned_operations(plan.schedule);
  }
  return growth;
}

Result<void> check_room(const Storage& storage, const GrowthEstimate& growth) {
  if (storage.full) {
    return Error::unsupported(std::string(kAlarm));
  }
  const double needed = growth.preload + growth.planned + growth.in_flight;
  if (needed >= room_in(storage)) {
    return Error::unsupported(
               "this run needs about {:.1f} MiB, but the database of {} uses {} and raftperf stays "
               "below {} %",
               needed / kMiB, storage.member, usage_of(storage), kLimitPercent)
        .advise(advice_for(conclude::definition_of("quota"), conclude::kAlways));
  }
  return {};
}

void SizeForecast::add(const Sample& sample) {
  if (recent_.empty()) {
    first_index_ = sample.commit_index;
  }
  recent_.push_back(sample);
  while (recent_.size() > 1 && recent_[1].at_s <= sample.at_s - kSizeLagS) {
    recent_.pop_front();
  }
  const Sample& oldest = recent_.front();
  const auto entries =
      static_cast<double>(sample.commit_index - std::min(sample.commit_index, oldest.commit_index));
  peak_bytes_per_s_ =
      std::max(peak_bytes_per_s_,
               entries * growth_.per_write / std::max(kSizeLagS, sample.at_s - oldest.at_s));
}

double SizeForecast::bytes_at(double now_s) const {
  if (recent_.empty()) {
    return 0;
  }
  const Sample& last = recent_.back();
  const auto unreported = static_cast<double>(
      last.commit_index - std::min(last.commit_index, recent_.front().applied_index));
  const auto written =
      static_cast<double>(last.commit_index - std::min(last.commit_index, first_index_));
  return static_cast<double>(last.bytes) + std::min(written, growth_.keys) * growth_.per_deletion +
         unreported * growth_.per_write + growth_.in_flight +
         peak_bytes_per_s_ * (now_s - last.at_s);
}

Result<std::unique_ptr<QuotaGuard>> QuotaGuard::start(const cluster::StatusSource& source,
                                                      const cluster::Endpoints& nodes,
                                                      const GrowthEstimate& growth,
                                                      const cluster::Monitor& monitor,
                                                      const Signals& user) {
  TRY_ASSIGN(auto probes, cluster::make_probes(source, nodes));
  std::unique_ptr<QuotaGuard> guard(new QuotaGuard(std::move(probes), monitor));
  TRY_ASSIGN(const auto storage, guard->read_storage());
  if (!storage) {
    return std::unique_ptr<QuotaGuard>();
  }
  TRY(check_room(*storage, growth));
  guard->before_ = *storage;
  const double margin = static_cast<double>(storage->quota_bytes) - quota_limit_of(*storage);
  if (margin < std::min(kFewWrites * growth.per_write, 256 * kMiB)) {
    TRY_ASSIGN(guard->fast_monitor_,
               cluster::Monitor::start(source, nodes, guard->unused_events_, {.interval = kTick}));
  }
  guard->thread_ =
      std::jthread([self = guard.get(), growth, limits = guard->limits_, &user](
                       const std::stop_token& stop) { self->watch(stop, growth, limits, user); });
  return guard;
}

Result<std::optional<Storage>> QuotaGuard::read_storage() {
  const std::vector<NodeView> views = monitor_.nodes();
  const bool all_silent = std::ranges::all_of(
      views, [](const NodeView& view) { return view.contact == NodeView::Contact::kSilent; });
  std::optional<Storage> worst;
  std::string problem;
  for (std::size_t i = 0; i < probes_.size(); ++i) {
    if (views[i].contact == NodeView::Contact::kSilent && !all_silent) {
      continue;
    }
    const auto read = probes_[i]->storage(kSizeTimeout);
    if (!read) {
      problem = read.error();
    } else if (const std::optional<Storage>& node = *read) {
      const Storage others = worst.value_or(*node);
      worst = room_in(*node) < room_in(others) ? *node : others;
      limits_[i] = quota_limit_of(*node);
      worst->full = node->full || others.full;
    }
  }
  if (!worst && !problem.empty()) {
    return Error::unavailable("cannot read the database size: " + problem);
  }
  return worst;
}

void QuotaGuard::watch(const std::stop_token& stop, const GrowthEstimate& growth,
                       const std::map<std::size_t, double>& limits, const Signals& user) {
  const cluster::Monitor& monitor = fast_monitor_ ? *fast_monitor_ : monitor_;
  SizeForecast forecast(growth);
  const auto began = std::chrono::steady_clock::now();
  while (!stop.stop_requested()) {
    const double now_s = load::seconds(std::chrono::steady_clock::now() - began);
    if (const auto sample = sample_of(monitor.nodes(), limits, quota_limit_of(before_), now_s)) {
      forecast.add(*sample);
    }
    if (const double bytes = forecast.bytes_at(now_s);
        !tripped() && bytes >= quota_limit_of(before_)) {
      tripped_at_bytes_ = bytes;
    }
    if (user.abandoning()) {
      signals_.abandon();
    } else if (user.stopping() || tripped()) {
      signals_.stop();
    }
    std::this_thread::sleep_for(kTick);
  }
}

load::Finding QuotaGuard::finding() const {
  return {.code = "quota",
          .measured = 100 * tripped_at_bytes_ / static_cast<double>(before_.quota_bytes),
          .limit = kLimitPercent,
          .unit = "%"};
}

std::string QuotaGuard::describe_growth() {
  const auto read = read_storage();
  if (!read) {
    return "the database grew by an unknown amount; " + read.error();
  }
  const Storage after = read->value_or(before_);
  has_grown_ = static_cast<double>(after.bytes) >= static_cast<double>(before_.bytes) + kMiB / 20;
  return fmt::format("the database grew by {:.1f} MiB to {}; {}",
                     static_cast<double>(after.bytes - std::min(after.bytes, before_.bytes)) / kMiB,
                     usage_of(after),
                     after.full ? kAlarm : "the history stays until the cluster is compacted");
}

}  // namespace raftperf::run
