// SPDX-License-Identifier: Apache-2.0
#include "distributed/clients.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/mman.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <numeric>

#include "base/fork.h"
#include "base/units.h"
#include "distributed/client_messages.h"
#include "distributed/mpirun.h"
#include "distributed/ranks.h"
#include "engine/clock.h"
#include "host/process.h"

namespace raftperf::run {
namespace {

using load::Duration;
using load::TimePoint;
using Kind = ClientMessage;

constexpr int kLookMs = 10;
constexpr std::chrono::milliseconds kEndGrace{5000};
constexpr Duration kStartMax = std::chrono::seconds{60};    ///< ssh, connections, common start.
constexpr Duration kSilenceMax = std::chrono::seconds{10};  ///< After the last possible answer.

/// The session's side: starts the clients and adds up what they tell.
class Clients {
 public:
  Clients(const ClientHosts& hosts, const RunPlan& plan, const Timing& timing,
          const Signals& signals, const ObserverCallbacks& callbacks)
      : hosts_(hosts),
        plan_(plan),
        window_(timing.window),
        signals_(signals),
        callbacks_(callbacks),
        range_max_(
            load::WorkerOptions{.window = window_, .timeout = plan.timeout, .drain = plan.drain}
                .range_max()),
        builder_(timing.schedule ? &*timing.schedule : nullptr, window_, range_max_) {}

  ~Clients() {
    if (process_) {
      cluster::stop_group(*process_, kEndGrace);
      process_->reap();
    }
  }
  Clients(const Clients&) = delete;
  Clients& operator=(const Clients&) = delete;

  Result<void> start(const std::string& protocol) {
    TRY_ASSIGN(Pipe input, make_pipe());
    TRY_ASSIGN(Pipe output, make_pipe());
    complaints_.reset(::memfd_create("mpirun", MFD_CLOEXEC));
    TRY_ASSIGN(mpirun_, prepare_mpirun(hosts_));
    TRY_ASSIGN(process_,
               cluster::Process::start(
                   {.arguments = mpirun_.arguments,
                    .environment = mpirun_.environment,
                    .streams = {input.read_end.get(), output.write_end.get(), complaints_.get()},
                    .ends_with_us = true}));
    input_ = std::move(input.write_end);
    output_ = std::move(output.read_end);
    ClientOrder order{
        .fingerprint = fingerprint(hosts_.program), .protocol = protocol, .plan = plan_};
    tell(message(Kind::kPlan, pack(order)));
    return {};
  }

  /// Until all clients have had their last word, or one cannot go on.
  Result<ClientsResult> run() {
    const TimePoint begun = MonotonicClock().now();
    while (error_.empty() && ends_.size() < hosts_.count && listen()) {
      if (!start_ && signals_.stopping()) {
        return Error::interrupted("interrupted before the run began");
      }
      if (MonotonicClock().now() > (start_ ? *start_ + over_ : begun + kStartMax)) {
        silent_ = silent_client();
        break;
      }
      pass_signals_on();
      if (start_) {
        call_at_window();
      }
    }
    if (!error_.empty()) {
      return Error::io("client " + error_);
    }
    const bool lost = ends_.size() < hosts_.count;
    if (!start_) {
      return Error::io("the clients could not be started: " + complaint());
    }
    while (!lost && !pending_.empty()) {
      emit();  // Some drained for longer than others.
    }
    if (!window_ended_) {
      callbacks_.window_ended();
    }
    return sum(lost);
  }

 private:
  struct Second {
    std::unique_ptr<load::Interval> joined;
    std::uint64_t ok_by_completion = 0;
    std::optional<double> in_flight_mean;
    int leader = load::kNoNode;
    std::uint64_t term = 0;
    std::uint32_t clients = 0;
  };

  /// Who has not had its last word.
  [[nodiscard]] std::string silent_client() const {
    int client = 0;
    while (ends_.contains(client)) {
      ++client;
    }
    const auto at = static_cast<std::size_t>(client);
    return fmt::format("{} is not responding", at < hosts_.machines.size()
                                                   ? hosts_.machines[at]
                                                   : fmt::format("process {}", client));
  }

  void tell(const std::string& text) { (void)write_all(input_.get(), to_frame(0, text)); }

  /// Takes what the clients say, for a moment. False once they have ended.
  bool listen() {
    pollfd output{.fd = output_.get(), .events = POLLIN, .revents = 0};
    if (::poll(&output, 1, kLookMs) <= 0) {
      return true;
    }
    std::array<char, 65536> buffer;
    const ssize_t size = ::read(output_.get(), buffer.data(), buffer.size());
    if (size <= 0) {
      return size < 0 && errno == EINTR;
    }
    read_.append(buffer.data(), static_cast<std::size_t>(size));
    while (const auto frame = take_frame(read_)) {
      take(*frame);
    }
    return true;
  }

  void take(const ClientFrame& frame) {
    const std::string_view body = std::string_view(frame.bytes).substr(1);
    switch (static_cast<Kind>(frame.bytes.front())) {
      case Kind::kFailed:
        error_ = frame.bytes.substr(1);
        return;
      case Kind::kStarted: {
        Duration left;
        unpack(body, left);
        start_ = MonotonicClock().now() + left;
        return;
      }
      case Kind::kSecond:
        take_second(body);
        return;
      case Kind::kProgress:
        unpack(body, progress_[frame.from]);
        if (frame.from == 0 && progress_.size() == hosts_.count) {
          report_progress();
        }
        return;
      case Kind::kReport:
        unpack(body, ends_[frame.from]);
        return;
      default:
        return;
    }
  }

  void take_second(std::string_view body) {
    const auto reads = plan_.workload.read_percent > 0 ? load::Reads::kApart : load::Reads::kNone;
    auto interval = std::make_unique<load::Interval>(range_max_, reads);
    std::uint64_t ok = 0;
    std::optional<double> in_flight;
    int leader = load::kNoNode;
    std::uint64_t term = 0;
    unpack(body, ok, in_flight, leader, term, *interval);
    Second& second = pending_[interval->index];
    second.ok_by_completion += ok;
    if (in_flight) {
      second.in_flight_mean = second.in_flight_mean.value_or(0) + *in_flight;
    }
    if (term >= second.term) {
      second.leader = leader;
      second.term = term;
    }
    if (second.joined) {
      second.joined->join(*interval);
    } else {
      second.joined = std::move(interval);
    }
    ++second.clients;
    while (!pending_.empty() && pending_.begin()->second.clients == hosts_.count) {
      emit();
    }
  }

  void emit() {
    const Second second = std::move(pending_.begin()->second);
    pending_.erase(pending_.begin());
    const load::Interval& interval = *second.joined;
    if (interval.books.scheduled > 0) {
      builder_.add(interval);
      latest_.add(interval, window_);
    }
    if (interval.phase == load::Phase::kMeasurement) {
      completions_.push_back(second.ok_by_completion);
    }
    last_second_ = interval.index;
    callbacks_.second({.interval = interval,
                       .ok_by_completion = second.ok_by_completion,
                       .in_flight_mean = second.in_flight_mean,
                       .leader = second.leader,
                       .term = second.term});
  }

  void report_progress() {
    const Progress& first = progress_[0];
    Progress all = latest_;
    all.elapsed = first.elapsed;
    all.phase = first.phase;
    all.left = first.left;
    all.leader = first.leader;
    all.term = first.term;
    double latency_us = 0;
    for (const auto& [client, each] : progress_) {
      all.qps += each.qps;
      all.in_flight += each.in_flight;
      latency_us += each.latency_us.value_or(0) * each.qps;
    }
    all.latency_us = all.qps > 0 ? std::optional(latency_us / all.qps) : std::nullopt;
    callbacks_.progress(all);
  }

  void pass_signals_on() {
    callbacks_.sampled();
    SignalsState now{.stopping = signals_.stopping(),
                     .abandoning = signals_.abandoning(),
                     .leader_word = signals_.leader_word()};
    if (!(now == told_)) {
      told_ = now;
      tell(message(Kind::kSignals, pack(now)));
    }
  }

  void call_at_window() {
    const Duration offset = MonotonicClock().now() - *start_;
    if (!window_started_ && offset >= window_.start) {
      window_started_ = true;
      callbacks_.window_started();
    }
    if (!window_ended_ && offset >= window_.end) {
      window_ended_ = true;
      callbacks_.window_ended();
    }
  }

  ClientsResult sum(bool lost) {
    std::vector<WorkerReport> workers;
    std::vector<ClientReport> reports;
    load::InFlightSamples in_flight;
    for (auto& [client, end] : ends_) {
      in_flight.join(end.in_flight);
      std::move(end.workers.begin(), end.workers.end(), std::back_inserter(workers));
      reports.push_back(std::move(end.report));
    }
    if (lost) {
      workers.clear();
      workers.push_back(what_was_told());
      in_flight = {};
    }
    RunResult run = sum_up(std::move(builder_), std::move(workers), *start_);
    run.summary.in_flight = in_flight;
    run.summary.interrupted = signals_.stopping();
    run.window_start_utc = std::chrono::system_clock::now() -
                           std::chrono::duration_cast<std::chrono::system_clock::duration>(
                               MonotonicClock().now() - *start_ - window_.start);
    return {.run = std::move(run), .clients = std::move(reports), .lost = lost ? complaint() : ""};
  }

  /// In place of the reports of clients that were ended: what the whole seconds say.
  WorkerReport what_was_told() {
    WorkerReport report;
    load::WorkerTotals& totals = report.totals.emplace(range_max_);
    totals.window = window_;
    totals.window.end =
        std::clamp(load::interval_bounds(last_second_, window_).end, window_.start, window_.end);
    totals.completed_in_window =
        std::accumulate(completions_.begin(), completions_.end(), std::uint64_t{0});
    totals.completions = completions_;
    return report;
  }

  /// What mpirun says of a client that died, or else its last words.
  [[nodiscard]] std::string complaint() const {
    if (!silent_.empty()) {
      return silent_;
    }
    (void)process_->ended(kEndGrace);
    const auto text = read_file(fmt::format("/proc/self/fd/{}", complaints_.get()));
    std::string last = "mpirun gave no reason";
    std::istringstream lines(text ? *text : "");
    for (std::string line; std::getline(lines, line);) {
      if (const auto at = line.find("process rank"); at != std::string::npos) {
        std::string rest;  // Open MPI 5 wraps the sentence.
        const bool is_wrapped = line.ends_with(" on") && std::getline(lines, rest);
        return line.substr(at) + (is_wrapped ? " " + rest : "");
      }
      if (line.find_first_not_of("- ") != std::string::npos) {
        last = line;
      }
    }
    return last;
  }

  const ClientHosts& hosts_;
  const RunPlan& plan_;
  const load::Window window_;
  const Signals& signals_;
  const ObserverCallbacks& callbacks_;
  Mpirun mpirun_;
  FileDescriptor input_;
  FileDescriptor output_;
  FileDescriptor complaints_;
  std::optional<cluster::Process> process_;
  std::string read_;
  std::string error_;
  std::string silent_;
  std::optional<TimePoint> start_;
  const Duration over_ = window_.end + std::max(plan_.drain, plan_.timeout) + kSilenceMax;
  const Duration range_max_;
  load::SummaryBuilder builder_;
  std::map<std::int64_t, Second> pending_;  ///< Seconds that not all clients have told.
  std::int64_t last_second_ = 0;
  std::vector<std::uint64_t> completions_;  ///< In each second of the window.
  std::map<int, Progress> progress_;
  Progress latest_;
  std::map<int, ClientEnd> ends_;
  SignalsState told_;
  bool window_started_ = false;
  bool window_ended_ = false;
};

}  // namespace

Result<ClientHosts> ClientHosts::parse(const std::string& text) {
  constexpr std::uint64_t kClientsMax = 1000;
  ClientHosts hosts;
  if (const auto count = parse_count(text)) {
    if (*count < 1 || *count > kClientsMax) {
      return Error::invalid("{} processes: must be from 1 to {}", *count, kClientsMax);
    }
    hosts.count = static_cast<std::uint32_t>(*count);
    return hosts;
  }
  std::istringstream names(text + ",");
  for (std::string name; std::getline(names, name, ',');) {
    if (name.empty() || name.front() == '-' ||
        name.find_first_of(" \t/:;'\"") != std::string::npos) {
      return Error::invalid("'{}' is not a host name", name).advise("example: client1,client2");
    }
    hosts.machines.push_back(std::move(name));
  }
  hosts.count = static_cast<std::uint32_t>(hosts.machines.size());
  return hosts;
}

bool can_have_clients(const std::filesystem::path& program) {
  return std::filesystem::exists(program.parent_path() / kRanksPlugin);
}

Result<ClientsResult> execute_on(const ClientHosts& hosts, const RunPlan& plan,
                                 const std::string& protocol, const Signals& signals,
                                 const ObserverCallbacks& callbacks) {
  TRY(check(plan));
  TRY_ASSIGN(const Timing timing, timing_of(plan.mode, plan.schedule));
  Clients clients(hosts, plan, timing, signals, callbacks);
  TRY(clients.start(protocol));
  return clients.run();
}

}  // namespace raftperf::run
