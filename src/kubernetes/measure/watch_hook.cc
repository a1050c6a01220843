// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/watch_hook.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>

#include "base/numbers.h"
#include "kubernetes/measure/stores.h"
#include "kubernetes/measure/watchers.h"
#include "measure/node_logs.h"
#include "measure/session_outputs.h"

namespace raftperf::run {
namespace {

// Below this, a watcher's own delay cannot be told from the length of its wait for input.
constexpr double kWatcherDelayMinUs = 10'000;
constexpr double kWatcherDelayShareMax = 0.25;
constexpr std::chrono::seconds kFeedConnectTimeout{3};
constexpr double kWatcherBusyPercentMax = 80;

double to_seconds(load::Duration time) { return std::chrono::duration<double>(time).count(); }

record::CheckRecord verdict_of(const record::WatchRecord& watch, const std::string& problem) {
  std::vector<std::string> defects;
  defects.reserve(watch.violations.size());
  for (const record::WatchViolationRecord& each : watch.violations) {
    defects.push_back(each.count > 1 ? fmt::format("{} ({} such cases)", each.example, each.count)
                                     : each.example);
  }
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

class WatchHook final : public SessionHook {
 public:
  WatchHook(SessionState& state, SharedObjects shared, SessionOutputs& outputs)
      : state_(state), shared_(std::move(shared)), outputs_(outputs) {}

  Result<void> before_load() override {
    const auto started = start();
    return started ? started : Error{"cannot open the watches: " + redacted(started.error())};
  }

  void second(const SecondReport& report) override {
    const load::Interval& interval = report.interval;
    const auto lists = interval.by_verb.find(load::Verb::kList);
    if (lists != interval.by_verb.end() && lists->second.books.scheduled > 0 &&
        state_.load.workload.mix.lists_at) {
      const auto longest = lists->second.histograms.response.max();
      const auto at_s = static_cast<double>(interval.index);
      lists_.emplace_back(at_s, at_s + 1 + to_seconds(longest.value_or(state_.load.timeout)));
    }
    tell_lag();
  }

  void after_load(const RunResult& result, load::Surroundings& surroundings) override {
    state_.load.add_hook = other_hook_;
    state_.load.driver.revisions = false;
    watchers_->finish(std::max(state_.load.drain, state_.load.timeout), state_.signals);
    tell_lag();
    const load::WatchLag& lag = watchers_->check().lag();
    state_.record.watch_lag = record::summarize(lag.total());
    record::WatchRecord& watch = state_.record.watch.emplace(counts());
    const load::TimePoint start = result.start + result.summary.window.start;
    for (const auto& [from, to] : lag.stalls()) {
      watch.stalls.push_back({to_seconds(from - start), to_seconds(to - from),
                              during(to_seconds(from - start), to_seconds(to - start))});
    }
    outputs_.write("watch.csv", lag_csv(lag.seconds()));
    check_ = verdict_of(watch, redacted(watchers_->effort().last_problem));
    check_.has_failed = check_.status == SafetyStatus::kUndecided && !result.summary.interrupted;
    judge_watchers(surroundings);
    watchers_.reset();
  }

  std::optional<record::CheckRecord> check_data(const RunResult& /*result*/,
                                                load::Surroundings& /*surroundings*/) override {
    return check_;
  }

 private:
  void tell_lag() {
    if (state_.callbacks.watch_lag) {
      watchers_->take_recent_lag(state_.callbacks.watch_lag);
    }
  }

  [[nodiscard]] bool is_stored(std::uint64_t revision) const {
    const auto store = open_store(state_);
    const auto stored = store ? (*store)->is_stored(revision) : Result<bool>(false);
    return stored.ok() && *stored;
  }

  Result<void> start() {
    TRY_ASSIGN(const auto store, open_store(state_));
    TRY_ASSIGN(const std::uint64_t revision, store->revision());
    const auto connect =
        [this](std::uint32_t member) -> Result<std::unique_ptr<drivers::WatchFeed>> {
      TRY_ASSIGN(const auto there, open_store(state_, member));
      return there->open_feed(state_.load.workload.mix.groups,
                              std::chrono::steady_clock::now() + kFeedConnectTimeout);
    };
    watchers_.emplace(
        state_.load, state_.plan.objects,
        Watchers::Cluster{.members = [this] { return serving_nodes(state_); },
                          .connect = connect,
                          .compacted = [this] { return shared_->compacted.load(); },
                          .is_stored = [this](std::uint64_t old) { return is_stored(old); },
                          .revision = revision,
                          .has_earlier_writes = state_.wrote_before || state_.record.auto_warmup ||
                                                state_.record.cluster.idle_p50_ns});
    state_.load.driver.revisions = true;
    other_hook_ = state_.load.add_hook;
    state_.load.add_hook = [other = other_hook_,
                            log = watchers_->log()](load::WorkerOptions& worker) {
      if (other) {
        other(worker);
      }
      worker.hook = load::WriteLog::hook(log, worker.slots, worker.hook);
    };
    return watchers_->start();
  }

  [[nodiscard]] record::WatchRecord counts() const {
    const load::WatchCheck::Totals& totals = watchers_->check().totals();
    record::WatchRecord watch{.watchers = static_cast<std::uint32_t>(watchers_->count()),
                              .from = std::string(to_string(state_.plan.objects.watch_from)),
                              .events = totals.events,
                              .matched = totals.matched,
                              .undelivered = totals.undelivered,
                              .compacted = totals.compacted,
                              .reconnects = watchers_->effort().reconnects,
                              .cpu_s = to_seconds(watchers_->effort().cpu_time),
                              .unchecked = totals.unchecked};
    for (const auto& [defect, violation] : totals.violations) {
      watch.violations.push_back(
          {std::string(to_string(defect)), violation.count, violation.example});
    }
    return watch;
  }

  /// What raftperf was doing to the cluster at that time.
  [[nodiscard]] std::string during(double from_s, double to_s) const {
    const auto meets = [&](double begin_s, double end_s) {
      return begin_s <= to_s && from_s <= end_s;
    };
    const record::RunRecord& record = state_.record;
    if (std::ranges::any_of(record.faults, [&](const record::FaultRecord& step) {
          return meets(step.at_s, step.at_s + step.unavailable_s);
        })) {
      return "fault";
    }
    if (std::ranges::any_of(record.cluster.events, [&](const record::EventRecord& event) {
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

  void judge_watchers(load::Surroundings& surroundings) const {
    const auto lag_ns = state_.record.watch_lag.at(load::kP99);
    if (!lag_ns) {
      return;
    }
    const Watchers::Effort& effort = watchers_->effort();
    const double delay_us = 1e6 * to_seconds(effort.delay_p99);
    const double limit_us =
        std::max(kWatcherDelayMinUs, kWatcherDelayShareMax * static_cast<double>(*lag_ns) / 1e3);
    if (delay_us > limit_us) {
      surroundings.observed.push_back({"watcher_slow", delay_us, limit_us, "us"});
    } else if (100 * effort.busy_share > kWatcherBusyPercentMax) {
      surroundings.observed.push_back(
          {"watcher_slow", 100 * effort.busy_share, kWatcherBusyPercentMax, "%"});
    }
  }

  [[nodiscard]] std::string redacted(const std::string& text) const {
    return without_known_credentials(state_, text);
  }

  SessionState& state_;
  record::CheckRecord check_;
  SharedObjects shared_;
  SessionOutputs& outputs_;
  std::optional<Watchers> watchers_;
  std::function<void(load::WorkerOptions&)> other_hook_;
  std::vector<std::pair<double, double>> lists_;  ///< When those of `Mix::lists_at` ran, in s.
};

}  // namespace

std::unique_ptr<SessionHook> make_watch_hook(SessionState& state, const SharedObjects& shared,
                                             SessionOutputs& outputs) {
  return state.plan.objects.has_watchers(state.load.workload.mix)
             ? std::make_unique<WatchHook>(state, shared, outputs)
             : nullptr;
}

}  // namespace raftperf::run
