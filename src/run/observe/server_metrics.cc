// SPDX-License-Identifier: Apache-2.0
#include "observe/server_metrics.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "drivers/http/metrics_probe.h"
#include "record/stall_record.h"

namespace raftperf::observe {
namespace {

using drivers::metric_value;

constexpr double kValueMax = 0x1p62;
// A sync is an event if it is slow for any disk, and far slower than the node's others.
constexpr double kSlowSyncMinS = 0.03;
constexpr double kSlowSyncShareMax = 0.5;

/// A value that can be a count, a size or a time.
std::optional<double> amount(std::string_view page, const std::string& name) {
  const auto value = metric_value(page, name);
  return value && *value >= 0 && *value < kValueMax ? value : std::nullopt;
}

std::optional<Timed> read_timed(std::string_view page, const std::string& name) {
  if (name.empty()) {
    return std::nullopt;
  }
  const auto count = amount(page, name + "_count");
  const auto sum = amount(page, name + "_sum");
  if (!count || !sum) {
    return std::nullopt;
  }
  return Timed{.count = *count, .seconds = *sum * cluster::seconds_per_unit(name)};
}

std::optional<std::uint64_t> read_bytes(std::string_view page, const std::string& name) {
  const auto bytes = amount(page, name);
  return bytes ? std::optional(static_cast<std::uint64_t>(*bytes)) : std::nullopt;
}

std::map<double, double> read_buckets(std::string_view page, const std::string& name) {
  std::map<double, double> counts_up_to_s;
  if (!name.empty()) {
    for (const auto& [bound, count] : drivers::metric_buckets(page, name)) {
      counts_up_to_s[bound * cluster::seconds_per_unit(name)] = count;
    }
  }
  return counts_up_to_s;
}

std::optional<double> minus(std::optional<double> to, std::optional<double> from) {
  return to && from && *to >= *from ? std::optional(*to - *from) : std::nullopt;
}

std::optional<Timed> minus(const std::optional<Timed>& to, const std::optional<Timed>& from) {
  if (!to || !from || to->count < from->count || to->seconds < from->seconds) {
    return std::nullopt;
  }
  return Timed{.count = to->count - from->count, .seconds = to->seconds - from->seconds};
}

MetricsSample change_between(const MetricsSample& from, const MetricsSample& to) {
  MetricsSample change = to;
  change.at_s = to.at_s - from.at_s;
  change.syncs = minus(to.syncs, from.syncs);
  change.compactions = minus(to.compactions, from.compactions);
  change.defragmentations = minus(to.defragmentations, from.defragmentations);
  for (const auto buckets : {&MetricsSample::syncs_up_to_s, &MetricsSample::commits_up_to_s}) {
    for (auto& [bound, count] : change.*buckets) {
      const auto earlier = (from.*buckets).find(bound);
      count -= earlier == (from.*buckets).end() ? count : earlier->second;
    }
  }
  change.entries = minus(to.entries, from.entries);
  change.cpu_s = minus(to.cpu_s, from.cpu_s);
  change.network_bytes = minus(to.network_bytes, from.network_bytes);
  return change;
}

bool was_restarted(const MetricsSample& from, const MetricsSample& to) {
  // The start time is derived from the boot time, which moves when the clock is set.
  const bool is_younger =
      from.process_start && to.process_start && *to.process_start > *from.process_start + 1.5;
  return is_younger || (from.syncs && to.syncs && to.syncs->count < from.syncs->count) ||
         (from.cpu_s && to.cpu_s && *to.cpu_s < *from.cpu_s);
}

}  // namespace

std::optional<double> MetricsSample::sync_mean_us() const {
  return syncs && syncs->count > 0 ? std::optional(syncs->seconds * 1e6 / syncs->count)
                                   : std::nullopt;
}

std::optional<SyncBucket> MetricsSample::slowest_syncs() const {
  std::optional<SyncBucket> slowest;
  double below = 0;
  double lower_s = 0;
  double others_s = 0;  // At the middle of their buckets.
  for (const auto& [upper_s, count] : syncs_up_to_s) {
    if (const double own = count - below; syncs && own >= 1 && own < kValueMax) {
      slowest = {.count = own,
                 .over_s = lower_s,
                 .each_s = std::clamp((syncs->seconds - others_s) / own, lower_s, upper_s)};
      others_s += own * (lower_s + upper_s) / 2;
    }
    below = count;
    lower_s = upper_s;
  }
  return slowest;
}

std::optional<double> p99_us(const std::map<double, double>& counts_up_to_s) {
  const double rank = counts_up_to_s.empty() ? 0 : 0.99 * counts_up_to_s.rbegin()->second;
  double below = 0;
  double lower_s = 0;
  for (const auto& [upper_s, count] : counts_up_to_s) {
    if (rank > 0 && count >= rank) {
      return 1e6 * (std::isinf(upper_s)
                        ? lower_s
                        : std::lerp(lower_s, upper_s, (rank - below) / (count - below)));
    }
    below = count;
    lower_s = upper_s;
  }
  return std::nullopt;
}

MetricsSample read_sample(std::string_view page, const cluster::MetricsSource& source,
                          double at_s) {
  MetricsSample sample{.at_s = at_s,
                       .syncs = read_timed(page, source.syncs),
                       .compactions = read_timed(page, source.compactions),
                       .defragmentations = read_timed(page, source.defragmentations),
                       .entries = amount(page, source.entries),
                       .cpu_s = amount(page, source.cpu_seconds),
                       .process_start = amount(page, "process_start_time_seconds"),
                       .defragmenting = amount(page, source.defragmenting).value_or(0) > 0};
  if (sample.syncs) {
    sample.syncs_up_to_s = read_buckets(page, source.syncs);
  }
  sample.commits_up_to_s = read_buckets(page, source.commits);
  for (const std::string& name : source.network_bytes) {
    // A metric with labels has no series until its first use, such as a peer's without peers.
    if (const auto bytes = amount(page, name)) {
      sample.network_bytes = sample.network_bytes.value_or(0) + *bytes;
    }
  }
  sample.resident_bytes = read_bytes(page, source.resident_bytes);
  sample.database_bytes = read_bytes(page, source.database_bytes);
  sample.quota_bytes = read_bytes(page, source.quota_bytes);
  return sample;
}

std::optional<record::NodeSecond> MetricsHistory::add(const MetricsSample& sample) {
  const std::optional<MetricsSample> before = std::exchange(last_, sample);
  if (!before) {
    first_ = sample;
    return std::nullopt;
  }
  if (was_restarted(*before, sample)) {
    restarted_ = true;
    defragmenting_since_.reset();
    return std::nullopt;
  }
  const MetricsSample change = change_between(*before, sample);
  const Span span{.from_s = before->at_s, .to_s = sample.at_s};
  if (change.compactions && change.compactions->count > 0) {
    add_event(record::cause::kCompaction, *change.compactions, span, std::nullopt);
  }
  if (change.defragmentations && change.defragmentations->count > 0) {
    add_event(record::cause::kDefragmentation, *change.defragmentations, span,
              std::exchange(defragmenting_since_, std::nullopt));
  }
  if (const auto slow = change.slowest_syncs(); slow && slow->over_s >= kSlowSyncMinS) {
    const double mean_before_s = before->sync_mean_us().value_or(0) / 1e6;
    if (mean_before_s < kSlowSyncShareMax * slow->over_s) {
      add_event(record::cause::kDiskSync, {.count = 1, .seconds = slow->each_s}, span,
                std::nullopt);
    }
  }
  if (!sample.defragmenting) {
    defragmenting_since_.reset();
  } else if (!defragmenting_since_ && !before->defragmenting) {
    defragmenting_since_ = span;
  }
  record::NodeSecond row{.resident_bytes = sample.resident_bytes,
                         .sync_mean_us = change.sync_mean_us()};
  if (change.at_s > 0 && change.cpu_s) {
    row.cpu_share = *change.cpu_s / change.at_s;
  }
  if (change.at_s > 0 && change.syncs) {
    row.syncs_per_s = change.syncs->count / change.at_s;
  }
  return row;
}

std::optional<MetricsSample> MetricsHistory::change() const {
  if (!first_ || !last_ || last_->at_s <= first_->at_s || restarted_) {
    return std::nullopt;
  }
  return change_between(*first_, *last_);
}

void MetricsHistory::add_event(std::string_view code, Timed timed, Span ended,
                               std::optional<Span> started) {
  Span start{.from_s = ended.from_s - timed.seconds, .to_s = ended.to_s - timed.seconds};
  if (started && started->from_s <= start.to_s && start.from_s <= started->to_s) {
    start = {.from_s = std::max(start.from_s, started->from_s),
             .to_s = std::min(start.to_s, started->to_s)};
  }
  const std::string what =
      timed.count > 1 ? fmt::format("{:.0f} {}s", timed.count, code) : std::string(code);
  events_.push_back({.at_s = (start.from_s + start.to_s) / 2,
                     .node = node_,
                     .code = std::string(code),
                     .detail = fmt::format("{} of {:.3f} s", what, timed.seconds),
                     .length_s = timed.seconds,
                     .uncertainty_s = (start.to_s - start.from_s) / 2});
  if (events_.size() > kEventsMax) {
    events_.erase(std::ranges::min_element(events_, {}, &record::EventRecord::length_s));
  }
}

std::vector<record::EventRecord> MetricsHistory::events() const {
  std::vector<record::EventRecord> events = events_;
  if (first_ && last_ && last_->defragmenting) {
    const Span start = defragmenting_since_.value_or(Span{first_->at_s, first_->at_s});
    const double at_s = (start.from_s + start.to_s) / 2;
    events.push_back({.at_s = at_s,
                      .node = node_,
                      .code = std::string(record::cause::kDefragmentation),
                      .detail = "defragmentation, still running at the end",
                      .length_s = last_->at_s - at_s,
                      .uncertainty_s = (start.to_s - start.from_s) / 2});
  }
  return events;
}

}  // namespace raftperf::observe
