// SPDX-License-Identifier: Apache-2.0
#include "drivers/sim/sim_driver.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <functional>

#include "base/nearest.h"
#include "base/random.h"
#include "base/units.h"
#include "drivers/driver.h"

namespace raftperf::drivers {
namespace {

using load::Completion;
using load::Duration;
using load::Operation;
using load::Outcome;
using load::Reason;
using load::TimePoint;

Result<std::vector<SimPeriod>> parse_periods(std::string_view text) {
  std::vector<SimPeriod> periods;
  while (!text.empty()) {
    const std::string_view one = text.substr(0, text.find_first_of(",+;"));
    const std::size_t colon = one.find(':');
    if (colon == std::string_view::npos) {
      return Error::invalid("'{}' is not AT:FOR", one).advise("example: 2s:500ms");
    }
    TRY_ASSIGN(const Duration at, parse_duration(one.substr(0, colon)));
    TRY_ASSIGN(const Duration length, parse_duration(one.substr(colon + 1)));
    periods.push_back({.at = at, .length = length});
    text.remove_prefix(std::min(text.size(), one.size() + 1));
  }
  return periods;
}

template <typename T>
Result<void> assign(T& to, const Result<T>& parsed) {
  TRY(parsed);
  to = *parsed;
  return {};
}

Result<void> assign_number(std::uint32_t& to, std::string_view text, std::uint32_t min) {
  constexpr std::uint32_t kMax = 1'000'000;
  const auto parsed = parse_count(text);
  if (!parsed || *parsed < min || *parsed > kMax) {
    return Error::invalid("'{}' is not a whole number from {} to {}", text, min, kMax);
  }
  to = static_cast<std::uint32_t>(*parsed);
  return {};
}

Result<void> assign_periods(std::vector<SimPeriod>& to, std::string_view text) {
  TRY_ASSIGN(to, parse_periods(text));
  std::sort(to.begin(), to.end(),
            [](const SimPeriod& a, const SimPeriod& b) { return a.at < b.at; });
  for (std::size_t i = 1; i < to.size(); ++i) {
    if (to[i].at < to[i - 1].at + to[i - 1].length) {
      return Error::invalid("'{}' has periods that overlap", text);
    }
  }
  return {};
}

Result<void> assign_distribution(ServiceTime& to, std::string_view text) {
  if (text != "fixed" && text != "exponential") {
    return Error::invalid("'{}' is neither fixed nor exponential", text);
  }
  to = text == "fixed" ? ServiceTime::kFixed : ServiceTime::kExponential;
  return {};
}

struct Setting {
  std::string_view key;
  Result<void> (*read)(SimOptions& options, std::string_view text);
};

constexpr std::array<Setting, 16> kSettings{{
    {"service_time",
     [](SimOptions& o, std::string_view t) {
       return assign(o.server.service_time, parse_duration(t));
     }},
    {"distribution",
     [](SimOptions& o, std::string_view t) {
       return assign_distribution(o.server.distribution, t);
     }},
    {"servers",
     [](SimOptions& o, std::string_view t) { return assign_number(o.server.servers, t, 0); }},
    {"seed",
     [](SimOptions& o, std::string_view t) { return assign(o.server.seed, parse_count(t)); }},
    {"stall", [](SimOptions& o, std::string_view t) { return assign_periods(o.server.stalls, t); }},
    {"pause",
     [](SimOptions& o, std::string_view t) { return assign(o.server.pause, parse_pause(t)); }},
    {"no_leader", [](SimOptions& o, std::string_view t) { return assign_periods(o.no_leader, t); }},
    {"circling", [](SimOptions& o, std::string_view t) { return assign_periods(o.circling, t); }},
    {"leader", [](SimOptions& o, std::string_view t) { return assign_number(o.leader, t, 0); }},
    {"nodes", [](SimOptions& o, std::string_view t) { return assign_number(o.nodes, t, 1); }},
    {"held", [](SimOptions& o, std::string_view t) { return assign_periods(o.held, t); }},
    {"refused", [](SimOptions& o, std::string_view t) { return assign_periods(o.refused, t); }},
    {"error_every",
     [](SimOptions& o, std::string_view t) { return assign(o.error_every, parse_count(t)); }},
    {"drop_every",
     [](SimOptions& o, std::string_view t) { return assign(o.drop_every, parse_count(t)); }},
    {"mismatch_every",
     [](SimOptions& o, std::string_view t) { return assign(o.mismatch_every, parse_count(t)); }},
    {"twice_every",
     [](SimOptions& o, std::string_view t) { return assign(o.twice_every, parse_count(t)); }},
}};

}  // namespace

SimServer::SimServer(const SimServerOptions& options, TimePoint start)
    : options_(options), start_(start), pause_(options.pause), free_at_(options.servers, start) {}

TimePoint SimServer::answer(TimePoint arrival) {
  const Duration work = next_service();
  if (free_at_.empty()) {
    return after_work(arrival, work);
  }
  std::pop_heap(free_at_.begin(), free_at_.end(), std::greater<>{});
  free_at_.back() = after_work(std::max(arrival, free_at_.back()), work);
  const TimePoint done = free_at_.back();
  std::push_heap(free_at_.begin(), free_at_.end(), std::greater<>{});
  return done;
}

Duration SimServer::next_service() noexcept {
  ++served_;
  if (options_.distribution == ServiceTime::kFixed) {
    return options_.service_time;
  }
  // As for Poisson arrivals, from another starting point.
  const double factor = random_exponential(options_.seed ^ 0x5851F42D4C957F2D, served_);
  return Duration{std::llround(factor * static_cast<double>(options_.service_time.count()))};
}

TimePoint SimServer::after_work(TimePoint from, Duration work) noexcept {
  TimePoint end = start_ + pause_.after_work(from - start_, work);
  for (const SimPeriod& stall : options_.stalls) {
    const TimePoint stall_start = start_ + stall.at;
    const TimePoint stall_end = stall_start + stall.length;
    if (stall_end <= from || stall_start >= end) {
      continue;
    }
    end += stall_end - std::max(from, stall_start);
  }
  return end;
}

Result<void> SimDriver::connect(load::CompletionSink& sink) {
  sink_ = &sink;
  start_ = sink.arrived().time();
  server_.emplace(options_.server, start_);
  transport_.connections_asked = 1;
  transport_.connections_live = 1;
  return {};
}

std::size_t SimDriver::submit(std::span<const Operation> operations) noexcept {
  const TimePoint now = sink_->arrived().time();
  if (inside(options_.refused, now)) {
    return 0;
  }
  for (const Operation& operation : operations) {
    serve(operation, now);
  }
  ++transport_.sends;
  transport_.frames_sent += operations.size();
  return operations.size();
}

void SimDriver::serve(const Operation& operation, TimePoint now) {
  const std::uint64_t number = ++received_;
  const auto falls_on = [number](std::uint64_t every) { return every != 0 && number % every == 0; };
  Answer answer{.at = server_->answer(now), .order = number, .completion = {}};
  Completion& completion = answer.completion;
  completion.id = operation.id;
  if (inside(options_.held, now) || falls_on(options_.drop_every)) {
    return;
  }
  const bool leaderless = inside(options_.no_leader, now);
  const bool circling = inside(options_.circling, now);
  if (leaderless || circling || operation.node != options_.leader) {
    completion.outcome = Outcome::kRejected;
    completion.reason = Reason::kNotLeader;
    if (circling) {
      completion.leader_hint = static_cast<int>((operation.node + 1) % options_.nodes);
    } else if (!leaderless) {
      completion.leader_hint = static_cast<int>(options_.leader);
    }
  } else if (falls_on(options_.error_every)) {
    completion.outcome = Outcome::kRejected;
    completion.reason = Reason::kError;
  } else if (operation.kind != load::OperationKind::kGet) {
    ++applied_;
    completion.value = operation.value;
    if (operation.kind == load::OperationKind::kCompareAndSet) {
      std::uint64_t& value = values_[operation.key];
      if (value != operation.expected || falls_on(options_.mismatch_every)) {
        completion.reason = Reason::kMismatch;
        completion.value = value;
      } else {
        value = operation.value;
      }
    }
  }
  answers_.push(answer);
  if (falls_on(options_.twice_every)) {
    answers_.push(answer);
  }
}

void SimDriver::poll() noexcept {
  if (answers_.empty()) {
    return;
  }
  const load::Arrival arrival = sink_->arrived();
  ready_.clear();
  for (; !answers_.empty() && answers_.top().at <= arrival.time(); answers_.pop()) {
    ready_.push_back(answers_.top());
  }
  for (const Answer& answer : ready_) {
    const TimePoint stamp = options_.shares_dates ? ready_.back().at : answer.at;
    sink_->complete(answer.completion,
                    options_.dates_answers ? sink_->received(stamp.time_since_epoch()) : arrival);
  }
  transport_.frames_received += ready_.size();
  transport_.receives += ready_.empty() ? 0U : 1U;
}

void SimDriver::reconnect(std::uint32_t node) noexcept { sink_->link_up(node, sink_->arrived()); }

TimePoint SimDriver::next_answer() const noexcept {
  return answers_.empty() ? load::kNever : answers_.top().at;
}

bool SimDriver::inside(const std::vector<SimPeriod>& periods, TimePoint now) const noexcept {
  return std::any_of(periods.begin(), periods.end(), [&](const SimPeriod& period) {
    return now >= start_ + period.at && now < start_ + period.at + period.length;
  });
}

Result<SimOptions> SimDriver::read_settings(const std::map<std::string, std::string>& settings) {
  SimOptions options;
  for (const auto& [key, text] : settings) {
    const auto* setting = std::find_if(kSettings.begin(), kSettings.end(),
                                       [&name = key](const Setting& s) { return s.key == name; });
    if (setting == kSettings.end()) {
      std::vector<std::string_view> known;
      for (const Setting& each : kSettings) {
        known.push_back(each.key);
      }
      return Error::invalid("sim: unknown setting '{}'{}", key, did_you_mean(key, known))
          .advise("one of {}", fmt::join(known, ", "));
    }
    if (const auto done = setting->read(options, text); !done) {
      return done.failure().prefixed("sim: {}: ", key);
    }
  }
  return options;
}

const DriverFactory kSimDriver{.protocol = "sim",
                               .create = [](const DriverConfig& config) -> Result<DriverPtr> {
                                 TRY_ASSIGN(const SimOptions options,
                                            SimDriver::read_settings(config.settings));
                                 return DriverPtr(std::make_unique<SimDriver>(options));
                               },
                               .connections = Connections::kOwn};

}  // namespace raftperf::drivers
