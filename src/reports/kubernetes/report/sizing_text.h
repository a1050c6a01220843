// SPDX-License-Identifier: Apache-2.0
//
// The metrics by which a machine for etcd is sized. Each function gives clauses for those that are
// known.
#pragma once

#include <string>
#include <vector>

#include "record/sweep_row.h"

namespace raftperf::report {

/// Cores, memory and disk writes.
std::vector<std::string> member_parts(const analysis::SweepRow& row);
/// The database's size against the quota.
std::vector<std::string> database_parts(const analysis::SweepRow& row);
/// The p99 of log syncs and of commits, against etcd's limits. Empty for a system without commits.
std::vector<std::string> disk_parts(const analysis::SweepRow& row);

}  // namespace raftperf::report
