// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/watch_hook.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

#include "base/collections.h"
#include "base/numbers.h"
#include "kubernetes/measure/stores.h"
#include "measure/node_logs.h"

namespace raftperf::run {
namespace {

// Below this, a watcher's own delay cannot be told from the length of its wait for input.
constexpr double kWatcherDelayMinUs = 10'000;
constexpr double kWatcherDelayShareMax = 0.25;
constexpr std::chrono::seconds kFeedConnectTimeout{3};
constexpr double kWatcherBusyPercentMax = 80;

record::CheckRecord verdict_of(const record::WatchRecord& watch, const std::string& problem) {
  auto defects = to_vector<std::string>(watch.violations, [&](const auto& each) {
    return each.count > 1 ? fmt::format("{} ({} such cases)", each.example, each.count)
                          : each.example;
  });
  if (!defects.empty()) {
    return {"watches", SafetyStatus::kViolated, fmt::format("{}", fmt::join(defects, "; "))};
  }
  if (watch.undelivered > 0) {
    return {"watches", SafetyStatus::kUndecided,
            fmt::format("{} watch events did not arrive{}", report::count_text(watch.undelivered),
                        problem.empty() ? "" : " (" + problem + ")")};
  }
  if (watch.matched == 0) {
    return {"watches", SafetyStatus::kUndecided, "the watchers received no event"};
  }
  return {
      "watches", SafetyStatus::kOk,
      fmt::format("{} watch events are ordered, unique and complete{}{}",
                  report::count_text(watch.matched),
                  watch.compacted > 0 ? ", apart from those that were compacted first" : "",
                  watch.unchecked > 0
                      ? fmt::format("; {} others match no acknowledged write and were not checked",
                                    report::count_text(watch.unchecked))
                      : "")};
}

std::string lag_csv(const std::vector<load::WatchLag::Second>& seconds) {
  const auto us = [](load::Duration lag) { return static_cast<double>(lag.count()) / 1e3; };
  std::string csv = "second,node,events,p50_us,p99_us,max_us\n";
  for (const load::WatchLag::Second& each : seconds) {
    csv += fmt::format("{},{},{},{:.1f},{:.1f},{:.1f}\n", each.second, each.member, each.events,
                       us(each.p50), us(each.p99), us(each.max));
  }
  return csv;
}

FindingList judge_watchers(std::optional<std::int64_t> lag_ns, const Watchers::Effort& effort) {
  if (!lag_ns) {
    return {};
  }
  const double delay_us = 1e6 * load::seconds(effort.delay_p99);
  const double limit_us =
      std::max(kWatcherDelayMinUs, kWatcherDelayShareMax * static_cast<double>(*lag_ns) / 1e3);
  if (delay_us > limit_us) {
    return {{"watcher_slow", delay_us, limit_us, "us"}};
  }
  const double busy = 100 * effort.busy_share;
  return busy > kWatcherBusyPercentMax
             ? FindingList{{"watcher_slow", busy, kWatcherBusyPercentMax, "%"}}
             : FindingList();
}

}  // namespace

Result<std::shared_ptr<load::WriteLog>> WatchHook::start() {
  if (const auto opened = open(); !opened) {
    return Error::unavailable("cannot open the watches: " + redacted(opened.error()));
  }
  return watchers_->log();
}

void WatchHook::second(const SecondReport& report) {
  const load::Interval& interval = report.interval;
  const auto lists = interval.by_verb.find(load::Verb::kList);
  if (lists != interval.by_verb.end() && lists->second.books.scheduled > 0 &&
      context_.load.workload.mix.lists_at) {
    const auto longest = lists->second.histograms.response.max();
    const auto at_s = static_cast<double>(interval.index);
    lists_.emplace_back(at_s, at_s + 1 + load::seconds(longest.value_or(context_.load.timeout)));
  }
  tell_lag();
}

WatchResults WatchHook::finish(const RunResult& result,
                               const std::vector<record::FaultRecord>& faults,
                               const EventList& events) {
  watchers_->finish(std::max(context_.load.drain, context_.load.timeout), context_.signals);
  tell_lag();
  const load::WatchLag& lag = watchers_->check().lag();
  WatchResults found{
      .watch = counts(), .lag = record::summarize(lag.total()), .csv = lag_csv(lag.seconds())};
  const load::TimePoint start = result.start + result.summary.window.start;
  for (const auto& [from, to] : lag.stalls()) {
    found.watch.stalls.push_back(
        {load::seconds(from - start), load::seconds(to - from),
         during(load::seconds(from - start), load::seconds(to - start), faults, events)});
  }
  found.check = verdict_of(found.watch, redacted(watchers_->effort().last_problem));
  found.check.has_failed =
      found.check.status == SafetyStatus::kUndecided && !result.summary.interrupted;
  found.findings = judge_watchers(found.lag.at(load::kP99), watchers_->effort());
  watchers_.reset();
  return found;
}

void WatchHook::tell_lag() {
  if (context_.callbacks.watch_lag) {
    watchers_->take_recent_lag(context_.callbacks.watch_lag);
  }
}

bool WatchHook::is_stored(std::uint64_t revision) const {
  const auto store = open_store(context_);
  const auto stored = store ? (*store)->is_stored(revision) : Result<bool>(false);
  return stored.ok() && *stored;
}

Result<void> WatchHook::open() {
  TRY_ASSIGN(const auto store, open_store(context_));
  TRY_ASSIGN(const std::uint64_t revision, store->revision());
  const auto connect = [this](std::uint32_t member) -> Result<std::unique_ptr<drivers::WatchFeed>> {
    TRY_ASSIGN(const auto there, open_store(context_, member));
    return there->open_feed(context_.load.workload.mix.groups,
                            std::chrono::steady_clock::now() + kFeedConnectTimeout);
  };
  watchers_.emplace(
      context_.load, context_.plan.objects,
      Watchers::Cluster{.members = [this] { return serving_nodes(context_); },
                        .connect = connect,
                        .compacted = compacted_,
                        .is_stored = [this](std::uint64_t old) { return is_stored(old); },
                        .revision = revision,
                        .has_earlier_writes = context_.wrote_before});
  return watchers_->start();
}

record::WatchRecord WatchHook::counts() const {
  const load::WatchCheck::Totals& totals = watchers_->check().totals();
  record::WatchRecord watch{.watchers = static_cast<std::uint32_t>(watchers_->count()),
                            .from = std::string(to_string(context_.plan.objects.watch_from)),
                            .events = totals.events,
                            .matched = totals.matched,
                            .undelivered = totals.undelivered,
                            .compacted = totals.compacted,
                            .reconnects = watchers_->effort().reconnects,
                            .cpu_s = load::seconds(watchers_->effort().cpu_time),
                            .unchecked = totals.unchecked};
  for (const auto& [defect, violation] : totals.violations) {
    watch.violations.push_back(
        {std::string(to_string(defect)), violation.count, violation.example});
  }
  return watch;
}

std::string WatchHook::during(double from_s, double to_s,
                              const std::vector<record::FaultRecord>& faults,
                              const EventList& events) const {
  const auto meets = [&](double begin_s, double end_s) {
    return begin_s <= to_s && from_s <= end_s;
  };
  if (std::ranges::any_of(faults, [&](const record::FaultRecord& step) {
        return meets(step.at_s, step.at_s + step.unavailable_s);
      })) {
    return "fault";
  }
  if (std::ranges::any_of(events, [&](const record::EventRecord& event) {
        return event.code == record::cause::kCompaction && event.length_s &&
               meets(event.at_s, event.at_s + *event.length_s);
      })) {
    return "compaction";
  }
  return std::ranges::any_of(lists_,
                             [&](const auto& each) { return meets(each.first, each.second); })
             ? "list"
             : "";
}

std::string WatchHook::redacted(const std::string& text) const {
  return without_known_credentials(context_, text);
}

}  // namespace raftperf::run
