// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <queue>
#include <unordered_map>
#include <vector>

#include "base/periodic_pause.h"
#include "drivers/driver.h"
#include "workload/time.h"

namespace raftperf::drivers {

/// A stretch of time after the server's first instant.
struct SimPeriod {
  load::Duration at{0};
  load::Duration length{0};
};

enum class ServiceTime : std::uint8_t { kFixed, kExponential };

struct SimServerOptions {
  load::Duration service_time{0};
  ServiceTime distribution = ServiceTime::kFixed;
  std::uint32_t servers = 0;  ///< Parallel servers with one FIFO queue; 0 means unlimited.
  std::uint64_t seed = 1;
  std::vector<SimPeriod> stalls;  ///< No work is done inside them. Sorted, disjoint.
  PausePlan pause{};
};

/// When a queueing server would answer: M/D/1, M/M/1, D/D/infinity and the like with
/// pauses, computed, not measured. The ground truth that the load generator is held against.
class SimServer {
 public:
  SimServer(const SimServerOptions& options, load::TimePoint start);

  /// The instant at which a request that arrives now is answered. Arrivals must not go
  /// back in time.
  load::TimePoint answer(load::TimePoint arrival);

 private:
  [[nodiscard]] load::Duration next_service() noexcept;
  /// The end of `work` begun at `from`, pauses skipped.
  [[nodiscard]] load::TimePoint after_work(load::TimePoint from, load::Duration work) noexcept;

  SimServerOptions options_;
  load::TimePoint start_;
  PeriodicPause pause_;
  std::vector<load::TimePoint> free_at_;  ///< A heap: when each server is free.
  std::uint64_t served_ = 0;
};

struct SimOptions {
  SimServerOptions server;
  // Faults, each by the number of the operation as the server counts it from 1; 0 is never.
  std::uint64_t error_every = 0;     ///< Answered with an error.
  std::uint64_t drop_every = 0;      ///< Never answered.
  std::uint64_t mismatch_every = 0;  ///< Answered as a compare-and-set that did not match.
  std::uint64_t twice_every = 0;     ///< Answered twice.
  std::vector<SimPeriod> no_leader;  ///< Nobody leads: answered "not leader", without a hint.
  std::vector<SimPeriod> held;       ///< What arrives inside is never answered.
  std::vector<SimPeriod> refused;    ///< The driver takes nothing: back pressure.
  std::vector<SimPeriod> circling;   ///< Nobody leads, and each node names the next one.
  bool dates_answers = false;        ///< As the kernel does for a driver over TCP.
  bool shares_dates = false;         ///< Responses of one poll get the timestamp of the last.
  std::uint32_t leader = 0;          ///< Only this node answers; others name it.
  std::uint32_t nodes = 1;           ///< How many there are, for `circling`.
};

/// A driver whose server is computed (`SimServer`), in this process: the load generator's ground
/// truth on simulated time, its floor on real time. It takes the present from the sink,
/// since simulating a server needs it.
class SimDriver : public Driver {
 public:
  explicit SimDriver(const SimOptions& options) : options_(options) {}

  Result<void> connect(load::CompletionSink& sink) override;
  std::size_t submit(std::span<const load::Operation> operations) noexcept override;
  void poll() noexcept override;
  void reconnect(std::uint32_t node) noexcept override;
  [[nodiscard]] int wait_descriptor() const noexcept override { return -1; }
  [[nodiscard]] TransportStats transport() const override { return transport_; }
  [[nodiscard]] std::uint32_t request_bytes(const load::Operation&) const noexcept override {
    return 0;
  }
  [[nodiscard]] std::string_view name() const noexcept override { return "sim"; }

  /// When the next answer is ready; `kNever` without one. For whoever moves the clock.
  [[nodiscard]] load::TimePoint next_answer() const noexcept;
  /// Operations applied so far: what the books are compared with.
  [[nodiscard]] std::uint64_t applied() const noexcept { return applied_; }

  /// Refuses a mistake in `settings`: see settings() in sim_driver.cc for the keys.
  static Result<SimOptions> read_settings(const std::map<std::string, std::string>& settings);

 private:
  struct Answer {
    load::TimePoint at;
    std::uint64_t order;  ///< Answers of one instant come in the order of their requests.
    load::Completion completion;
    friend bool operator>(const Answer& a, const Answer& b) noexcept {
      return a.at != b.at ? a.at > b.at : a.order > b.order;
    }
  };

  void serve(const load::Operation& operation, load::TimePoint now);
  [[nodiscard]] bool inside(const std::vector<SimPeriod>& periods,
                            load::TimePoint now) const noexcept;

  SimOptions options_;
  load::CompletionSink* sink_ = nullptr;
  load::TimePoint start_;
  std::optional<SimServer> server_;
  std::priority_queue<Answer, std::vector<Answer>, std::greater<>> answers_;
  std::vector<Answer> ready_;  ///< Those of the current poll.
  std::unordered_map<std::uint64_t, std::uint64_t> values_;
  std::uint64_t received_ = 0;
  std::uint64_t applied_ = 0;
  TransportStats transport_;
};

}  // namespace raftperf::drivers
