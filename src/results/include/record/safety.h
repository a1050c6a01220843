// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

#include "record/run_record.h"

namespace raftperf::record {

struct StuckReplica {
  int node = 0;
  std::string state;  ///< "does not respond"
};

/// What the safety verdict needs beside the write counts.
struct SafetyEvidence {
  bool sole_writer = false;      ///< No other client's or earlier load's write can be in the count.
  bool replicas_differ = false;  ///< Equal write counts with different checksums.
  std::string unconfirmed{};     ///< Why the replicas are not known to agree; empty if they are.
  std::vector<StuckReplica> stuck{};
  std::uint64_t unidentified = 0;  ///< Writes applied during the run beside its identified ones.
  std::vector<int> replicas{};     ///< The replicas that had caught up, and were compared.
  bool has_sent_contents = false;  ///< The replicas' checksum is that of the payloads as sent.
  bool has_list_failed = false;    ///< A node gave no usable list of its writes.
  /// `unconfirmed` is about members that raftperf has no address of.
  bool lacks_addresses = false;
};

/// The check of the counts in `counts`, which are totals or the result of comparing each write. It
/// passes only if they leave no room for a lost write, and is violated only if they prove a fault.
CheckRecord check_counts(const VerificationRecord& counts, const SafetyEvidence& evidence);

/// Every `CheckRecord::name`. tests/matrix must exercise each, or say which test does.
inline constexpr auto kCheckNames =
    std::to_array<std::string_view>({"totals", "writes", "chains", "history", "keys", "values",
                                     "replicas", "objects", "watches", "state"});

/// What there was to check.
struct CheckedRun {
  std::size_t replicas = 1;
  bool has_payload = false;
};

/// The only source of a verdict. It is `ok` only if no check is violated or undecided, and one has
/// ruled out the loss of acknowledged writes. What no check has covered is then named.
SafetyRecord judge_safety(std::vector<CheckRecord> checks, const CheckedRun& run);

/// Whether the nodes did not give a check the lists or the values that it asked for. Unlike a limit
/// of raftperf or of the machine, that can be a defect.
bool is_data_unreadable(const RunRecord& record);

/// The verdict for a record written before it had the field `safety`.
SafetyRecord derive_safety(const RunRecord& record);

}  // namespace raftperf::record
