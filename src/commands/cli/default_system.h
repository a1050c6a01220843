// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "plan/option_values.h"
#include "plan/place.h"

namespace raftperf::cli {

/// What `bench` measures if no system is named: libraft, or etcd-raft, with a note, where only that
/// is built.
std::string default_system(const run::Options& options, const run::Place& place);

}  // namespace raftperf::cli
