// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/compaction_hook.h"

#include <fmt/format.h>

#include <algorithm>
#include <condition_variable>
#include <mutex>

#include "kubernetes/measure/stores.h"
#include "measure/node_logs.h"
#include "record/secrets.h"

namespace raftperf::run {

void CompactionHook::window_started() {
  thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
}

EventList CompactionHook::finish(const RunResult& result) {
  EventList events;
  thread_ = {};
  const load::TimePoint start = result.start + result.summary.window.start;
  for (const Round& round : rounds_) {
    events.push_back({.at_s = load::seconds(round.from - start),
                      .node = std::nullopt,
                      .code = std::string(round.problem.empty() ? record::cause::kCompaction
                                                                : record::kCompactionFailed),
                      .detail = round.problem.empty()
                                    ? fmt::format("up to revision {}", round.revision)
                                    : round.problem,
                      .planned = true,
                      .length_s = load::seconds(round.to - round.from)});
  }
  return events;
}

void CompactionHook::run(const std::stop_token& stop) {
  const ObjectsPlan& plan = context_.plan.objects;
  const load::Duration measure = context_.load.schedule.measure;
  const load::TimePoint start = Clock::now();
  // One at the very end would not be measured.
  const load::TimePoint last = start + measure - std::min(plan.compact_every, measure / 3) / 2;
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any stopped;
  if (const auto store = previous_ == 0 ? open_store(context_) : Error{}) {
    const auto now = (*store)->revision();
    previous_ = now ? *now : 0;
  }
  for (load::TimePoint due = start + plan.first_compaction;
       due <= last &&
       !stopped.wait_until(lock, stop, due, [&stop] { return stop.stop_requested(); });
       due = std::max<load::TimePoint>(due + plan.compact_every, Clock::now())) {
    Round round{.from = Clock::now(), .to = {}, .revision = previous_};
    const auto done = compact();  // During an outage it fails, and the next one does its work.
    round.to = Clock::now();
    if (!done) {
      round.problem = record::server_line(without_known_credentials(context_, done.error()));
    }
    if (!done || *done) {
      rounds_.push_back(round);
    }
  }
}

Result<bool> CompactionHook::compact() {
  TRY_ASSIGN(const auto store, open_store(context_));
  TRY_ASSIGN(const std::uint64_t now, store->revision());
  const std::uint64_t revision = std::exchange(previous_, now);
  if (revision <= compacted_) {
    return false;
  }
  // An API server does not wait. etcd would count that as a slow request, and alert on it.
  TRY(store->compact(revision, !context_.plan.objects.model));
  compacted_ = revision;
  return true;
}

Result<void> discard_history(const SessionContext& context) {
  TRY_ASSIGN(const auto store, open_store(context));
  TRY_ASSIGN(const std::uint64_t now, store->revision());
  (void)store->compact(now, true);  // Refused if nothing was written since the last one.
  return {};
}

}  // namespace raftperf::run
