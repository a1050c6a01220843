// SPDX-License-Identifier: Apache-2.0
#include "engine/key_pass.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "base/units.h"
#include "engine/clock.h"
#include "engine/turn.h"
#include "load/operation_hook.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

constexpr std::uint32_t kSlotsMax = 128;          // A service may be in use by others.
constexpr std::uint32_t kLibrarySlotsMax = 2048;  // Half of the usual `pending_max`.
constexpr std::uint64_t kManyKeys = 100'000;      // Fewer take a few seconds either way.
constexpr std::uint32_t kBytesInFlightMax = 1U << 20U;
constexpr load::Duration kRetryEvery = 50ms;
constexpr load::Duration kPassMax = 7 * 24h;

/// Hands out each key until an operation on it succeeds.
class KeyQueue final : public load::OperationHook {
 public:
  KeyQueue(const KeyPass& pass, std::uint32_t slots)
      : pass_(pass), next_(pass.first), pending_(slots) {}

  void prepare(load::Operation& operation) noexcept override {
    std::optional<load::Operation>& pending = pending_[operation.id.slot()];
    if (pending) {
      operation.key = pending->key;
    } else if (retries_.empty()) {
      operation.key = pass_.key_at ? pass_.key_at(next_) : next_;
      ++next_;
    } else {
      operation.key = retries_.back();
      retries_.pop_back();
    }
    operation.expected = 0;
    operation.stream = pass_.tag;
    operation.value = pass_.tag != 0 ? operation.key : operation.value;
    pending = operation;
  }

  void ended(const load::Completion& completion, load::TimePoint sent,
             load::TimePoint now) noexcept override {
    std::optional<load::Operation>& pending = pending_[completion.id.slot()];
    if (completion.outcome != load::Outcome::kOk) {
      ++failed;
      unknown += completion.outcome == load::Outcome::kUnknown ? 1U : 0U;
      if (pending) {
        retries_.push_back(pending->key);
      }
    } else {
      ++finished;
      last_success = now;
      if (pass_.done) {
        pass_.done(*pending, completion, sent, now);
      }
    }
    pending.reset();
  }

  [[nodiscard]] std::uint64_t begun() const { return next_ - pass_.first; }

  std::uint64_t finished = 0;
  std::uint64_t failed = 0;
  std::uint64_t unknown = 0;
  load::TimePoint last_success = load::TimePoint::min();

 private:
  const KeyPass& pass_;
  std::uint64_t next_;
  std::vector<std::optional<load::Operation>> pending_;  ///< The operation in each slot.
  std::vector<std::uint64_t> retries_;
};

drivers::DriverConfig config_of(const RunPlan& plan, const drivers::DriverFactory& factory,
                                std::uint64_t keys) {
  drivers::DriverConfig config = driver_config(plan);
  const std::uint32_t fitting =
      kBytesInFlightMax / std::max(1U, config.value_size + config.key_size);
  const std::uint32_t most = plan.has_ledger && keys > kManyKeys ? kLibrarySlotsMax : kSlotsMax;
  config.in_flight_max =
      static_cast<std::uint32_t>(std::clamp<std::uint64_t>(keys, 1, std::clamp(fitting, 1U, most)));
  if (factory.connections == drivers::Connections::kOnePerSlot) {
    // The server may allow no more connections than the run itself uses.
    config.in_flight_max = std::min(config.in_flight_max, plan.outstanding);
    config.connections = config.in_flight_max;
  }
  return config;
}

Result<void> drive(load::Worker& worker, drivers::Driver& driver, const KeyQueue& queue,
                   const Signals& signals, const KeyPass& pass) {
  load::TimeSource& clock = worker.clock();
  load::IntervalMerger recycler({&worker.recorder()}, [](const load::Interval&) {});
  Pacer pacer({.pace = Pace::kBlock, .can_be_woken = driver.wait_descriptor() >= 0});
  const load::TimePoint start = clock.now();
  load::TimePoint retry_at = start;
  load::TimePoint report_at = start + 1s;
  std::uint64_t retries = 0;
  std::uint64_t count = pass.count;
  worker.start(start);
  while (!(pass.outlasts_stop ? signals.abandoning() : signals.stopping())) {
    const load::TimePoint now = clock.now();
    if (now >= retry_at) {
      retries = queue.failed;
      retry_at = now + kRetryEvery;
      recycler.collect();
    }
    const std::uint64_t before = queue.finished;
    count = now < pass.until ? count : std::min(count, std::max<std::uint64_t>(1, queue.begun()));
    worker.limit_operations(std::min(count, before + worker.table().capacity()) + retries);
    const load::TimePoint next = turn(worker, driver, 0s);
    if (queue.finished >= count) {
      return {};
    }
    if (now - std::max(start, queue.last_success) > pass.patience) {
      return Error::unavailable("no {} succeeded for {}, after {} of {} keys",
                                pass.read ? "read" : "write", format_duration(pass.patience),
                                queue.finished, pass.count);
    }
    if (now >= report_at && pass.progress) {
      pass.progress(queue.finished);
      report_at = now + 1s;
    }
    if (queue.finished == before) {
      pacer.wait(next, driver.wait_descriptor(), clock);
    }
  }
  return Error::interrupted("interrupted");
}

}  // namespace

Result<std::uint64_t> visit_keys(const RunPlan& plan, const drivers::DriverFactory& factory,
                                 const Signals& signals, const KeyPass& pass) {
  drivers::DriverConfig config = config_of(plan, factory, pass.count);
  config.reads = config.reads || pass.read;
  const auto queue = std::make_shared<KeyQueue>(pass, config.in_flight_max);
  load::WorkloadOptions workload = plan.workload;
  workload.mix = {};
  workload.read_percent = pass.read ? 100 : 0;
  MonotonicClock clock;
  load::Worker worker({.mode = load::LoadMode::kClosed,
                       .slots = config.in_flight_max,
                       .window = {.end = kPassMax},
                       .workload = workload,
                       .timeout = std::max(plan.timeout, pass.patience / 4),
                       .nodes = static_cast<std::uint32_t>(config.nodes.size()),
                       .leader = plan.leader,
                       .hook = queue},
                      nullptr, clock);
  load::CompletionSink sink(worker);
  TRY_ASSIGN(const drivers::DriverPtr driver, factory.create(config));
  TRY(driver->connect(sink));
  if (const auto driven = drive(worker, *driver, *queue, signals, pass); !driven) {
    return Error::unavailable(
        sink.refusal().lasts
            ? fmt::format("the server replied \"{}\"; {}", sink.refusal().words, driven.error())
            : driven.error());
  }
  return queue->unknown;
}

}  // namespace raftperf::run
