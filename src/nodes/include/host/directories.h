// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "base/result.h"

namespace raftperf::cluster {

/// Where raftperf keeps what outlives a process: jobs/ with the nodes of local clusters, and data/
/// for those on a disk. $RAFTPERF_STATE_DIR, else $XDG_STATE_HOME/raftperf/HOSTNAME, else
/// ~/.local/state/raftperf/HOSTNAME.
Result<std::filesystem::path> state_directory();

/// Where a node keeps its data.
enum class DataMedium : std::uint8_t {
  kTmpfs,  ///< Memory: survives a process, not the machine.
  kDisk,
};

/// What must be free where the data go, for a cluster to start.
inline constexpr std::uint64_t kFreeBytesMin = 512ULL << 20U;

/// What is free of this machine's "memory", "shm" and "disk", without what is unreadable.
std::map<std::string, std::uint64_t> free_bytes_here();

/// Creates a directory that does not exist yet (its parents may), and checks that it is
/// on the right kind of file system and that there is room. On an error nothing is left.
Result<void> create_data_directory(const std::filesystem::path& directory, DataMedium medium);

/// Removes a directory with all that is in it, without following links. Done if it is
/// not there. Refuses a path that is not absolute or is close to the root.
Result<void> remove_tree(const std::filesystem::path& directory);

/// Removes the directories directly below `parent` that a killed process has left: their name ends
/// with a run token, and a file `owner` in them has what `this_owner` says of who made them, as the
/// media driver of Aeron writes it. Returns what it removed.
std::vector<std::filesystem::path> remove_abandoned(const std::filesystem::path& parent);

}  // namespace raftperf::cluster
