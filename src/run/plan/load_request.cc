// SPDX-License-Identifier: Apache-2.0
#include "plan/load_request.h"

#include <fmt/format.h>

#include "base/units.h"

namespace raftperf::run {
namespace {

/// The options that a record lists for the request.
std::vector<std::pair<std::string_view, std::string>> values_of(const LoadRequest& request) {
  std::vector<std::pair<std::string_view, std::string>> values;
  if (request.rate_per_s) {
    std::string rates = fmt::format("{:.10g}", *request.rate_per_s);
    for (const double step : request.steps_per_s) {
      rates += fmt::format(",{:.10g}", step);
    }
    values.emplace_back("rate", rates);
  }
  if (request.clients) {
    values.emplace_back("threads", std::to_string(*request.clients));
  }
  if (request.warmup) {
    values.emplace_back("warmup", format_duration(*request.warmup));
  }
  if (request.measure) {
    values.emplace_back("measure", format_duration(*request.measure));
  }
  if (!request.fault.empty()) {
    values.emplace_back("fault", request.fault);
  }
  return values;
}

}  // namespace

std::string to_text(const LoadRequest& request) {
  std::string text = request.rate_per_s ? "--mode open" : "--mode closed";
  for (const auto& [name, value] : values_of(request)) {
    text += fmt::format(" --{} {}", name, value);
  }
  return text;
}

Result<Plan> plan_request(const LoadRequest& request, const Options& common,
                          const std::string& system, const Place& place) {
  using Loop = OptionSpec::Loop;
  Options options = common.select(
      request.rate_per_s
          ? +[](const OptionSpec& s) { return s.concerns_run() && s.loop != Loop::kClosed; }
          : +[](const OptionSpec& s) { return s.concerns_run() && s.loop != Loop::kOpen; });
  for (const auto& [name, value] : values_of(request)) {
    TRY(options.give(name, value));
  }
  if (request.in_flight) {
    TRY(options.give("max-inflight", std::to_string(*request.in_flight)));
  }
  TRY_ASSIGN(Plan plan, make_plan(options, system, place));
  for (record::OptionRecord& option : plan.options) {
    if (request.in_flight && option.name == "max_inflight") {
      option.source = "system";  // The user did not choose it, so a server may still lower it.
    }
  }
  TRY(check(plan.load));
  return plan;
}

}  // namespace raftperf::run
