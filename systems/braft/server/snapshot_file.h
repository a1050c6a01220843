// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "base/result.h"
#include "wire/cpp/state.h"

namespace raftperf::braft_server {

/// Streams the snapshot into a file, and syncs it. braft publishes the file by renaming its
/// directory.
Result<void> write_snapshot_file(const std::string& path, const wire::State::Snapshot& snapshot);

Result<wire::State> read_snapshot_file(const std::string& path);

}  // namespace raftperf::braft_server
