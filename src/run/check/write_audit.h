// SPDX-License-Identifier: Apache-2.0
//
// Compares the writes that were sent with those that each replica applied. No I/O.
#pragma once

#include <span>
#include <vector>

#include "load/write_numbers.h"
#include "record/run_record.h"
#include "wire/cpp/applied_writes.h"

namespace raftperf::run {

/// All identified writes of a session.
struct SentStream {
  std::uint64_t id = 0;
  std::uint64_t streams_before = 0;  ///< The streams that the replicas' ledgers had begun earlier.
  std::vector<load::SentWrites> warm_up{};  ///< The writes of the loads before the run's.
  std::vector<load::SentWrites> run{};
  load::Duration window_start{0};  ///< Since the start of the run's load.
  /// The size of each payload, if the replicas' checksum covers exactly these bytes; otherwise 0.
  std::uint32_t payload_size = 0;
  bool has_keys = false;  ///< The payloads are the values of puts, whose keys it covers too.
  std::vector<record::FaultRecord> faults{};  ///< The faults injected during these writes.
  NumberSet rewritten{};                      ///< Keys that were written more than once.
  bool has_other_keys = false;                ///< The lists may have keys of other loads.
};

struct ReplicaWrites {
  int node = 0;
  bool is_caught_up = true;  ///< Otherwise it may lack writes.
  wire::AppliedWrites applied{};
};

/// An acknowledged write must be applied exactly once, a refused one never, and one of unknown
/// outcome at most once. Sets the record's status, detail, counts and violations.
/// REQUIRES: a replica is caught up, and none applied a write while the lists were read.
void audit_writes(const SentStream& sent, std::span<const ReplicaWrites> replicas,
                  record::VerificationRecord& record);

/// The writes that the audit takes for acknowledged: those neither refused nor of unknown outcome.
NumberSet acknowledged_writes(const std::vector<load::SentWrites>& workers);

}  // namespace raftperf::run
