// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "net/socket.h"

namespace raftperf::cluster {

/// What a node holds of the things that can run out, and how much of them is left.
struct NodeRoom {
  std::uint64_t threads = 0;
  std::uint64_t descriptors = 0;
  /// Bytes of memory, shm and disk on its machine, and the descriptors that it may still open.
  std::map<std::string, std::uint64_t> free{};
};

/// The room of these processes together, as one line.
std::string room_text(const std::vector<pid_t>& processes);

/// None if the node does not run, or its supervisor does not answer in time.
std::optional<NodeRoom> ask_for_room(const net::Endpoint& supervisor);

}  // namespace raftperf::cluster
