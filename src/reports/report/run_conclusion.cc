// SPDX-License-Identifier: Apache-2.0
#include "report/run_conclusion.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "analysis/findings.h"
#include "analysis/run_verdict.h"
#include "base/escape.h"
#include "base/numbers.h"
#include "conclude/statements.h"
#include "record/stall_wording.h"
#include "report/answer.h"
#include "report/deciding_stall.h"
#include "report/failure_counts.h"
#include "report/fault_digest.h"
#include "report/outage_text.h"
#include "report/stall_text.h"
#include "report/terminal.h"

namespace raftperf::report {
namespace {

using analysis::RunVerdict;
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

/// "3,999/s succeeded and 20.0 % failed (limit 0.10 %)"
std::string shortfall_words(const RunRecord& record) {
  return shortfall_text(offered_text(std::round(record.window.achieved_per_s)),
                        percent_text(failed_share(record.books)), record.load.reasons);
}

/// "5,000/s", "the load of 100 clients"
std::string offered_words(const RunRecord& record) {
  const auto model = record.workload ? record.workload->kubernetes : std::nullopt;
  return record.window.offered_per_s && model
             ? fmt::format("the load of {} Kubernetes nodes", count_text(model->nodes))
         : record.window.offered_per_s ? offered_text(*record.window.offered_per_s)
         : !record.steps.empty()       ? changing_load_text(record)
                                 : fmt::format("the load of {} clients", record.option("threads"));
}

std::string limit_words(const analysis::Failure& miss) {
  if (miss.criterion == analysis::Criterion::kP99OverP50) {
    return fmt::format(" (limit {:g})", miss.limit);
  }
  return miss.measured >= static_cast<double>(record::kFailedPartNs)
             ? ""
             : fmt::format(" (limit {})", latency_text(std::llround(miss.limit)));
}

/// "p99 is 26 ms (limit 10 ms), because requests stall for 30 ms every 1.6 s (at a snapshot)"
std::string miss_words(const RunRecord& record, const RunVerdict& verdict) {
  if (!verdict.has_responses) {
    return "no operation succeeded";
  }
  if (verdict.unrecovered_s && verdict.missed.empty()) {
    return fmt::format("p99 was still over {} when the run ended, {:.0f} s after the last event",
                       latency_text(verdict.checked.p99_max_ns), *verdict.unrecovered_s);
  }
  std::vector<std::string> figures;
  std::string because;
  for (const analysis::Failure& miss : verdict.missed) {
    const bool is_apart = record.load.status == LoadStatus::kFaulted &&
                          !record.fault_is_condition && miss.part.empty();
    figures.push_back(failure_text(miss) + (is_apart ? " even apart from the fault" : "") +
                      limit_words(miss));
    because = because.empty() ? deciding_stall(record, miss) : because;
  }
  const auto& floor = record.floor.response;
  const bool is_machine =
      because.empty() && floor &&
      !analysis::tail_of(record::StepRecord{.response = *floor}).beyond(verdict.checked).empty();
  return listed(figures) + because +
         (is_machine ? "; the no-op baseline also misses the target on this machine" : "");
}

/// Ends a sentence on a load that was carried.
std::string target_clause(const RunRecord& record, const RunVerdict& verdict) {
  if (verdict.is_slow()) {
    return "; it misses the target: " + miss_words(record, verdict);
  }
  return verdict.is_met() ? ", within the target of " + target_text(verdict.checked) : "";
}

std::string clients_words(const RunRecord& record) {
  const std::string count = record.option("threads");
  return count + (count == "1" ? " client" : " clients");
}

/// Describes a change during the run, in place of an average rate or a median that none of the
/// run's seconds had.
std::string change_sentence(const RunRecord& record, const RunVerdict& verdict) {
  const std::string change = change_words(*record.change);
  if (record.load.status == LoadStatus::kOverloaded) {
    return fmt::format("{} did not sustain {}: {}; {}", record.system, offered_words(record),
                       change, shortfall_words(record));
  }
  return fmt::format("{} {}, but {}{}{}", record.system,
                     record.window.offered_per_s ? "kept up with " + offered_words(record)
                                                 : "served " + clients_words(record),
                     change,
                     verdict.is_slow() ? ""
                                       : "; over the whole run p99 was " +
                                             latency_text(record.response.at(load::kP99)),
                     target_clause(record, verdict));
}

std::string fault_sentence(const RunRecord& record, const RunVerdict& verdict) {
  // The default target is worth naming only with a result that misses it.
  const bool is_told = !verdict.checked.is_default() || !verdict.missed.empty();
  std::string target = is_told ? target_clause(record, verdict) : "";
  if (is_told && verdict.is_met() && !record.fault_is_condition) {
    const std::string recovery = analysis::sweep_row(record).recovery;
    target = "; apart from the fault, it is within the target of " + target_text(verdict.checked) +
             (recovery.empty() || recovery == "recovered" ? "" : ", but no recovery was seen");
  }
  const std::string latency = record.fault_is_condition ? latency_words(record) : "";
  return fmt::format("{} at {} with {}: {}{}{}, and {} failed{}", record.system,
                     offered_words(record), brief_schedule_text(record), latency,
                     latency.empty() ? "" : ", ",
                     fault_cost_text(record) + fault_phase_text(record),
                     percent_text(failed_share(record.books)), target);
}

/// The sentence on the steps names only p50 and p99 of one that is usable.
std::string steps_words(const RunRecord& record, const RunVerdict& verdict) {
  std::string sentence = steps_sentence(record, verdict.checked);
  const bool has_slow_step = std::ranges::any_of(
      verdict.missed, [](const analysis::Failure& miss) { return miss.part.empty(); });
  const bool is_usable = std::ranges::none_of(record.steps, [](const record::StepRecord& step) {
    return step.rig && step.rig->status == RigStatus::kInvalid;
  });
  if (record.load.status == LoadStatus::kOverloaded || verdict.is_met() ||
      (!verdict.is_slow() && !is_usable)) {
    return sentence;
  }
  if (!has_slow_step && is_usable) {
    return fmt::format("{} sustained {}{}", record.system, changing_load_text(record),
                       target_clause(record, verdict));
  }
  const bool is_all_said =
      is_usable && verdict.checked == analysis::Target{.p99_max_ns = verdict.checked.p99_max_ns} &&
      deciding_stall(record, verdict.missed.front()).empty();
  return is_all_said ? sentence : sentence + "; " + miss_words(record, verdict);
}

/// What became of the load.
std::string result_sentence(const RunRecord& record, const RunVerdict& verdict) {
  if (const auto& check = record.check_perf) {
    const bool is_failed = verdict.is_slow() && !verdict.checked.is_default();
    return printable_text(fmt::format("{} {} the rule of `etcdctl check perf --load {}`: {}{}",
                                      record.system, check->passed ? "passes" : "fails",
                                      check->size, check->detail,
                                      is_failed ? target_clause(record, verdict) : ""));
  }
  if (record.load.status == LoadStatus::kFaulted) {
    return fault_sentence(record, verdict);
  }
  if (!record.steps.empty()) {
    return steps_words(record, verdict);
  }
  if (record.change) {
    return change_sentence(record, verdict);
  }
  const std::string latencies = latency_words(record);
  if (record.load.status == LoadStatus::kOverloaded) {
    return fmt::format("{} did not sustain {}{}: {}{}", record.system, offered_words(record),
                       because_of_stalls(record), shortfall_words(record),
                       latencies.empty() ? "" : "; " + latencies);
  }
  if (record.window.offered_per_s && !verdict.missed.empty()) {
    return fmt::format("{} misses the target at {}: {}", record.system, offered_words(record),
                       miss_words(record, verdict));
  }
  const std::string carried =
      record.window.offered_per_s
          ? fmt::format("{} sustained {}", record.system, offered_words(record))
          : fmt::format("{} served {} at {}/s", record.system, clients_words(record),
                        count_text(static_cast<std::uint64_t>(record.window.achieved_per_s)));
  return fmt::format("{}{}{}{}", carried, latencies.empty() ? "" : ": ", latencies,
                     target_clause(record, verdict));
}

/// Empty unless many requests were repeated although the server may have applied them.
std::string repetition_sentence(const RunRecord& record) {
  const auto found = std::ranges::find(record.findings, "sent_twice", &record::FindingRecord::code);
  return found == record.findings.end()
             ? ""
             : fmt::format(" {} of the requests got no response, and were sent again (limit {}).",
                           value_text(found->measured, "%"), value_text(found->limit, "%"));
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

/// The evidence for an INVALID run's reason: ": 62, limit 100".
std::string evidence_of(const RunRecord& record, const record::FindingRecord& reason) {
  if (reason.code == "fault_missed") {
    const std::string lead = std::string(load::words_of(reason.code)) + ": ";
    for (const record::EventRecord& event : record.cluster.events) {
      if (event.detail.starts_with(lead)) {
        return ": " + printable_text(event.detail.substr(lead.size()));
      }
    }
  }
  return reason.limit > 0 ? ": " + finding_text(reason.measured, reason.limit, reason.unit) : "";
}

/// The most serious reason against the measurement, and of equal ones the first in the table.
std::string main_reason(const RunRecord& record) {
  const auto rank = [](const record::FindingRecord& reason) {
    return std::pair(conclude::parse_effect(reason.effect).value_or(conclude::Effect::kSuspect),
                     reason.effect.empty() ? nullptr : conclude::find_definition(reason.code));
  };
  // If some steps are usable, the `step` finding is the reason for the verdict.
  const auto& reasons = record.rig.reasons;
  const record::FindingRecord& main = reasons.front().code == "step"
                                          ? reasons.front()
                                          : *std::ranges::min_element(reasons, {}, rank);
  if (const std::string pauses = diagnose::pause_words(record.pauses);
      conclude::is_machine_pause(main.code) && !pauses.empty()) {
    return printable_text(pauses);
  }
  return std::string(load::words_of(main.code)) +
         (record.rig.status == RigStatus::kInvalid ? evidence_of(record, main) : "");
}

std::string result_text(const RunRecord& record, const RunVerdict& verdict) {
  if (record.safety.status == SafetyStatus::kViolated) {
    return "";
  }
  const RigStatus status = record.rig.status;
  return fmt::format("{}.{}{} The measurement is {}{}{}.",
                     status == RigStatus::kInvalid
                         ? fmt::format("This run gives no usable result for {}", record.system)
                         : result_sentence(record, verdict),
                     election_sentence(record), repetition_sentence(record), status,
                     record.rig.reasons.empty() ? "" : ", because ",
                     record.rig.reasons.empty() ? "" : main_reason(record));
}

}  // namespace

conclude::Conclusion run_conclusion(const RunRecord& record, const analysis::Target& target,
                                    conclude::Statements of_command) {
  const RunVerdict verdict = analysis::judge_run(record, target);
  std::ranges::move(conclude::statements_of(record), std::back_inserter(of_command));
  if (!verdict.unrecovered_s) {
    std::erase_if(of_command, [](const auto& each) { return each.code == "slow_recovery"; });
  }
  if (verdict.is_slow() && !target.is_default()) {
    of_command.push_back(conclude::statement("over_target"));
  }
  std::string result = result_text(record, verdict);
  if (!verdict.unmeasured.empty() && !result.empty() && record.rig.status != RigStatus::kInvalid) {
    of_command.push_back(conclude::statement("target_unchecked"));
    result.insert(0, fmt::format("The target was not checked: {}. ",
                                 analysis::untimed_text(verdict.unmeasured)));
  }
  if (record.load.status == LoadStatus::kOverloaded || !verdict.missed.empty()) {
    std::ranges::move(cause_statements(record), std::back_inserter(of_command));
  }
  return conclusion_of(std::move(of_command), result);
}

void add_conclusion(const RunRecord& record, const analysis::Target& target,
                    conclude::Statements of_command, record::Json& json) {
  const conclude::Conclusion conclusion = run_conclusion(record, target, std::move(of_command));
  json["target"] = analysis::to_json(target);
  json["target"]["given"] = target.given_names();
  json["target"]["met"] = analysis::judge_run(record, target).is_met();
  json["conclusion"] = {{"headline", conclusion.headline},
                        {"advice", conclusion.advice},
                        {"exit_status", static_cast<int>(conclusion.status)}};
}

}  // namespace raftperf::report
