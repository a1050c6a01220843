// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>

#include "check/verification.h"
#include "measure/failure_check.h"
#include "measure/footprint.h"
#include "measure/session_context.h"

namespace raftperf::run {

/// Decides whether a session's writes can be verified, and verifies them. Every call blocks.
class WriteCheck {
 public:
  /// All arguments are borrowed.
  WriteCheck(const SessionContext& context, const Footprint& footprint, FailureCheck& failures)
      : context_(context), footprint_(footprint), failures_(failures) {}

  /// Refuses a cluster whose other clients would falsify the counts. Before anything is written.
  [[nodiscard]] Result<void> admit() const;
  /// Decides whether writes get identities, and refuses a requested check that cannot be done.
  /// Returns the check that the load will have. REQUIRES: called before the warm-up.
  Result<HistoryCheck> prepare();
  /// Executes one step of the automatic warm-up.
  Result<RunResult> execute_warm_up(const RunPlan& step, const Signals& signals);
  /// The plan with write numbers that no other load of this session has.
  [[nodiscard]] RunPlan numbered(RunPlan plan);
  /// Reads the counts as `begin` does, and discards them.
  void rehearse() const;
  /// Reads the counts just before the load. Returns whether it has made a write of unknown outcome.
  Result<bool> begin();
  /// Returns what was compared.
  std::vector<record::CheckRecord> finish(const RunResult& result,
                                          const std::vector<record::FaultRecord>& faults);
  /// The record's `verification`. REQUIRES: `finish` was called.
  [[nodiscard]] const record::VerificationRecord& counts() const { return record_; }
  /// What `overwrite_key` returned before the load.
  [[nodiscard]] std::optional<std::uint64_t> overwritten() const noexcept { return overwritten_; }

 private:
  [[nodiscard]] bool follows_own_load() const;
  [[nodiscard]] bool needs_sole_use() const;
  [[nodiscard]] std::string_view why_not_counted() const;
  [[nodiscard]] Verification begin_verification() const;
  /// A node that has run on with a failing disk may have in memory what it could not store.
  void restart_survivors();
  record::SafetyEvidence verify(const RunResult& result);
  record::CheckRecord judge(const RunResult& result);
  record::CheckRecord audit_chains(const RunResult& result);
  /// Whether the options and the cluster should have allowed this check to decide.
  [[nodiscard]] bool should_decide() const;

  const SessionContext& context_;
  const Footprint& footprint_;
  FailureCheck& failures_;
  record::VerificationRecord record_;
  std::optional<Verification> verification_;
  std::optional<SentStream> stream_;                     ///< None if the writes have no identity.
  std::uint64_t next_number_ = load::kNumbersPerWorker;  ///< Lower keys are those of other loads.
  std::optional<std::uint64_t> overwritten_;
  bool follows_chains_ = false;
  record::SafetyEvidence evidence_;
};

}  // namespace raftperf::run
