// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "metrics/summary.h"
#include "record/run_record.h"

namespace raftperf::run {

/// The pass rule of `etcdctl check perf`. Like that command, it times a request from when it was
/// sent, and a request that found no free client only lowers the throughput.
record::CheckPerfRecord judge_check_perf(const std::string& size, const load::Summary& summary);

}  // namespace raftperf::run
