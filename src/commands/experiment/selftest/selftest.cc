// SPDX-License-Identifier: Apache-2.0
#include "experiment/selftest/selftest.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>
#include <thread>

#include "engine/clock.h"
#include "engine/run.h"
#include "engine/simulation.h"
#include "experiment/selftest/stopped_client.h"
#include "stub/logs.h"
#include "stub/stub_process.h"

namespace raftperf::run {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t kHertz = load::MicroHertz::kPerHertz;
constexpr std::uint64_t kStubRate = 2000;

// Closed-form answers of queueing theory. Times in units of the mean service time; rho is the
// utilisation, 0 < rho < 1.

/// The quantile of the response time in M/M/1: exponential with rate 1 - rho
/// (Kleinrock, Queueing Systems I, section 5.2).
double mm1_response_quantile(double rho, double p) { return -std::log1p(-p) / (1 - rho); }

/// P(waiting <= t) in M/D/1 (Erlang 1909; Crommelin 1932):
/// (1 - rho) sum over k <= t of (rho (k - t))^k / k! exp(rho (t - k)).
double md1_waiting_cdf(double rho, double t) {
  if (t < 0) {
    return 0;
  }
  // The terms alternate and grow before they shrink; long double keeps the sum exact
  // enough for t up to some 30 service times, far beyond p99.9 at the rho used here.
  long double sum = 0;
  for (int k = 0; k <= static_cast<int>(t); ++k) {
    const long double x = static_cast<long double>(rho) * (static_cast<long double>(k) - t);
    sum += std::pow(x, static_cast<long double>(k)) / std::tgamma(static_cast<long double>(k) + 1) *
           std::exp(-x);
  }
  return static_cast<double>((1 - static_cast<long double>(rho)) * sum);
}

/// The quantile of the response time in M/D/1, by bisection of the above.
double md1_response_quantile(double rho, double p) {
  double low = 0;
  double high = 30;
  for (int i = 0; i < 60; ++i) {
    const double middle = (low + high) / 2;
    (md1_waiting_cdf(rho, middle) < p ? low : high) = middle;
  }
  return 1 + high;
}

/// The quantile of the response time of a period of length T with one stall of length
/// s, whose backlog drains at utilisation rho: q(p) = s - (1 - rho)(1 - p) T. All three
/// times in one unit; valid while it is above the time without a stall.
double stall_quantile(double stall, double period, double rho, double p) {
  return stall - (1 - rho) * (1 - p) * period;
}

double micros(std::optional<load::Duration> duration) {
  return duration ? std::chrono::duration<double, std::micro>(*duration).count() : NAN;
}

std::string micros_text(std::optional<load::Duration> duration) {
  return fmt::format("{:.1f} us", micros(duration));
}

Check check(const std::string& name, const std::string& expected, const std::string& measured,
            bool passed) {
  return {name, expected, measured, "", passed ? Check::Outcome::kPassed : Check::Outcome::kFailed};
}

/// About the machine.
Check note(const std::string& name, const std::string& expected, const std::string& measured) {
  return {name, expected, measured, "", Check::Outcome::kUndecided};
}

Check equal(const std::string& name, std::uint64_t expected, std::uint64_t measured) {
  return check(name, std::to_string(expected), std::to_string(measured), expected == measured);
}

Check compare(const std::string& name, double expected_ms, std::optional<load::Duration> measured,
              double tolerance) {
  const double measured_ms = micros(measured) / 1e3;
  return check(name, fmt::format("{:.4g} ms within {:.1f} %", expected_ms, 100 * tolerance),
               fmt::format("{:.4g} ms", measured_ms),
               std::abs(measured_ms - expected_ms) <= tolerance * expected_ms);
}

SimulationOptions open_loop(std::uint64_t rate, load::Duration measure) {
  SimulationOptions options;
  options.worker.mode = load::LoadMode::kOpen;
  options.worker.leader = 0;
  options.schedule.rate.count = rate * kHertz;
  options.schedule.measure = measure;
  options.slots = 100'000;
  return options;
}

void stall(std::vector<Check>& checks) {
  SimulationOptions options = open_loop(1000, 10s);
  options.server.server = {
      .service_time = 500us, .servers = 1, .stalls = {{.at = 2s, .length = 500ms}}};
  const auto result = simulate(options);
  constexpr double kRho = 0.5;
  checks.push_back(compare("stall of 500 ms at rho 0.5: p99",
                           stall_quantile(500, 10'000, kRho, 0.99),
                           result->summary.histograms.response.at(load::kP99), 0.01));
  checks.push_back(
      compare("the same: maximum", 500.5, result->summary.histograms.response.max(), 0.005));
  checks.push_back(equal("the same: scheduled", 10'000, result->summary.books.scheduled));
  checks.push_back(
      equal("the same: applied by the server", result->summary.books.ok, result->applied));
}

void queue(std::vector<Check>& checks, drivers::ServiceTime distribution, const char* name,
           double (*quantile)(double, double)) {
  constexpr double kRho = 0.5;
  constexpr double kServiceMs = 0.1;
  SimulationOptions options = open_loop(5000, 100s);
  options.schedule.arrival = load::ArrivalPattern::kPoisson;
  options.server.server = {.service_time = 100us, .distribution = distribution, .servers = 1};
  const auto result = simulate(options);
  const load::Histogram& response = result->summary.histograms.response;
  for (const load::Quantile* q : {&load::kP50, &load::kQuantiles[1], &load::kP99}) {
    const double p = static_cast<double>(q->numerator) / static_cast<double>(q->denominator);
    checks.push_back(compare(fmt::format("{} at rho 0.5: {}", name, q->name),
                             quantile(kRho, p) * kServiceMs, response.at(*q), 0.03));
  }
}

void counts(std::vector<Check>& checks) {
  SimulationOptions options = open_loop(7, 10s);
  options.server.server.service_time = 1ms;
  options.workers = 3;
  options.slots = 30;
  checks.push_back(equal("7/s for 10 s on 3 workers: scheduled", 70,
                         simulate(options)->summary.books.scheduled));
  options = open_loop(1000, 10s);
  options.schedule.burst = 7;
  options.server.server.service_time = 1ms;
  checks.push_back(equal("1000/s in bursts of 7 for 10 s: scheduled", 10'000,
                         simulate(options)->summary.books.scheduled));
  options = open_loop(1000, 10s);
  options.server.server.service_time = 1ms;
  options.server.error_every = 4;
  checks.push_back(equal("every 4th answer an error: rejected", 2'500,
                         simulate(options)->summary.books.rejected));
}

/// A run, and what the stub saw of it.
struct StubRun {
  RunResult result;
  nlohmann::json counters;
  std::vector<stub::Arrival> arrivals;  ///< In their order.

  [[nodiscard]] std::uint64_t count(const char* name) const {
    return counters.value(name, std::uint64_t{0});
  }
};

RunPlan plan_for(const net::Endpoint& endpoint, load::Duration measure) {
  RunPlan plan;
  plan.mode = load::LoadMode::kOpen;
  plan.schedule.rate.count = kStubRate * kHertz;
  plan.schedule.measure = measure;
  plan.outstanding = 5000;
  plan.leader = 0;
  // The stub needs a core, and a machine may have only two: block, whatever it has.
  plan.pace = Pace::kBlock;
  plan.driver.nodes = {endpoint};
  // More than there are answers under way, so that each is received by itself and has its own date.
  plan.driver.connections = 16;
  return plan;
}

/// The wire driver in a client that is stopped for 10 ms ten times a second, always before it
/// reads.
class StoppedClient final : public drivers::Driver {
 public:
  static Result<drivers::DriverPtr> create(const drivers::DriverConfig& config) {
    TRY_ASSIGN(auto wire, (*drivers::find_driver("wire", {}))->create(config));
    return drivers::DriverPtr(new StoppedClient(std::move(wire)));
  }

  void poll() noexcept override {
    if (MonotonicClock().now() >= next_stop_) {
      std::this_thread::sleep_for(kStopped);
      next_stop_ = MonotonicClock().now() + 90ms;
    }
    wire_->poll();
  }
  Result<void> connect(load::CompletionSink& sink) override { return wire_->connect(sink); }
  std::size_t submit(std::span<const load::Operation> operations) noexcept override {
    return wire_->submit(operations);
  }
  void reconnect(std::uint32_t node) noexcept override { wire_->reconnect(node); }
  [[nodiscard]] int wait_descriptor() const noexcept override { return wire_->wait_descriptor(); }
  [[nodiscard]] drivers::TransportStats transport() const override { return wire_->transport(); }
  [[nodiscard]] std::uint32_t request_bytes(
      const load::Operation& operation) const noexcept override {
    return wire_->request_bytes(operation);
  }
  [[nodiscard]] std::string_view name() const noexcept override { return wire_->name(); }

  static constexpr std::chrono::milliseconds kStopped{10};

 private:
  explicit StoppedClient(drivers::DriverPtr wire) : wire_(std::move(wire)) {}

  drivers::DriverPtr wire_;
  load::TimePoint next_stop_;
};

/// One run against a stub that was started with `arguments`.
Result<StubRun> run_against(const std::filesystem::path& program,
                            const std::vector<std::string>& arguments, load::Duration measure,
                            load::LoadMode mode = load::LoadMode::kOpen,
                            Client client = Client::kRuns) {
  auto stub = stub::StubProcess::start(program, arguments);
  if (!stub) {
    return stub.failure().prefixed("raftperf-stub: ");
  }
  drivers::DriverFactory factory = **drivers::find_driver("wire", {});
  factory.create = client == Client::kRuns ? factory.create : StoppedClient::create;
  const Signals signals;
  RunPlan plan = plan_for(stub->endpoint(), measure);
  plan.mode = mode;
  plan.outstanding = mode == load::LoadMode::kOpen ? plan.outstanding : 1;
  TRY_ASSIGN(auto result, execute(plan, factory, signals, {}));
  stub->stop();
  TRY_ASSIGN(auto arrivals, stub::read_arrival_log(stub->arrival_log()));
  return StubRun{.result = std::move(result),
                 .counters = stub->counters_file(),
                 .arrivals = std::move(arrivals)};
}

void compare_books(const StubRun& run, std::uint64_t scheduled, std::vector<Check>& checks) {
  const load::Books& books = run.result.summary.books;
  checks.push_back(equal("stub: scheduled", scheduled, books.scheduled));
  checks.push_back(
      check("stub: the books close", "yes",
            run.result.summary.imbalance.empty() ? "yes" : run.result.summary.imbalance,
            run.result.summary.imbalance.empty()));
  checks.push_back(equal("stub: sent = received by the stub", run.count("received"), books.sent));
  checks.push_back(equal("stub: ok = applied by the stub", run.count("applied"), books.ok));
}

/// The i-th arrival cannot come before the i-th intended start, and the median of its
/// lateness holds our own lag and the way: both are compared with what we recorded.
void compare_arrivals(const StubRun& run, std::vector<Check>& checks) {
  const auto schedule =
      *load::ArrivalSchedule::create({.rate = {.count = kStubRate * kHertz}, .measure = 2s});
  const std::int64_t start = run.result.start.time_since_epoch().count();
  std::vector<std::int64_t> late;
  for (std::size_t i = 0; i < run.arrivals.size(); ++i) {
    late.push_back(static_cast<std::int64_t>(run.arrivals[i].ns) - start -
                   schedule.offset(i).count());
  }
  if (late.empty()) {
    checks.push_back(check("stub: arrivals", "some", "none", false));
    return;
  }
  std::ranges::sort(late);
  const double median_us = static_cast<double>(late[late.size() / 2]) / 1e3;
  const auto lag = run.result.summary.histograms.lag.at(load::kP50);
  const auto response = run.result.summary.histograms.response.at(load::kP50);
  checks.push_back(check("stub: no arrival before its due instant", ">= 0 us",
                         fmt::format("{:.1f} us", static_cast<double>(late.front()) / 1e3),
                         late.front() >= 0));
  checks.push_back(check(
      "stub: median lateness of arrivals",
      fmt::format("{:.1f} (our lag) to {:.1f} us (our response)", micros(lag), micros(response)),
      fmt::format("{:.1f} us", median_us),
      median_us >= micros(lag) && median_us <= micros(response)));
}

void note_machine(const StubRun& run, std::vector<Check>& checks) {
  const auto lag = run.result.summary.histograms.lag.at(load::kP99);
  const auto gap = run.result.summary.turn_gap.at(load::kP99);
  checks.push_back(
      note("this machine at 2000/s: lag p99", "below 50 us on a quiet machine", micros_text(lag)));
  checks.push_back(note("this machine at 2000/s: turn gap p99", "below 100 us on a quiet machine",
                        micros_text(gap)));
}

Result<void> delayed(const std::filesystem::path& program, std::vector<Check>& checks) {
  TRY_ASSIGN(const auto run, run_against(program, {"--delay", "1ms"}, 2s));
  compare_books(run, 2 * kStubRate, checks);
  compare_arrivals(run, checks);
  const auto service = run.result.summary.histograms.service.at(load::kP50);
  checks.push_back(check("stub with a delay of 1 ms: service p50", "at least 1000 us",
                         micros_text(service), micros(service) >= 1000));
  note_machine(run, checks);
  return {};
}

/// Ten operations are always under way, so one in ten is answered while the client stands still.
/// Who dated answers when they are read would have a p99 of 14 ms, and a p95 of 10 ms.
Result<void> stopped(const std::filesystem::path& program, std::vector<Check>& checks) {
  constexpr const load::Quantile& kP95 = load::kQuantiles[2];
  const auto measure = [&](Client client) -> Result<std::optional<ServiceTail>> {
    TRY_ASSIGN(const auto run, run_against(program, {"--delay", fmt::format("{}ms", kStubDelayMs)},
                                           1s, load::LoadMode::kOpen, client));
    const load::Histograms& histograms = run.result.summary.histograms;
    const ServiceTail tail{.p95_ms = micros(histograms.service.at(kP95)) / 1e3,
                           .p99_ms = micros(histograms.service.at(load::kP99)) / 1e3};
    return histograms.read_delay.empty() ? std::nullopt : std::optional(tail);
  };
  TRY_ASSIGN(const Check result, check_stopped_client(measure));
  checks.push_back(result);
  return {};
}

/// One client that always waits for an answer: its latencies add up to the length of the run.
Result<void> closed(const std::filesystem::path& program, std::vector<Check>& checks) {
  TRY_ASSIGN(const auto run, run_against(program, {}, 1s, load::LoadMode::kClosed));
  const load::Summary& summary = run.result.summary;
  const double mean_s = summary.histograms.response.mean_ns().value_or(0) / 1e9;
  checks.push_back(note("closed loop, one client: rate x mean latency",
                        "0.98 to 1.02 on a quiet machine",
                        fmt::format("{:.3f}", summary.achieved_per_s() * mean_s)));
  return {};
}

Result<void> frozen(const std::filesystem::path& program, std::vector<Check>& checks) {
  // A little longer than 500 ms: who is due just after the beginning waits for as long, too.
  TRY_ASSIGN(const auto run, run_against(program, {"--freeze", "1s:510ms"}, 3s));
  const load::Summary& summary = run.result.summary;
  checks.push_back(equal("freeze of 510 ms: scheduled", 3 * kStubRate, summary.books.scheduled));
  const double max_ms = micros(summary.histograms.response.max()) / 1e3;
  checks.push_back(check("freeze of 510 ms: response max", "at least 500 ms",
                         fmt::format("{:.1f} ms", max_ms), max_ms >= 500));
  const double p90_ms = micros(summary.histograms.response.at(load::kQuantiles[1])) / 1e3;
  // A sixth of the operations is due during the freeze: s - (1 - p) T = 200 ms at p90.
  checks.push_back(check("freeze of 510 ms: response p90", "at least 195 ms",
                         fmt::format("{:.1f} ms", p90_ms), p90_ms >= 195));
  return {};
}

Result<void> faulty(const std::filesystem::path& program, std::vector<Check>& checks) {
  TRY_ASSIGN(const auto run, run_against(program, {"--error-every", "10"}, 1s));
  checks.push_back(
      equal("every 10th an error: rejected", kStubRate / 10, run.result.summary.books.rejected));
  checks.push_back(equal("every 10th an error: ok = applied", run.count("applied"),
                         run.result.summary.books.ok));
  return {};
}

}  // namespace

std::vector<Check> check_against_theory() {
  std::vector<Check> checks;
  counts(checks);
  stall(checks);
  queue(checks, drivers::ServiceTime::kExponential, "M/M/1", mm1_response_quantile);
  queue(checks, drivers::ServiceTime::kFixed, "M/D/1", md1_response_quantile);
  return checks;
}

std::vector<Check> check_against_stub(const std::filesystem::path& stub_program) {
  std::vector<Check> checks;
  for (const auto part : {delayed, stopped, closed, frozen, faulty}) {
    if (const auto ran = part(stub_program, checks); !ran) {
      checks.push_back(check("the stub, and a run against it", "runs", ran.error(), false));
    }
  }
  return checks;
}

}  // namespace raftperf::run
