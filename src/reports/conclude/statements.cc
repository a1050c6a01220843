// SPDX-License-Identifier: Apache-2.0
#include "conclude/statements.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/escape.h"
#include "base/numbers.h"
#include "conclude/group_words.h"

namespace raftperf::conclude {
namespace {

using analysis::SweepRow;

/// Whether some steps could not be measured and no measured step was overloaded.
bool has_only_invalid_failures(const std::vector<record::StepRecord>& steps) {
  const auto is_invalid = [](const record::StepRecord& step) {
    return step.rig && step.rig->status == RigStatus::kInvalid;
  };
  const auto is_overloaded = [&](const record::StepRecord& step) {
    return !is_invalid(step) && step.load.status == LoadStatus::kOverloaded;
  };
  return std::ranges::any_of(steps, is_invalid) && std::ranges::none_of(steps, is_overloaded);
}

Statement statement_of(const record::FindingRecord& finding) {
  return {.code = finding.code,
          .effect = parse_effect(finding.effect).value_or(definition_of(finding.code).effect),
          .advice = finding.remedy};
}

/// A run is INVALID by its verdict alone: one of its steps may have such a finding, and records of
/// earlier releases do not say which finding was severe.
void add_measurement(const record::RunRecord& record, Statements& statements) {
  const bool is_invalid =
      record.rig.status == RigStatus::kInvalid || has_only_invalid_failures(record.steps);
  Statements own;
  for (const record::FindingRecord& reason : record.rig.reasons) {
    Statement each = statement_of(reason);
    if (each.effect == Effect::kInvalid && !is_invalid) {
      each.effect = Effect::kSuspect;
    }
    if (each.effect >= Effect::kInvalid) {
      own.push_back(std::move(each));
    }
  }
  if (is_invalid && std::ranges::count(own, Effect::kInvalid, &Statement::effect) == 0) {
    (own.empty() ? own.emplace_back() : own.front()).effect = Effect::kInvalid;
  }
  statements.insert(statements.end(), own.begin(), own.end());
}

/// The first code of the row that has this effect; empty if none has.
std::string code_with(const SweepRow& row, Effect effect) {
  const std::string code = row.findings.first_with(effect);
  return code.empty() ? row.rig_reasons.first_with(effect) : code;
}

std::vector<std::string> log_lines(const SweepRow& row) {
  std::vector<std::string> lines;
  for (std::string_view rest = row.failure_log; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find(analysis::kLogSeparator));
    lines.push_back(printable_text(std::string(line)));
    rest.remove_prefix(std::min(rest.size(), line.size() + analysis::kLogSeparator.size()));
  }
  return lines;
}

std::string with_folder(const SweepRow& row) {
  return row.folder.empty() ? row.system : fmt::format("{} ({})", row.system, row.folder);
}

std::string violation_text(const SweepRow& row) {
  return fmt::format("SAFETY VIOLATED: {}{}", with_folder(row),
                     row.safety_detail.empty() ? "" : ": " + row.safety_detail);
}

std::string safety_clause(const SweepRow& row) {
  const std::string& detail = row.safety_detail;
  const std::size_t end = detail.find(';');
  const std::size_t open = detail.rfind(" (", end);
  const bool is_in_brackets = open != std::string::npos && detail.find(')', open) > end;
  return detail.substr(0, is_in_brackets ? open : end);
}

/// The systems that have this finding, each once.
std::string systems_with(const std::vector<SweepRow>& rows, std::string_view code) {
  std::vector<std::string> systems;
  for (const SweepRow& row : rows) {
    if (row.findings.has(code) && std::ranges::count(systems, row.system) == 0) {
      systems.push_back(row.system);
    }
  }
  return printable_text(fmt::format("{}", fmt::join(systems, " and ")));
}

void add_unchecked(const std::vector<SweepRow>& rows, Statements& statements) {
  const auto first = std::ranges::find_if(
      rows, [](const SweepRow& row) { return row.findings.has("data_unchecked"); });
  if (first != rows.end()) {
    statements.push_back(statement(
        "data_unchecked",
        fmt::format("The data of {} was not checked: {}", systems_with(rows, "data_unchecked"),
                    printable_text(safety_clause(*first)))));
  } else if (const std::string systems = systems_with(rows, "data_sampled"); !systems.empty()) {
    statements.push_back(statement(
        "data_sampled",
        fmt::format("The data of {} was checked only by writes after the load", systems)));
  }
}

void add_reads(const std::vector<SweepRow>& rows, Statements& statements) {
  if (const std::string systems = systems_with(rows, "followers_redirected"); !systems.empty()) {
    statements.push_back(statement(
        "followers_redirected",
        fmt::format("The followers of {} redirected every request, so this measured the leader",
                    systems)));
  }
  if (const std::string systems = systems_with(rows, "lease_reads"); !systems.empty()) {
    statements.push_back(
        statement("lease_reads", fmt::format("The lease reads of {} depend on clocks", systems)));
  }
}

void add_groups(const std::vector<SweepRow>& rows, Statements& statements) {
  const auto counts = [](const SweepRow& row) { return std::pair(row.groups, row.active_groups); };
  if (rows.empty() || !rows.front().groups || std::ranges::any_of(rows, [&](const SweepRow& row) {
        return counts(row) != counts(rows.front());
      })) {
    return;
  }
  // A failover that did not end is a failure, which has its own statement.
  const SweepRow& slowest = *std::ranges::max_element(rows, {}, &SweepRow::failover_all_s);
  if (slowest.failover_all_s) {
    statements.push_back(statement(
        "mass_failover",
        printable_text(fmt::format("{} {} of {} groups of {} lost their leader: {}",
                                   rows.size() > 1 ? "In the slowest failover," : "At the fault,",
                                   report::count_text(slowest.failover_groups.value_or(0)),
                                   report::count_text(slowest.groups.value_or(0)), slowest.system,
                                   failover_words({.fault = "",
                                                   .half_s = slowest.failover_half_s,
                                                   .p99_s = slowest.failover_p99_s,
                                                   .all_s = slowest.failover_all_s})))));
  }
  const std::uint64_t active = rows.front().active_groups.value_or(1);
  if (std::ranges::any_of(rows, [](const SweepRow& row) { return row.scheduled > 0U; }) &&
      (active > 1 || !slowest.failover_all_s)) {
    statements.push_back(statement(
        "several_groups", fmt::format("Each node ran {} groups, and {}",
                                      report::count_text(rows.front().groups.value_or(0)),
                                      active == 1 ? "one was active"
                                                  : fmt::format("one node led all {} active ones",
                                                                report::count_text(active)))));
  }
}

/// Adds what outranks a run's results, other than a violation.
void add_leading(const SweepRow& row, Statements& statements) {
  const auto add = [&statements](const std::string& code, const std::string& text) -> Statement& {
    return statements.emplace_back(statement(code, printable_text(text)));
  };
  if (const std::string code = code_with(row, Effect::kFailure); !code.empty()) {
    const Definition definition = definition_of(code);
    Statement& failure =
        add(code, fmt::format("{} FAILED: {}", with_folder(row),
                              row.failure.empty() ? definition.words : row.failure));
    failure.evidence = log_lines(row);
    const bool has_logs = row.cluster.empty() || !row.failure_log.empty();
    failure.advice = advice_for(definition, has_logs ? kAlways : kExternal);
  }
  if (row.findings.has("heal_failed")) {
    add("heal_failed", fmt::format("{} WAS NOT RESTORED: {}", with_folder(row), row.failure));
  } else if (const std::string code = code_with(row, Effect::kUnfinished); !code.empty()) {
    add(code,
        fmt::format("The check of {} did not finish: {}", with_folder(row), safety_clause(row)));
  }
  if (!row.interrupted.empty()) {
    add("interrupted",
        fmt::format("The run of {} was interrupted {}", with_folder(row), row.interrupted));
  }
  if (row.findings.has("stale_read")) {
    add("stale_read", fmt::format("{} returned a stale read, which is allowed", with_folder(row)));
  }
}

}  // namespace

Statements statements_of(const record::RunRecord& record) {
  Statements statements;
  if (record.safety.status == SafetyStatus::kViolated) {
    statements.push_back(
        statement("safety_violated",
                  fmt::format("SAFETY VIOLATED by {}: {}", record.system, record.safety.detail)));
  }
  const std::vector rows{analysis::sweep_row(record)};
  add_leading(rows.front(), statements);
  add_unchecked(rows, statements);
  add_reads(rows, statements);
  add_groups(rows, statements);
  add_measurement(record, statements);
  for (const record::FindingRecord& finding : record.findings) {
    if (Statement each = statement_of(finding); each.effect > Effect::kInvalid) {
      statements.push_back(std::move(each));
    }
  }
  // Failed operations are the expected result of a planned fault.
  // `check-perf` has its own rule for what the cluster must keep up with.
  if (record.load.status == LoadStatus::kOverloaded && !record.check_perf) {
    statements.push_back({.effect = Effect::kOverloaded});
    std::ranges::transform(record.load.reasons, std::back_inserter(statements), statement_of);
  }
  return statements;
}

Statements statements_of(const std::vector<SweepRow>& rows) {
  Statements statements;
  for (const SweepRow& row : rows) {
    if (row.is_violation()) {
      statements.push_back(statement("safety_violated", printable_text(violation_text(row))));
    }
    add_leading(row, statements);
  }
  add_unchecked(rows, statements);
  add_reads(rows, statements);
  add_groups(rows, statements);
  const auto is_slow = [](const SweepRow& row) {
    return row.rig != RigStatus::kInvalid && row.findings.has("slow_recovery");
  };
  if (const auto slow = std::ranges::count_if(rows, is_slow); slow > 0) {
    statements.push_back(statement(
        "slow_recovery",
        fmt::format("In {} run{}, p99 did not return to the target", slow, slow == 1 ? "" : "s")));
  }
  return statements;
}

std::vector<std::string> violation_lines(const std::vector<SweepRow>& rows) {
  std::vector<std::string> lines;
  for (const SweepRow& row : rows) {
    if (row.is_violation()) {
      lines.push_back(printable_text(violation_text(row)));
    }
  }
  return lines;
}

}  // namespace raftperf::conclude
