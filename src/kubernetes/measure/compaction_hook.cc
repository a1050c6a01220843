// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/compaction_hook.h"

#include <fmt/format.h>

#include <condition_variable>
#include <mutex>
#include <thread>

#include "kubernetes/measure/stores.h"

namespace raftperf::run {
namespace {

class CompactionHook final : public SessionHook {
 public:
  CompactionHook(SessionState& state, SharedObjects shared)
      : state_(state), shared_(std::move(shared)) {}

  /// The history of an automatic warm-up and of earlier runs is not this run's to compact.
  Result<void> before_load() override {
    if (state_.nodes_are_new && !state_.plan.auto_warmup) {
      return {};
    }
    TRY_ASSIGN(const auto store, open_store(state_));
    TRY_ASSIGN(previous_, store->revision());
    (void)store->compact(previous_);  // Refused if nothing was written since the last one.
    return {};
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
           .code = std::string(record::cause::kCompaction),
           .detail = fmt::format("up to revision {}", round.revision),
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
  };

  void run(const std::stop_token& stop) {
    const load::Duration every = state_.plan.objects.compact_every;
    const load::TimePoint start = Clock::now();
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any stopped;
    (void)take_turn(false);
    for (load::TimePoint due = start + every;
         due + every / 2 <= start + state_.load.schedule.measure &&
         !stopped.wait_until(lock, stop, due, [&stop] { return stop.stop_requested(); });
         due = std::max<load::TimePoint>(due + every, Clock::now())) {
      (void)take_turn(true);  // During an outage it fails, and the next one does its work.
    }
  }

  Result<void> take_turn(bool compacts) {
    TRY_ASSIGN(const auto store, open_store(state_));
    TRY_ASSIGN(const std::uint64_t now, store->revision());
    const Round round{.from = Clock::now(), .to = {}, .revision = std::exchange(previous_, now)};
    if (compacts) {
      TRY(store->compact(round.revision));
      shared_->compacted = round.revision;
      rounds_.push_back(round);
      rounds_.back().to = Clock::now();
    }
    return {};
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
