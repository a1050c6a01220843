// SPDX-License-Identifier: Apache-2.0
#include "report/run_details.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "base/escape.h"
#include "base/numbers.h"
#include "report/outage_text.h"
#include "report/terminal.h"

namespace raftperf::report {
namespace {

std::string ms_text(double micros) { return fmt::format("{:.2f}", micros / 1000); }

std::string keys_text(std::uint64_t count) {
  return count_text(count) + (count == 1 ? " key" : " keys");
}

/// REQUIRES: at least one link, all with the same requested round trip.
std::string round_trip_text(const std::vector<record::LinkRecord>& links) {
  const auto range = std::ranges::minmax(links, {}, &record::LinkRecord::measured_rtt_us);
  const std::string low = ms_text(range.min.measured_rtt_us);
  const std::string high = ms_text(range.max.measured_rtt_us);
  return fmt::format("{} ms measured, {:g} ms requested", low == high ? low : low + " to " + high,
                     links.front().requested_rtt_us / 1000);
}

Cell step_outage_cell(const record::RunRecord& record, const record::FaultRecord& fault) {
  if (fault.outage_s > 0) {
    const char* bound = fault.outage_open ? "≥ " : fault.outage_ended_by_timeout ? "≤ " : "";
    return fmt::format("{}{:.2f}", bound, fault.outage_s);
  }
  const auto& outage = record.window.outage;
  if (outage && outage->at_s < fault.at_s && fault.at_s < outage->at_s + outage->length_s) {
    return "ongoing";  // It counts for an earlier step.
  }
  return no_outage_text(shortest_outage_s(record));
}

Cell step_catch_up_cell(const record::FaultRecord& fault) {
  if (fault.catch_up_s) {
    return fmt::format("{:.2f}", *fault.catch_up_s);
  }
  return fault.healing && fault.catch_up_unknown.empty() ? Cell("not reached", Tone::kDoubt)
                                                         : Cell("-");
}

std::string step_text(const record::FaultRecord& fault) {
  if (fault.action.empty()) {
    return fault.healing ? "healed" : "injected";
  }
  return printable_text(fault.action);
}

std::vector<Cell> step_row(const record::RunRecord& record, const record::FaultRecord& fault) {
  const bool no_service = std::ranges::any_of(record.faults, &record::FaultRecord::outage_open);
  const bool is_overloaded =
      !fault.backlog_s && record.measurement_version >= record::kBacklogRecordedSince;
  const bool is_late = fault.is_after(record.window.measure_s);
  return {"  " + step_text(fault),
          fmt::format("{:.2f}", fault.at_s),
          is_late ? Cell("-") : step_outage_cell(record, fault),
          is_late            ? Cell("-")
          : fault.recovery_s ? Cell(fmt::format("{:.1f}", *fault.recovery_s))
                             : Cell(no_service      ? "no service"
                                    : is_overloaded ? "overloaded"
                                                    : "over target",
                                    Tone::kDoubt),
          fault.knows_elections ? count_text(fault.elections) : "-",
          is_late ? "-" : count_text(fault.failed),
          step_catch_up_cell(fault)};
}

/// `members` includes the new one. REQUIRES: a step that added a learner.
std::string join_text(const record::FaultRecord& fault, int members) {
  const record::JoinRecord joined = fault.joined.value_or(record::JoinRecord());
  return fmt::format(
      "voted after {:.2f} s, caught up after {:.2f} s; {}", joined.promoted_s,
      fault.catch_up_s.value_or(0),
      members == 2 ? "a cluster of two tolerates no failure at any time"
      : joined.exposed_s > 0
          ? fmt::format("no further failure could be tolerated for {:.2f} s", joined.exposed_s)
          : "a further failure could be tolerated throughout");
}

/// "p50 2.4 ms before, 63 ms during; failed: none before, 7.0 % during"
std::string phases_text(const std::optional<record::PhaseRecord>& before,
                        const record::PhaseRecord& during) {
  const auto both = [&](const auto& text_of) {
    return (before ? text_of(*before) + " before, " : "") + text_of(during) + " during";
  };
  const auto p50 = [](const record::PhaseRecord& phase) {
    return phase.p50_us ? latency_text(std::llround(*phase.p50_us * 1000)) : "-";
  };
  const auto failed = [](const record::PhaseRecord& phase) {
    return phase.failed_share > 0 ? percent_text(phase.failed_share) : "none";
  };
  return fmt::format("p50 {}; failed: {}", both(p50), both(failed));
}

std::string return_text(const record::ReturnRecord& returned) {
  const auto latency = [](double us) { return latency_text(std::llround(us * 1000)); };
  std::string text = "snapshot: ";
  if (returned.snapshots) {
    text +=
        *returned.snapshots == 0 ? "not needed" : count_text(*returned.snapshots) + " installed";
  } else {
    text += fmt::format("- ({})", returned.snapshots_unknown);
  }
  if (returned.p99_us) {
    text += "; p99 meanwhile " + latency(*returned.p99_us);
    text += returned.p99_before_us ? ", before " + latency(*returned.p99_before_us) : "";
  }
  return text;
}

}  // namespace

std::vector<std::string> workload_parts(const record::RunRecord& record) {
  if (!record.workload) {
    return {};
  }
  const record::WorkloadRecord& workload = *record.workload;
  std::vector<std::string> parts{
      fmt::format("{}, {} % reads", workload.operation, workload.read_percent)};
  if (!workload.read_mode.empty()) {
    parts.push_back("read mode " + workload.read_mode);
  }
  if (workload.keys) {
    parts.push_back(
        fmt::format("{}{}, {}", keys_text(*workload.keys),
                    workload.key_size ? fmt::format(" of {} B", *workload.key_size) : "",
                    workload.key_distribution));
  }
  if (workload.value_size > 0) {
    parts.push_back(count_text(workload.value_size) + " B values");
  }
  if (workload.preloaded > 0) {
    parts.push_back(count_text(workload.preloaded) + " preloaded");
  }
  if (workload.state_bytes > 0) {
    parts.push_back(count_text(workload.state_bytes >> 20U) + " MiB of state");
  }
  if (!workload.send_to.empty() && workload.send_to != "leader") {
    parts.push_back(fmt::format("sent to {} nodes", workload.send_to));
  }
  return parts;
}

std::string misses_text(const record::RunRecord& record) {
  if (!record.workload || !record.reads || record.reads->books.ok == 0) {
    return "";
  }
  const std::uint64_t reads = record.reads->books.ok;
  const std::uint64_t misses = record.counts.misses;
  return misses == 0
             ? fmt::format("none of {} reads", count_text(reads))
             : fmt::format("{} of {} reads found no key ({})", count_text(misses),
                           count_text(reads),
                           percent_text(static_cast<double>(misses) / static_cast<double>(reads)));
}

std::vector<std::string> network_parts(const record::RunRecord& record) {
  std::vector<std::string> parts;
  if (!record.network) {
    return parts;
  }
  std::map<double, std::vector<record::LinkRecord>> by_request;
  for (const record::LinkRecord& link : record.network->links) {
    by_request[link.requested_rtt_us].push_back(link);
  }
  for (const auto& [requested, links] : by_request) {
    std::string pairs;
    for (const record::LinkRecord& link : links) {
      pairs += fmt::format("{}{}-{}", pairs.empty() ? "nodes " : ", ", link.from, link.to);
    }
    parts.push_back((by_request.size() > 1 ? pairs + ": " : "") + round_trip_text(links));
  }
  const auto& relay = record.network->relay;
  parts.push_back(relay ? fmt::format("relay: {} of a core, lateness p99 {} ms, {} dropped",
                                      percent_text(relay->cpu_share),
                                      ms_text(relay->lateness_p99_us), count_text(relay->dropped))
                        : record.network->mechanism);
  return parts;
}

std::string schedule_text(const std::string& schedule) {
  std::string text;
  for (const char c : printable_text(schedule)) {
    text.append(1, c).append(c == ',' ? " " : "");
  }
  return text;
}

std::string fault_label(const record::FaultRecord& fault) {
  const std::string name = fault.fault.substr(0, fault.fault.rfind('@'));
  if (fault.action == "transferred" || fault.action == "removed" || fault.action == "added" ||
      fault.action == "promoted") {
    return fault.action == "transferred"
               ? "leadership transferred"
               : fmt::format("node{} {}", fmt::join(fault.nodes, ","), fault.action);
  }
  if (fault.healing) {
    return name + " healed";
  }
  return fault.nodes.empty() ? name : fmt::format("{} (node{})", name, fmt::join(fault.nodes, ","));
}

Table fault_table(const record::RunRecord& record) {
  Table table{.columns = {{"fault", Align::kText},
                          {"at, s"},
                          {"outage, s"},
                          {"recovery, s"},
                          {"elections"},
                          {"failed"},
                          {"catch-up, s"}}};
  const auto add_note = [&table](const std::string& text) {
    table.rows.push_back({Cell(wrapped("  " + printable_text(text), 4))});
  };
  auto members = static_cast<int>(record.cluster.nodes.size());
  for (std::size_t i = 0; i < record.faults.size(); ++i) {
    const record::FaultRecord& fault = record.faults[i];
    if (i == 0 || fault.fault != record.faults[i - 1].fault ||
        fault.nodes != record.faults[i - 1].nodes) {
      table.rows.push_back({Cell(
          wrapped(printable_text(fault_label({.fault = fault.fault, .nodes = fault.nodes})), 0))});
    }
    table.rows.push_back(step_row(record, fault));
    members = std::max(members, fault.joined && !fault.nodes.empty() ? fault.nodes.front() + 1 : 0);
    if (!fault.confirmed) {
      add_note("NOT CONFIRMED: " + fault.evidence);
    } else if (!fault.action.empty() && !fault.evidence.empty()) {
      add_note("  " + fault.evidence);
    }
    if (fault.during) {
      add_note(phases_text(fault.before, *fault.during));
    }
    if (fault.outage_ended_by_timeout) {
      add_note(kTimeoutBound);
    }
    if (!fault.catch_up_unknown.empty()) {
      add_note("catch-up is unknown: " + fault.catch_up_unknown);
    }
    if (fault.joined) {
      add_note(join_text(fault, members));
    }
    if (fault.returned) {
      add_note(return_text(*fault.returned));
    }
  }
  return table;
}

std::string history_text(const record::LinearizabilityRecord& check) {
  return fmt::format("{} operations on {} checked in {:.2f} s", count_text(check.operations),
                     keys_text(check.keys), check.check_s);
}

}  // namespace raftperf::report
