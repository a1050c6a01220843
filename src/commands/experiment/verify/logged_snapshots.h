// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "experiment/verify/checks.h"

namespace raftperf::verify {

/// The most lines that match `pattern` in the logs of any one node, over runs on one cluster. A
/// follower that lags may receive a snapshot instead of taking one, so the others can have fewer.
/// REQUIRES: `pattern` compiles.
std::uint64_t logged_snapshots(std::span<const Measured> runs, const std::string& pattern);

}  // namespace raftperf::verify
