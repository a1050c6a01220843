// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "load/completion_sink.h"
#include "load/summary_builder.h"

namespace raftperf::load {

/// A worker on simulated time, with one turn per millisecond. An open loop has one operation each.
class HandDriven final : public TimeSource {
 public:
  /// The response, which arrives in the next turn; none: the node is silent.
  using Server = std::function<std::optional<Completion>(const Operation&)>;
  static constexpr Window kWindow{.end = std::chrono::seconds{4}};

  explicit HandDriven(const WorkerOptions& options)
      : worker(with_window(options), options.mode == LoadMode::kOpen ? &schedule_ : nullptr,
               *this) {
    worker.start(now_);
  }

  TimePoint now() noexcept override { return now_; }

  void pause(Duration length) noexcept { now_ += length; }

  void run(int turns, const Server& server) {
    for (int i = 0; i < turns; ++i) {
      worker.begin_turn(now_, std::chrono::milliseconds{1});
      for (const Completion& response : std::exchange(responses_, {})) {
        sink.complete(response, sink.arrived());
      }
      const auto due = worker.due(now_);
      for (const Operation& operation : due) {
        if (auto response = server(operation)) {
          response->id = operation.id;
          responses_.push_back(*response);
        }
      }
      worker.accepted(due.size());
      worker.end_turn(now_);
      now_ += std::chrono::milliseconds{1};
    }
  }

  Summary finish() {
    worker.abandon(now_);
    SummaryBuilder builder(worker.schedule(), kWindow, worker.recorder().range_max());
    IntervalMerger({&worker.recorder()}, [&](const Interval& each) {
      builder.add(each);
    }).collect();
    const WorkerTotals totals = worker.totals();
    return std::move(builder).finish({&totals});
  }

 private:
  static WorkerOptions with_window(WorkerOptions options) {
    options.window = kWindow;
    return options;
  }

  TimePoint now_{std::chrono::hours{1}};
  ArrivalSchedule schedule_ = *ArrivalSchedule::create(
      {.rate = {.count = 1000 * MicroHertz::kPerHertz}, .measure = kWindow.end});
  std::vector<Completion> responses_;

 public:
  Worker worker;
  CompletionSink sink{worker};
};

}  // namespace raftperf::load
