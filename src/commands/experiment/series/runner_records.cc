// SPDX-License-Identifier: Apache-2.0
//
// The part of the runner that decides what is kept, and stores it.
#include <fmt/format.h>

#include <algorithm>

#include "base/files.h"
#include "conclude/statements.h"
#include "experiment/series/runner.h"
#include "experiment/series/stored_row.h"
#include "host/private_evidence.h"
#include "measure/failed_start.h"
#include "plan/configuration.h"

namespace raftperf::experiment {
bool Runner::make_room(RunRequest& request) {
  const auto place = series_.table_ == nullptr ? series_.directory_ / request.name
                                               : series_.table_->make_room(request.name);
  if (!place) {
    series_.problem_ = place.error();
    return false;
  }
  run::Plan& plan = request.plan;
  plan.is_in_experiment = true;
  plan.out = *place;
  if (plan.hdr_out) {
    plan.hdr_out = *place / plan.hdr_out->filename();
  }
  return true;
}

std::optional<analysis::SweepRow> Runner::store(const RunRequest& request,
                                                const run::SessionResult& result) {
  CHECK(!result.error);
  analysis::SweepRow row = row_of(request, result);
  const auto write = [&]() -> Result<void> {
    if (!result.trouble.empty()) {
      return Error::io("{}: {}", request.name, result.trouble);
    }
    if (row.is_alarming() && !request.repeat_file.empty()) {
      TRY(write_file(result.folder / "repeat.toml", request.repeat_file));
    }
    return series_.table_ == nullptr ? Result<void>() : series_.table_->add(row);
  };
  if (row.is_alarming()) {
    series_.failures_.push_back(result);  // Also if it cannot be written.
  }
  if (const auto written = write(); !written) {
    series_.problem_ = written.error();
    if (row.is_alarming()) {
      const conclude::Statements lost = conclude::statements_of(std::vector{row});
      context_.listener.notice(conclusion_of(lost).headline);
      std::ranges::copy(lost, std::back_inserter(series_.unrecorded_));
    }
    return std::nullopt;
  }
  return row;
}

RunRequest Runner::beside(RunRequest request, std::string_view suffix) {
  request.name.append("-").append(suffix);
  request.plan.hdr_out.reset();
  request.pass = 0;
  request.command.clear();
  request.trial = [](const analysis::SweepRow& /*row*/) {
    return std::string(analysis::kInspectionTrial);
  };
  return request;
}

void Runner::judge_start(const RunRequest& request, run::SessionResult& result) {
  const analysis::Conditions configuration = run::conditions_of_start(request.plan);
  if (result.error && result.error->kind == run::SessionFailure::kNotStarted) {
    if (started_.contains(configuration)) {
      result = record_failed_start(request.plan, *result.error);
    } else {
      failed_starts_.try_emplace(configuration,
                                 FailedStart{.request = request, .error = *result.error});
    }
  } else if (!result.error && result.record.books.scheduled > 0) {
    started_.insert(configuration);
    if (const auto earlier = failed_starts_.extract(configuration)) {
      RunRequest failed = beside(earlier.mapped().request, "start");
      if (make_room(failed)) {
        store(failed, record_failed_start(failed.plan, earlier.mapped().error));
      }
    }
  }
  series_.has_failed_start_ = !failed_starts_.empty();
}

void Runner::set_failed_start_aside(const RunRequest& request, const run::SessionError& error) {
  failed_starts_.erase(run::conditions_of_start(request.plan));
  series_.has_failed_start_ = !failed_starts_.empty();
  if (error.kind != run::SessionFailure::kNotStarted) {
    return;  // Such as a port that the other cluster has.
  }
  // The server's flags may name a file that only one cluster can have, but it may as well have
  // crashed.
  const std::filesystem::path logs = series_.directory_ / "failed-starts" / request.name;
  if (const auto kept = write_logs(error, logs); !kept) {
    series_.problem_ = kept.error();
  }
  series_.unrecorded_.push_back(conclude::statement(
      "start_undecided",
      fmt::format("UNDECIDED: {} did not start beside the other build, twice; its logs are in {}",
                  request.name, logs.string())));
}

void Runner::discard(const std::filesystem::path& folder) {
  const std::vector<run::SessionResult>& failures = series_.failures_;
  if (const auto failed = std::ranges::find(failures, folder, &run::SessionResult::folder);
      failed != failures.end()) {
    const std::string code = analysis::sweep_row(failed->record).failure_code();
    CHECK(std::ranges::any_of(failures, [&](const run::SessionResult& other) {
      return other.folder != folder && !discarded_.contains(other.folder) &&
             analysis::sweep_row(other.record).failure_code() == code;
    }));
    discarded_.insert(folder);
    for (const record::EvidenceRecord& evidence : failed->record.evidence) {
      cluster::discard_evidence(evidence.directory);
    }
  }
  std::error_code ignored;
  std::filesystem::remove_all(folder, ignored);
}

}  // namespace raftperf::experiment
