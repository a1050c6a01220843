// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "measure/session_context.h"
#include "plan/run_keys.h"

namespace raftperf::run {

/// Loads --state-size below a prefix of its own, which no other check reads.
class PreloadedState {
 public:
  explicit PreloadedState(const SessionContext& context) : context_(context) {}

  /// Returns whether a write of unknown outcome may still be counted as one of the run's.
  Result<bool> write();

  /// Where the nodes cannot count the values, the verdict is left to the run's own writes.
  [[nodiscard]] record::CheckRecord check(const record::VerificationRecord& writes) const;

  /// Deletes the state from a cluster that outlives the session. Returns what stays there.
  std::string clean_up();

 private:
  Result<bool> load_state();
  [[nodiscard]] Result<void> check_ballast() const;
  [[nodiscard]] std::string redacted(const std::string& text) const;

  const SessionContext& context_;
  std::string prefix_;
  std::optional<RunKeys> keys_;
  std::optional<cluster::StatusSource> counter_;  ///< None if the nodes cannot count the values.
  std::uint64_t values_ = 0;
};

}  // namespace raftperf::run
