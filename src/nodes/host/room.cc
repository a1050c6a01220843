// SPDX-License-Identifier: Apache-2.0
#include "host/room.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/files.h"
#include "base/json_text.h"
#include "host/directories.h"
#include "host/keeper_client.h"

namespace raftperf::cluster {

std::string room_text(const std::vector<pid_t>& processes) {
  NodeRoom room{.free = free_bytes_here()};
  for (const pid_t pid : processes) {
    room.threads += entries_of(fmt::format("/proc/{}/task", pid)).size();
    const std::uint64_t open = entries_of(fmt::format("/proc/{}/fd", pid)).size();
    room.descriptors += open;
    if (rlimit limit{}; ::prlimit(pid, RLIMIT_NOFILE, nullptr, &limit) == 0) {
      const std::uint64_t left = limit.rlim_cur - std::min<std::uint64_t>(limit.rlim_cur, open);
      std::uint64_t& least = room.free.emplace("descriptors", left).first->second;
      least = std::min(least, left);
    }
  }
  return json_text(
      nlohmann::json{
          {"threads", room.threads}, {"descriptors", room.descriptors}, {"free", room.free}},
      -1);
}

std::optional<NodeRoom> ask_for_room(const net::Endpoint& supervisor) {
  const auto text = ask_keeper(supervisor, "room", std::chrono::seconds(5));
  try {
    const auto json = nlohmann::json::parse(text ? *text : "");
    return NodeRoom{.threads = json.at("threads"),
                    .descriptors = json.at("descriptors"),
                    .free = json.at("free")};
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace raftperf::cluster
