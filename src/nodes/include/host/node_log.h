// SPDX-License-Identifier: Apache-2.0
//
// Reads a node's log through its supervisor (keeper.h), on whichever machine the node runs.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "host/keeper_client.h"

namespace raftperf::cluster {

struct LogPiece {
  std::string text;        ///< Raw bytes, not redacted; may begin and end inside a line.
  std::uint64_t size = 0;  ///< The size of the whole log, which only grows, also across restarts.
  std::vector<std::uint64_t> restarts{};  ///< The offsets at the latest restarts, in order.
};

/// Up to `limit` bytes of a node's log from `offset` on; a limit of 0 asks only for the size. Works
/// while the node is down. Blocks, for about a second per 64 KiB at most. A supervisor of an older
/// release gives an Error.
Result<LogPiece> read_node_log(const Keepers& keepers, std::size_t node, std::uint64_t offset,
                               std::uint64_t limit);

/// The supervisor's side. `range` is "OFFSET LIMIT". Never waits for the caller.
void send_log(const std::filesystem::path& log, const std::vector<std::uint64_t>& restarts,
              std::string_view range, const FileDescriptor& caller);

}  // namespace raftperf::cluster
