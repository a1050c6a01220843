// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/symptom.h"

#include <algorithm>
#include <array>

#include "base/collections.h"
#include "base/escape.h"
#include "config/log_pattern.h"
#include "experiment/random/round_config.h"
#include "observe/kept_log.h"
#include "record/sweep_row.h"

namespace raftperf::experiment {
namespace {

using Defect = cluster::SystemDescriptor::Defect;

constexpr std::array<std::string_view, 6> kStalls{
    "stalled", "not_recovered", "stayed_down", "stopped_serving", "start_failed", "join_failed"};

int episode_at(double at_s, const record::RunRecord& record) {
  int episode = 0;
  for (const record::FaultRecord& step : record.faults) {
    episode = step.at_s <= at_s ? std::max(episode, step.episode) : episode;
  }
  return episode;
}

Symptom symptom_with(const std::string& code, const std::string& detail,
                     const std::vector<std::string>& proof) {
  Symptom symptom{.statement = conclude::statement(code, printable_text(detail)), .finding = code};
  symptom.statement.evidence = proof;
  symptom.statement.advice.clear();
  return symptom;
}

Symptom violation_of(const record::RunRecord& record) {
  const auto& history = record.linearizability;
  Symptom symptom = symptom_with("safety_violated", record.safety.detail,
                                 history ? history->witness : std::vector<std::string>());
  if (history && !history->stale_read.empty() &&
      record.verification.status != VerificationStatus::kFailed) {
    symptom.finding = "stale_read";
  }
  symptom.at_s = record::failure_time_s(record);
  symptom.episode = episode_at(symptom.at_s, record);
  return symptom;
}

bool matches(const Defect& defect, const Symptom& symptom, const record::RunRecord& record,
             const std::map<std::string, std::string>& knobs) {
  const auto is_in_log = [&] {
    const auto pattern = cluster::LogPattern::compile(defect.log);
    return pattern && std::ranges::any_of(symptom.statement.evidence, [&](const std::string& line) {
             return pattern->match(line).has_value();
           });
  };
  const auto was_injected = [&record](const std::string& kind) {
    return std::ranges::any_of(record.faults, [&kind](const record::FaultRecord& step) {
      return fault::is_of_kind(step.fault.substr(0, step.fault.find_first_of(":@")), kind);
    });
  };
  return (defect.findings.empty() || contains(defect.findings, symptom.finding)) &&
         (defect.nodes == 0 || record.option("cluster_size") == std::to_string(defect.nodes)) &&
         (defect.log.empty() || is_in_log()) &&
         (defect.faults.empty() || std::ranges::any_of(defect.faults, was_injected)) &&
         std::ranges::includes(knobs, defect.knobs);
}

}  // namespace

bool Symptom::is_stall() const { return contains(kStalls, finding); }

bool Symptom::is_like(const Symptom& other) const {
  // One crash is the same whether it comes at a restart or later.
  return known == other.known &&
         (!known.empty()
              ? is_stall() == other.is_stall()
              : summary == other.summary && (!summary.empty() || finding == other.finding) &&
                    follows_disk_errors == other.follows_disk_errors &&
                    follows_change == other.follows_change);
}

std::string failure_code(const record::RunRecord& record) {
  return analysis::sweep_row(record).failure_code();
}

std::vector<Symptom> symptoms_of(const record::RunRecord& record,
                                 const std::map<std::string, std::string>& knobs,
                                 const std::map<std::string, Defect>& defects) {
  std::vector<Symptom> all;
  if (failure_code(record) == "safety_violated") {
    all.push_back(violation_of(record));
  }
  for (const record::FailureRecord& failure : record.failures) {
    Symptom symptom = symptom_with(failure.code, failure.detail, failure.log);
    if (failure.exit_status || failure.signal) {
      symptom.summary = observe::summary_of(failure.log);
    } else if (!symptom.is_stall()) {
      symptom.summary = observe::complaint_of(failure.log);
      symptom.follows_disk_errors =
          contains(record.cluster.events, "fault_met", &record::EventRecord::code);
    } else {
      symptom.follows_change =
          std::ranges::any_of(record.faults, [](const record::FaultRecord& step) {
            return step.action == "removed" || step.action == "changed" ||
                   step.action == "requested";
          });
    }
    symptom.at_s = failure.at_s;
    symptom.episode = episode_at(failure.at_s, record);
    // A cluster that has lost nodes stalls because of that.
    const bool follows =
        symptom.is_stall() && std::ranges::any_of(record.failures, [&](const auto& other) {
          return &other < &failure || other.exit_status || other.signal;
        });
    if (symptom.statement.effect == conclude::Effect::kFailure && !follows) {
      all.push_back(std::move(symptom));
    }
  }
  if (all.empty()) {
    const std::string code = failure_code(record);
    all.push_back(symptom_with(code, std::string(conclude::definition_of(code).words), {}));
  }
  std::vector<Symptom> different;
  for (Symptom& symptom : all) {
    const auto known = std::ranges::find_if(
        defects, [&](const auto& each) { return matches(each.second, symptom, record, knobs); });
    symptom.known = known == defects.end() ? "" : printable_text(known->second.title);
    if (std::ranges::none_of(different,
                             [&](const Symptom& other) { return other.is_like(symptom); })) {
      different.push_back(std::move(symptom));
    }
  }
  return different;
}

bool is_machine_to_blame(const record::RunRecord& record) {
  namespace cause = record::cause;
  constexpr std::array kOfMachine{cause::kMachine, cause::kSteal, cause::kClient, cause::kCpuWait};
  return record.stalls && !record.stalls->list.empty() &&
         contains(kOfMachine,
                  std::ranges::max(record.stalls->list, {}, &record::StallRecord::length_ms).cause);
}

}  // namespace raftperf::experiment
