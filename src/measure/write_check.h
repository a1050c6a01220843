// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>

#include "check/verification.h"
#include "measure/footprint.h"
#include "measure/session_state.h"

namespace raftperf::run {

/// Decides whether a session's writes can be verified, and verifies them. Every call blocks.
class WriteCheck {
 public:
  /// Both are borrowed.
  WriteCheck(SessionState& state, const Footprint& footprint)
      : state_(state), footprint_(footprint) {}

  /// Refuses a cluster whose other clients would falsify the counts. Before anything is written.
  [[nodiscard]] Result<void> admit() const;
  /// Reads the counts as `begin` does, and discards them.
  void rehearse() const;
  /// Reads the counts just before the load.
  Result<void> begin();
  /// Sets the record's `verification` and `safety`.
  void finish(const load::Summary& summary, load::Surroundings& surroundings);
  /// What `finish` found out beside the counts.
  [[nodiscard]] const record::SafetyEvidence& evidence() const noexcept { return evidence_; }

 private:
  [[nodiscard]] bool follows_own_load() const;
  [[nodiscard]] bool needs_sole_use() const;
  [[nodiscard]] std::string_view why_not_verified() const;
  [[nodiscard]] Verification begin_verification() const;
  /// Tells the verification who the members are now, and returns their number.
  std::size_t follow_members();

  SessionState& state_;
  const Footprint& footprint_;
  std::optional<Verification> verification_;
  record::SafetyEvidence evidence_;
};

}  // namespace raftperf::run
