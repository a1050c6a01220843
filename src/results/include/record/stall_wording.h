// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "record/stall_record.h"

namespace raftperf::diagnose {

/// Describes the stalls of the main cause: "for 34 ms every 1.7 s", "once, for 320 ms", "5 times,
/// for about 34 ms". REQUIRES: there is a cause.
std::string rhythm_words(const record::StallsRecord& stalls);

/// "34 ms", "1.3 s".
std::string length_words(double length_ms);

/// "every 1.7 s", or else "every 50,000 operations"; empty without a period.
std::string period_words(std::optional<double> seconds, std::optional<double> operations);

/// "the machine of node1", for a `PausesRecord::machine`.
std::string machine_words(const std::string& machine);

/// ", at its CPU quota of 0.50 cores"; empty if nothing points to a quota.
std::string quota_words(std::optional<double> quota_cores, bool is_periodic);

/// "the machine stopped for about 16 ms every 100 ms, like one whose host has a CPU quota", of the
/// one that stopped for longest. Empty if none did.
std::string pause_words(const std::vector<record::PausesRecord>& machines);

}  // namespace raftperf::diagnose
