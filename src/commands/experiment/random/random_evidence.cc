// SPDX-License-Identifier: Apache-2.0
#include "experiment/random/random_evidence.h"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>

#include "base/files.h"
#include "config/log_pattern.h"
#include "experiment/random/idle_round.h"

namespace raftperf::experiment {
namespace {

/// A lower bound, since long logs are shortened and overlapping faults see the same snapshots.
std::optional<std::uint64_t> installed_snapshots(const run::Plan& plan,
                                                 const run::SessionResult& result) {
  std::uint64_t count = 0;
  const auto text = plan.log_patterns.find("snapshot_installed");
  if (const auto pattern =
          text == plan.log_patterns.end() ? Error{} : cluster::LogPattern::compile(text->second)) {
    for (const std::filesystem::path& path : entries_of(result.folder / "logs")) {
      std::ifstream log(path);
      for (std::string line; std::getline(log, line);) {
        count += pattern->match(line) ? 1U : 0U;
      }
    }
    return count;
  }
  for (const record::FaultRecord& step : result.record.faults) {
    count = std::max(count, step.returned ? step.returned->snapshots.value_or(0) : 0);
  }
  return plan.metrics.snapshots_installed.empty() ? std::nullopt : std::optional(count);
}

/// A membership change counts only if the membership showed each of its steps.
bool is_confirmed(const record::FaultRecord& step, const record::RunRecord& record) {
  return step.confirmed && !step.healing && step.action != record::kNothingToDo &&
         std::ranges::none_of(record.faults, [&step](const record::FaultRecord& other) {
           return other.id == step.id && other.is_instant && !other.confirmed;
         });
}

/// A cut that kept no unsynced data was a plain power loss.
bool has_torn_nothing(const fault::Fault& fault, const record::RunRecord& record) {
  return fault::is_of_kind(fault.name, "torn") &&
         std::ranges::count(record.cluster.events, "write_torn", &record::EventRecord::code) == 0;
}

}  // namespace

std::uint64_t confirmed_faults(const record::RunRecord& record) {
  std::set<int> injections;  // A membership change has several steps.
  for (const record::FaultRecord& step : record.faults) {
    if (is_confirmed(step, record)) {
      injections.insert(step.id);
    }
  }
  return injections.size();
}

std::string caveat_about(const run::SessionResult& result) {
  if (result.error) {
    return result.error->message.substr(0, result.error->message.find('\n'));
  }
  for (const record::FindingRecord& reason : result.record.rig.reasons) {
    if (reason.code == "port_taken") {
      return fmt::format("{}; {}", result.record.verification.detail, reason.remedy);
    }
  }
  if (result.record.safety.status != SafetyStatus::kOk) {
    return "safety is undecided: " + result.record.safety.detail;
  }
  return confirmed_faults(result.record) == 0 ? "no fault took effect" : "";
}

void RandomEvidence::add(const RandomRound& round, const run::Plan& plan, const RunReport& report) {
  const record::RunRecord& record = report.result.record;
  if (++rounds == 1 || record.safety.not_checked.size() < not_checked.size()) {
    not_checked = record.safety.not_checked;
  }
  faults += confirmed_faults(record);
  writes += record.verification.acknowledged;
  has_history = has_history || plan.load.records_history();
  std::set<std::pair<int, std::string>> happened;
  for (const record::FaultRecord& step : record.faults) {
    const auto planned = std::ranges::find(plan.faults.schedule, step.fault, &fault::Fault::text);
    if (is_confirmed(step, record) && planned != plan.faults.schedule.end() &&
        !has_torn_nothing(*planned, record)) {
      tested.insert(planned->kind().tests);
      happened.emplace(step.episode, planned->name);
    }
  }
  if (round.write_interval.count() > 0 && confirmed_faults(record) == plan.faults.schedule.size()) {
    tested.insert(kIdleRoundTests);
  }
  for (int episode = 1; const Pair& pair : round.pairs) {
    const auto is_missed = [&](const fault::Fault& each) {
      const bool is_needed =
          each.name == pair.event->name || name_of(each).part != fault::Part::kEvent;
      return each.episode_number() == episode && is_needed &&
             !happened.contains({episode, each.name});
    };
    if (pair.condition && std::ranges::none_of(plan.faults.schedule, is_missed)) {
      ++episodes[pair];
    }
    ++episode;
  }
  for (const std::string& name : round.variations) {
    ++variations[name];
  }
  if (!plan.status_protocol.is_unreported()) {
    elections =
        elections.value_or(0) +
        std::max(record.cluster.leader_changes, report.row ? report.row->elections.value_or(0) : 0);
  }
  if (const auto installed = installed_snapshots(plan, report.result)) {
    snapshots = snapshots.value_or(0) + *installed;
  }
}

}  // namespace raftperf::experiment
