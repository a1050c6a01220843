// SPDX-License-Identifier: Apache-2.0
#include "report/run_conclusion.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "base/escape.h"
#include "base/numbers.h"
#include "conclude/statements.h"
#include "report/answer.h"
#include "report/run_details.h"
#include "report/stall_text.h"
#include "report/terminal.h"

namespace raftperf::report {
namespace {

using analysis::SweepRow;
using record::RunRecord;

/// "p50 0.14 ms, p99 1.2 ms"; empty if nothing was answered.
std::string latency_words(const RunRecord& record) {
  const auto& p50 = record.response.at(load::kP50);
  return p50 ? fmt::format("p50 {}, p99 {}", latency_text(p50),
                           latency_text(record.response.at(load::kP99)))
             : "";
}

/// "p50 rose from 0.2 ms to 4 ms (20 times) at 12 s"
std::string change_words(const load::Change& change) {
  const bool is_latency = change.quantity == "p50_us";
  const auto value = [is_latency](double number) {
    return is_latency ? latency_text(std::llround(1000 * number))
                      : offered_text(std::round(number));
  };
  const double ratio = change.before > 0 ? change.after / change.before : 0;
  const std::string size = change.before <= 0 ? ""
                           : ratio >= 2 ? fmt::format(" ({:.{}f} times)", ratio, ratio < 10 ? 1 : 0)
                                        : fmt::format(" ({:+.0f} %)", 100 * (ratio - 1));
  return fmt::format("{} {} from {} to {}{} {}", is_latency ? "p50" : "throughput",
                     change.after > change.before ? "rose" : "fell", value(change.before),
                     value(change.after), size,
                     change.to_s > change.from_s
                         ? fmt::format("between {:.0f} s and {:.0f} s", change.from_s, change.to_s)
                         : fmt::format("at {:.0f} s", change.from_s));
}

/// In place of an average rate or a median that none of the run's seconds had.
std::string change_sentence(const RunRecord& record, const SweepRow& row,
                            const std::string& offered, const analysis::Target& target) {
  const std::string change = change_words(*record.change);
  if (record.load.status == LoadStatus::kOverloaded) {
    return fmt::format("{} did not sustain {}: {}, and {} failed", record.system, offered, change,
                       percent_text(failed_share(record.books)));
  }
  return fmt::format(
      "{} {}, but {}; over the whole run p99 was {}, {} the target of {}", record.system,
      record.window.offered_per_s ? "kept up with " + offered
                                  : fmt::format("served {} clients", record.option("threads")),
      change, latency_text(row.p99_ns),
      analysis::tail_of(row).beyond(target).empty() ? "within" : "slower than",
      target_text(target));
}

/// What became of the load.
std::string result_sentence(const RunRecord& record, const SweepRow& row,
                            const analysis::Target& target) {
  const std::string latencies = latency_words(record);
  if (const auto& check = record.check_perf) {
    return printable_text(fmt::format("{} {} the rule of `etcdctl check perf --load {}`: {}",
                                      record.system, check->passed ? "passes" : "fails",
                                      check->size, check->detail));
  }
  const auto model = record.workload ? record.workload->kubernetes : std::nullopt;
  const std::string offered =
      record.window.offered_per_s && model
          ? fmt::format("the load of {} Kubernetes nodes", count_text(model->nodes))
      : record.window.offered_per_s ? offered_text(*record.window.offered_per_s)
      : !record.steps.empty()       ? changing_load_text(record)
                              : fmt::format("the load of {} clients", record.option("threads"));
  if (record.load.status == LoadStatus::kFaulted) {
    const record::StepRecord apart{.response =
                                       record.undisturbed.value_or(record::LatencyRecord())};
    const bool is_slow = record.undisturbed && !analysis::tail_of(apart).beyond(target).empty();
    return fmt::format(
        "{} at {} with {}: {} failed{}", record.system, offered,
        schedule_text(record.option("fault")), percent_text(failed_share(record.books)),
        is_slow
            ? fmt::format("; even apart from the fault, p99 was {}, slower than the target of {}",
                          latency_text(apart.response.at(load::kP99)), target_text(target))
            : "");
  }
  if (!record.steps.empty()) {
    return steps_sentence(record, target);
  }
  if (record.change) {
    return change_sentence(record, row, offered, target);
  }
  if (record.load.status == LoadStatus::kOverloaded) {
    return fmt::format(
        "{} did not sustain {}{}: {} succeeded and {} failed{}", record.system, offered,
        because_of_stalls(record), offered_text(std::round(record.window.achieved_per_s)),
        percent_text(failed_share(record.books)), latencies.empty() ? "" : "; " + latencies);
  }
  const std::string carried =
      record.window.offered_per_s
          ? fmt::format("{} sustained {}", record.system, offered)
          : fmt::format("{} served {} clients at {}/s", record.system, record.option("threads"),
                        count_text(static_cast<std::uint64_t>(record.window.achieved_per_s)));
  const std::vector<analysis::Failure> missed = analysis::tail_of(row).beyond(target);
  const bool slow = !missed.empty();
  if (slow && !missed.front().part.empty()) {
    return fmt::format("{}, but {}, which misses the target of {}", carried,
                       failure_text(missed.front()), target_text(target));
  }
  if (misses_only_by_stalls(record, target)) {
    return fmt::format("{} misses p99 {} at {}{}", record.system, latency_text(target.p99_max_ns),
                       offered, because_of_stalls(record));
  }
  const analysis::Tail floor{row.floor_p95_ns, row.floor_p99_ns, row.floor_p99_9_ns};
  return fmt::format("{}{}{}, {} the target of {}{}", carried, latencies.empty() ? "" : ": ",
                     latencies, slow ? "slower than" : "within", target_text(target),
                     slow && !floor.beyond(target).empty()
                         ? ", which the no-op baseline also misses on this machine"
                         : "");
}

/// Empty unless the leader changed without a planned fault to explain it.
std::string election_sentence(const RunRecord& record) {
  const auto found =
      std::ranges::find(record.findings, "leader_changed", &record::FindingRecord::code);
  if (found == record.findings.end()) {
    return "";
  }
  const auto& events = record.cluster.events;
  const auto first = std::ranges::find_if(events, [](const record::EventRecord& event) {
    return event.code == "leader_changed" && !event.planned;
  });
  const bool once = found->measured < 2;
  const auto when = [&record](double at_s) -> std::string {
    if (at_s >= 0) {
      return fmt::format("at {:.1f} s", at_s);
    }
    return -at_s <= record.window.warmup_s ? "during the warm-up" : "before the load began";
  };
  return fmt::format(" The leader changed{}{}.",
                     once ? "" : fmt::format(" {:g} times", found->measured),
                     first == events.end() ? "" : (once ? " " : ", first ") + when(first->at_s));
}

/// The most serious reason against the measurement, and of equal ones the first in the table.
std::string_view main_reason(const RunRecord& record) {
  const auto rank = [](const record::FindingRecord& reason) {
    return std::pair(conclude::parse_effect(reason.effect).value_or(conclude::Effect::kSuspect),
                     reason.effect.empty() ? nullptr : conclude::find_definition(reason.code));
  };
  // With some usable steps, that is the reason for the verdict.
  const auto& reasons = record.rig.reasons;
  return load::words_of(reasons.front().code == "step"
                            ? reasons.front().code
                            : std::ranges::min_element(reasons, {}, rank)->code);
}

std::string result_text(const RunRecord& record, const analysis::Target& target) {
  if (record.safety.status == SafetyStatus::kViolated) {
    return "";
  }
  const RigStatus status = record.rig.status;
  return fmt::format("{}.{} The measurement is {}{}{}.",
                     status == RigStatus::kInvalid
                         ? fmt::format("This run gives no usable result for {}", record.system)
                         : result_sentence(record, analysis::sweep_row(record), target),
                     election_sentence(record), status,
                     record.rig.reasons.empty() ? "" : ", because ",
                     record.rig.reasons.empty() ? "" : main_reason(record));
}

}  // namespace

conclude::Conclusion run_conclusion(const RunRecord& record, const analysis::Target& target,
                                    conclude::Statements of_command) {
  std::ranges::move(conclude::statements_of(record), std::back_inserter(of_command));
  if (record.load.status == LoadStatus::kOverloaded ||
      !analysis::tail_of(analysis::sweep_row(record)).beyond(target).empty()) {
    std::ranges::move(cause_statements(record), std::back_inserter(of_command));
  }
  return conclusion_of(std::move(of_command), result_text(record, target));
}

}  // namespace raftperf::report
