// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/compaction_hook.h"

#include <fmt/format.h>

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <thread>

#include "kubernetes/measure/stores.h"
#include "measure/node_logs.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

class CompactionHook final : public SessionHook {
 public:
  CompactionHook(SessionState& state, SharedObjects shared)
      : state_(state), shared_(std::move(shared)) {}

  // The history of earlier runs and of an automatic warm-up is not this run's to compact.
  Result<void> cluster_ready() override {
    return state_.nodes_are_new ? Result<void>() : discard_history();
  }
  Result<void> before_load() override {
    return state_.plan.auto_warmup ? discard_history() : Result<void>();
  }

  void window_started() override {
    thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
  }

  void after_load(const RunResult& result, load::Surroundings& /*surroundings*/) override {
    thread_ = {};
    const load::TimePoint start = result.start + result.summary.window.start;
    for (const Round& round : rounds_) {
      state_.record.cluster.events.push_back(
          {.at_s = std::chrono::duration<double>(round.from - start).count(),
           .node = std::nullopt,
           .code = std::string(round.problem.empty() ? record::cause::kCompaction
                                                     : record::kCompactionFailed),
           .detail = round.problem.empty() ? fmt::format("up to revision {}", round.revision)
                                           : round.problem,
           .planned = true,
           .length_s = std::chrono::duration<double>(round.to - round.from).count()});
    }
  }

 private:
  using Clock = std::chrono::steady_clock;
  struct Round {
    load::TimePoint from;
    load::TimePoint to;
    std::uint64_t revision = 0;
    std::string problem{};  ///< Why it failed.
  };

  Result<void> discard_history() {
    TRY_ASSIGN(const auto store, open_store(state_));
    TRY_ASSIGN(const std::uint64_t now, store->revision());
    (void)store->compact(now, true);  // Refused if nothing was written since the last one.
    return {};
  }

  void run(const std::stop_token& stop) {
    const ObjectsPlan& plan = state_.plan.objects;
    const load::Duration measure = state_.load.schedule.measure;
    const load::TimePoint start = Clock::now();
    // One at the very end would not be measured.
    const load::TimePoint last = start + measure - std::min(plan.compact_every, measure / 3) / 2;
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any stopped;
    previous_ = shared_->first_compaction;
    if (const auto store = previous_ == 0 ? open_store(state_) : Error{}) {
      const auto now = (*store)->revision();
      previous_ = now ? *now : 0;
    }
    for (load::TimePoint due = start + plan.first_compaction;
         due <= last &&
         !stopped.wait_until(lock, stop, due, [&stop] { return stop.stop_requested(); });
         due = std::max<load::TimePoint>(due + plan.compact_every, Clock::now())) {
      Round round{.from = Clock::now(), .to = {}, .revision = previous_};
      const auto done = take_turn();  // During an outage it fails, and the next one does its work.
      round.to = Clock::now();
      if (!done) {
        round.problem = record::server_line(without_known_credentials(state_, done.error()));
      }
      if (!done || *done) {
        rounds_.push_back(round);
      }
    }
  }

  /// False if there was nothing to compact.
  Result<bool> take_turn() {
    TRY_ASSIGN(const auto store, open_store(state_));
    TRY_ASSIGN(const std::uint64_t now, store->revision());
    const std::uint64_t revision = std::exchange(previous_, now);
    if (revision <= shared_->compacted) {
      return false;
    }
    // An API server does not wait. etcd would count that as a slow request, and alert on it.
    TRY(store->compact(revision, !state_.plan.objects.model));
    shared_->compacted = revision;
    return true;
  }

  SessionState& state_;
  SharedObjects shared_;
  std::uint64_t previous_ = 0;
  std::vector<Round> rounds_;
  std::jthread thread_;
};

}  // namespace

std::unique_ptr<SessionHook> make_compaction_hook(SessionState& state,
                                                  const SharedObjects& shared) {
  return state.plan.objects.compact_every == load::Duration{0}
             ? nullptr
             : std::make_unique<CompactionHook>(state, shared);
}

}  // namespace raftperf::run
