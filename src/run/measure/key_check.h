// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <vector>

#include "check/expected_keys.h"
#include "measure/failure_check.h"
#include "measure/footprint.h"

namespace raftperf::run {

/// Checks a store's keys on each replica where the load did not give each write its own key: those
/// of a history, or those of a sample that is written after a load without faults. It compares the
/// nodes' lists of keys and their values, as far as the system definition allows and the earlier
/// checks leave a need, and adds any violation to `record`. All arguments are borrowed.
class KeyCheck {
 public:
  using Checks = std::vector<record::CheckRecord>;

  KeyCheck(const SessionContext& context, const Footprint& footprint, FailureCheck& failures,
           const std::vector<record::FaultRecord>& faults, record::VerificationRecord& record)
      : context_(context),
        footprint_(footprint),
        failures_(failures),
        faults_(faults),
        record_(record) {}

  /// Blocks. `overwritten` is what `overwrite_key` returned before a history.
  Checks run(const Checks& earlier, std::optional<std::uint64_t> overwritten);

 private:
  bool can_list_keys();
  record::CheckRecord check_lists(const RunPlan& plan, const ExpectedKeys& expected);

  /// REQUIRES: the keys from the first number of `plan` on are unused.
  Checks check_stored(RunPlan plan, const ExpectedKeys& expected);
  Checks check_history_keys(std::optional<std::uint64_t> overwritten);
  Checks check_sample();

  /// A sample cannot show what a fault has lost.
  bool needs_sample(const Checks& earlier);

  const SessionContext& context_;
  const Footprint& footprint_;
  FailureCheck& failures_;
  const std::vector<record::FaultRecord>& faults_;
  record::VerificationRecord& record_;
};

}  // namespace raftperf::run
