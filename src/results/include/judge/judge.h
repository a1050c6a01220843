// SPDX-License-Identifier: Apache-2.0
//
// Decides whether the system under test has failed, by the table in rules.cc. No I/O and no clock.
// Whether its data are right is the matter of check/.
#pragma once

#include <string>
#include <vector>

#include "judge/account.h"
#include "judge/evidence.h"
#include "record/fault_record.h"

namespace raftperf::judge {

struct Verdict {
  std::vector<record::FailureRecord> failures;  ///< Sorted by time; their `log` is empty.
  std::vector<record::FailureRecord> excused;   ///< What would be a failure in other conditions.
  std::string caveat;  ///< Why the run cannot pass although nothing has failed; empty if it can.
  bool waits = false;  ///< A node or the cluster still has time: look again.
};

Verdict verdict_of(const Account& account, const Evidence& evidence);

/// Whether the failure may leave the cluster impaired. A node that is slow to stop is killed and
/// restarted, as in a planned crash.
inline bool impairs_cluster(const record::FailureRecord& failure) {
  return failure.code != "stop_failed" && failure.code != "sync_retried";
}

}  // namespace raftperf::judge
