// SPDX-License-Identifier: Apache-2.0
#include "report/outage_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/collections.h"
#include "base/escape.h"
#include "base/numbers.h"
#include "base/units.h"
#include "metrics/outage_bound.h"

namespace raftperf::report {
namespace {

double overloaded_s(const record::RunRecord& record) {
  return sum_of<double>(record.faults, &record::FaultRecord::overloaded_s);
}

}  // namespace

std::string outage_text(const record::RunRecord& record) {
  constexpr double kRoundingS = 1e-6;
  const auto& outage = record.window.outage;
  if (!outage) {
    return "";
  }
  if (overloaded_s(record) > 0) {
    return fmt::format("{:.2f} s without a response in time, starting at {:.2f} s",
                       outage->length_s, outage->at_s);
  }
  const std::string text =
      fmt::format("{:.2f} s without service, starting at {:.2f} s", outage->length_s, outage->at_s);
  if (outage->ended_by_timeout) {
    return fmt::format("at most {}: {}", text, kTimeoutBound);
  }
  return outage->at_s + outage->length_s + kRoundingS >= record.window.measure_s
             ? fmt::format("at least {} and lasting to the end", text)
             : text;
}

double shortest_outage_s(const record::RunRecord& record) {
  const std::uint64_t burst = parse_digits<std::uint64_t>(record.option("burst")).value_or(1);
  // An outage can raise the median far above the usual latency.
  const auto p50_ns = record.window.outage ? std::nullopt : record.response.at(load::kP50);
  return load::outage_bound_s(record.window.offered_per_s, burst, p50_ns);
}

std::string fault_phase_text(const record::RunRecord& record) {
  constexpr double kRiseWorthTelling = 2;
  std::string text;
  double rise = kRiseWorthTelling;
  double failed = 0;
  for (const record::FaultRecord& step : record.faults) {
    const record::PhaseRecord during = step.during.value_or(record::PhaseRecord());
    const double before_us = step.before.value_or(record::PhaseRecord()).p50_us.value_or(0);
    failed = std::max(failed, during.worst_failed_share);
    if (before_us > 0 && during.p50_us >= rise * before_us) {
      rise = during.p50_us.value_or(0) / before_us;
      text = fmt::format(", p50 rose from {} to {} during the fault",
                         latency_text(std::llround(1000 * before_us)),
                         latency_text(std::llround(1000 * rise * before_us)));
    }
  }
  return failed > 0 && !record.window.outage
             ? fmt::format("{}, up to {} failed in one second", text, percent_text(failed))
             : text;
}

std::string fault_cost_text(const record::RunRecord& record) {
  const auto worst = std::ranges::max_element(record.faults, {}, &record::FaultRecord::outage_s);
  if (worst != record.faults.end() && worst->outage_s > 0) {
    return fmt::format(
        "an outage of {}{:.2f} s{}",
        worst->outage_open               ? "at least "
        : worst->outage_ended_by_timeout ? "at most "
                                         : "",
        worst->outage_s,
        overloaded_s(record) > 0
            ? fmt::format(", {:.0f} s of overload in which it committed but answered too late",
                          overloaded_s(record))
            : "");
  }
  if (const auto& outage = record.window.outage) {
    // Older records have no row for a fault.
    return fmt::format("{} outage of {:.2f} s at {:.1f} s",
                       record.faults.empty() ? "an" : "only an unrelated", outage->length_s,
                       outage->at_s);
  }
  const double shortest_s = shortest_outage_s(record);
  return fmt::format(
      "no outage{}, a worst latency of {}",
      no_outage_text(shortest_s) == "none" ? "" : fmt::format(" of {:.2f} s or more", shortest_s),
      latency_text(record.response.max));
}

std::vector<std::string> node_event_parts(const record::RunRecord& record) {
  constexpr std::size_t kShown = 6;
  std::vector<std::string> parts;
  for (const record::EventRecord& event : record.cluster.events) {
    if (event.code == "silent" || event.code == "load_moved" || event.code == "damage_refused") {
      parts.push_back(printable_text(event.detail));
    }
  }
  if (const std::size_t count = parts.size(); count > kShown + 1) {
    parts.resize(kShown);
    parts.push_back(fmt::format("{} more in run.json", count - kShown));
  }
  return parts;
}

std::string no_outage_text(double shortest_s) {
  return shortest_s > load::seconds(load::kOutageMin) ? fmt::format("< {:.2f}", shortest_s)
                                                      : "none";
}

}  // namespace raftperf::report
