// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_load.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <string>
#include <string_view>

#include "base/nearest.h"
#include "base/number_lists.h"
#include "base/numbers.h"
#include "base/say.h"
#include "base/text_input.h"
#include "base/units.h"
#include "plan/arrival_file.h"
#include "plan/plan.h"

namespace raftperf::run {
namespace {

constexpr std::array kPatterns{"uniform", "poisson"};

/// The warm-up at the run's own load, which follows the closed-loop phase of `--warmup auto`.
load::Duration warmup_of(const Options& options) {
  return options.text("warmup") == "auto" ? kLeadIn : options.duration("warmup");
}

/// The file with the instants of arrivals; empty: they follow a rate.
std::string recording_of(const Options& options) {
  const std::string& arrival = options.text("arrival");
  return std::find(kPatterns.begin(), kPatterns.end(), arrival) == kPatterns.end() ? arrival : "";
}

/// The loop is open where a rate is given. What belongs to the other kind would be ignored.
Result<void> plan_mode(Options& options, RunPlan& plan) {
  const bool is_recorded = !recording_of(options).empty();
  const auto is_inherited = [&](const char* name) { return options.source(name) == "environment"; };
  const bool asks_for_clients = options.given("threads") && !is_inherited("threads");
  const bool has_rate = options.has_value("rate") && !(asks_for_clients && is_inherited("rate"));
  options.set_default("mode", has_rate || is_recorded ? "open" : "closed", "default");
  const bool open = options.text("mode") == "open";
  plan.mode = open ? load::LoadMode::kOpen : load::LoadMode::kClosed;
  if (open && !options.has_value("rate") && !is_recorded) {
    return Error::invalid("--rate is needed in an open loop").advise("example: --rate 5000");
  }
  const OptionSpec* stray = options.first_stray(
      open ? +[](const OptionSpec& spec) { return spec.loop == OptionSpec::Loop::kClosed; }
           : +[](const OptionSpec& spec) { return spec.loop == OptionSpec::Loop::kOpen; },
      open ? "in an open loop" : "in a closed loop");
  if (stray == nullptr) {
    return {};
  }
  return Error::invalid(
      open ? fmt::format("--{} requires --mode closed; in an open loop --max-inflight "
                         "limits the requests in flight",
                         stray->name)
           : fmt::format("--{} requires --mode open; example: --mode open --rate 5000",
                         stray->name));
}

Result<TraceForm> trace_form_of(const Options& options) {
  TraceForm form;
  for (const char* name : kTraceOptions) {
    if (options.has_value(name)) {
      TRY(form.set({name, options.text(name)}));
    }
  }
  return form;
}

/// Empty if the run lasts for all of the recording.
std::string cut_text(const load::ScheduleOptions& schedule) {
  const load::Duration end = schedule.warmup + schedule.measure;
  const std::uint64_t sent = schedule.recorded->count_before(end);
  return sent == schedule.recorded->size()
             ? ""
             : fmt::format("; the run ends after {} of them, up to {}/s", report::count_text(sent),
                           report::count_text(schedule.recorded->busiest({}, end)));
}

/// Recorded instants take the place of a rate. Unless it is asked for there is no warm-up, and the
/// measurement lasts until the last of them, in whole seconds. Returns how the file was read.
Result<std::string> plan_recording(Options& options, const std::string& file,
                                   load::ScheduleOptions& schedule) {
  const double speed =
      options.has_value("speed") ? parse_digits<double>(options.text("speed")).value_or(0) : 1;
  if (!(speed > 0 && std::isfinite(speed))) {
    return Error::invalid("--speed {}: must be a number above 0", options.text("speed"))
        .advise("example: 100");
  }
  TRY_ASSIGN(const TraceForm form, trace_form_of(options));
  auto arrivals = read_arrivals(file, speed, form);
  if (!arrivals) {
    return Error::invalid("--arrival {}{}", arrivals.error(), did_you_mean(file, kPatterns));
  }
  for (const char* name : {"rate", "burst"}) {
    if (options.given(name)) {
      return Error::invalid("--{}: leave it out, since {} says when each operation is due", name,
                            file);
    }
  }
  options.set_default("warmup", "0s", "default");
  const load::Duration warmup = warmup_of(options);
  const load::Duration end =
      ((arrivals->due.end() - load::Duration{1}) / load::kIntervalLength + 1) *
      load::kIntervalLength;
  options.set_default("measure", format_duration(std::max(end - warmup, load::kIntervalLength)),
                      "default");
  schedule.recorded = std::make_shared<const load::Recording>(std::move(arrivals->due));
  return arrivals->reading;
}

/// Commas separate steps, but the tool itself prints 12500 as "12,500".
void warn_of_other_reading(const std::string& rate) {
  const auto single = as_one_number(rate);
  if (!single) {
    return;
  }
  const Rates rates = parse_rates(rate).value();
  std::string steps;
  for (const std::uint64_t step : rates.micro_hertz) {
    steps += fmt::format("{}{}/s", steps.empty() ? "" : " then ", format_rate(step));
  }
  say(stderr, "raftperf: warning: rate {0} means steps of {1}; for one rate of {0}/s write {2}\n",
      rate, steps, *single);
}

/// When operations are due, in an open loop.
Result<void> plan_arrivals(Options& options, load::ScheduleOptions& schedule) {
  const std::string file = recording_of(options);
  std::vector<const char*> of_a_file(kTraceOptions.begin(), kTraceOptions.end());
  of_a_file.push_back("speed");
  for (const char* name : of_a_file) {
    if (file.empty() && options.given(name)) {
      return Error::invalid(
          "--{0} needs a file of arrivals; example: --arrival trace.csv --{0} {1}", name,
          record::find_option(name)->type.example);
    }
  }
  std::string reading;
  if (file.empty()) {
    schedule.offer(parse_rates(options.text("rate")).value());
    warn_of_other_reading(options.text("rate"));
    schedule.burst = options.count("burst");
    schedule.arrival = options.text("arrival") == "poisson" ? load::ArrivalPattern::kPoisson
                                                            : load::ArrivalPattern::kUniform;
  } else {
    TRY_ASSIGN(reading, plan_recording(options, file, schedule));
  }
  schedule.warmup = warmup_of(options);
  schedule.measure = options.duration("measure");
  if (schedule.is_changing()) {  // Before a fleet is started, which would tell it later.
    TRY(prefixed(file.empty() ? fmt::format("--rate {}: ", options.text("rate"))
                              : fmt::format("--arrival {}: ", file),
                 load::ArrivalSchedule::create(schedule)));
  }
  if (!reading.empty()) {
    say(stderr, "{}: {}{}\n", file, reading, cut_text(schedule));
  }
  return {};
}

}  // namespace

Result<void> plan_load(Options& options, RunPlan& plan) {
  TRY(plan_mode(options, plan));
  const bool open = plan.mode == load::LoadMode::kOpen;
  plan.schedule.warmup = warmup_of(options);
  plan.schedule.measure = options.duration("measure");
  if (open) {
    plan.schedule.seed = options.count("seed");
    TRY(plan_arrivals(options, plan.schedule));
    const std::uint64_t tenth =
        plan.schedule.highest_rate().count / load::MicroHertz::kPerHertz / 10;
    options.set_default("max-inflight",
                        std::to_string(std::clamp(tenth, kInFlightMin, kInFlightMax)), "default");
  }
  plan.outstanding = static_cast<std::uint32_t>(options.count(open ? "max-inflight" : "threads"));
  plan.workers = static_cast<std::uint32_t>(options.count("workers"));
  plan.timeout = options.duration("timeout");
  plan.drain = options.duration("drain-timeout");
  plan.no_leader = options.text("no-leader") == "drop" ? load::NoLeaderPolicy::kDrop
                                                       : load::NoLeaderPolicy::kHold;
  plan.send_stamp =
      options.text("send-stamp") == "batch" ? load::SendStamp::kBatch : load::SendStamp::kOperation;
  for (const auto pace : {Pace::kAuto, Pace::kSpin, Pace::kPark, Pace::kBlock}) {
    if (to_string(pace) == options.text("pace")) {
      plan.pace = pace;
    }
  }
  for (const auto each : {load::SendTo::kAll, load::SendTo::kGiven}) {
    if (to_string(each) == options.text("send-to")) {
      plan.send_to = each;
    }
  }
  if (options.has_value("reads")) {
    plan.workload.read_percent = static_cast<std::uint32_t>(
        number_of(ValueType::Kind::kPercent, options.text("reads")).value());
  }
  plan.driver.connections = static_cast<std::uint32_t>(options.count("connections"));
  plan.workload.value_size = static_cast<std::uint32_t>(options.count("value-size"));
  plan.workload.salt = options.count("seed") * 0x9E3779B97F4A7C15U;
  return {};
}

void warm_up_a_jvm(Options& options, const std::string& system, const Place& place) {
  const auto found = cluster::find_system(place.root, system);
  if (found && runs_on_jvm(*found) &&
      (options.text("on") == "fleet" || (!options.has_value("nodes") && found->nodes.empty()))) {
    options.set_default("warmup", "auto", "default");
  }
}

}  // namespace raftperf::run
