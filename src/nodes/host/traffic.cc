// SPDX-License-Identifier: Apache-2.0
#include "host/traffic.h"

#include <nlohmann/json.hpp>
#include <set>

#include "base/json_text.h"
#include "host/proc_files.h"
#include "host/tcp_sockets.h"
#include "host/usage.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kListeningMax = 64;

fs::path folder_of(pid_t process) { return fs::path("/proc") / std::to_string(process); }

std::set<std::uint64_t> socket_inodes(const std::vector<pid_t>& processes) {
  constexpr std::string_view kPrefix = "socket:[";
  std::set<std::uint64_t> inodes;
  for (const pid_t process : processes) {
    for (const fs::path& descriptor : entries_of(folder_of(process) / "fd")) {
      std::error_code gone;
      const std::string target = fs::read_symlink(descriptor, gone);
      if (target.starts_with(kPrefix)) {
        inodes.insert(std::strtoull(target.c_str() + kPrefix.size(), nullptr, 10));
      }
    }
  }
  return inodes;
}

void add(TrafficCount& to, const TrafficCount& more) {
  to.bytes += more.bytes;
  to.packets += more.packets;
}

}  // namespace

NodeTraffic TrafficMeter::read(const std::vector<pid_t>& processes) {
  const std::set<std::uint64_t> own = socket_inodes(processes);
  const auto sockets = tcp_sockets();
  NodeTraffic traffic;
  traffic.at = std::chrono::steady_clock::now().time_since_epoch();
  if (const auto network = read_network(folder_of(processes.front()))) {
    traffic.devices = {.bytes = network->sent + network->received, .packets = network->packets};
  }
  if (!sockets || own.empty()) {
    return traffic;
  }
  std::map<std::uint64_t, TrafficCount> open;
  for (const TcpSocket& socket : *sockets) {
    if (!own.contains(socket.inode)) {
      continue;
    }
    if (!socket.listens) {
      open[socket.inode] = {.bytes = socket.bytes, .packets = socket.segments};
    } else if (traffic.listening.size() < kListeningMax) {
      traffic.listening.push_back(socket.port);
    }
  }
  for (const auto& [inode, count] : open_) {
    if (open.contains(inode)) {
      continue;
    }
    if (own.contains(inode)) {
      open[inode] = count;  // A dump can skip a socket while others come and go.
    } else {
      add(closed_, count);
    }
  }
  open_ = std::move(open);
  TrafficCount total = closed_;
  for (const auto& [inode, count] : open_) {
    add(total, count);
  }
  traffic.tcp = total;
  traffic.closed_bytes = closed_.bytes;
  return traffic;
}

std::string to_text(const NodeTraffic& traffic) {
  nlohmann::json json{{"at", traffic.at.count()},
                      {"closed_bytes", traffic.closed_bytes},
                      {"listening", traffic.listening}};
  if (traffic.tcp) {
    json["tcp"] = {traffic.tcp->bytes, traffic.tcp->packets};
  }
  if (traffic.devices) {
    json["devices"] = {traffic.devices->bytes, traffic.devices->packets};
  }
  return json_text(json, -1);
}

std::optional<NodeTraffic> parse_traffic(const std::string& text) {
  try {
    const auto json = nlohmann::json::parse(text);
    const auto count = [&](const char* name) -> std::optional<TrafficCount> {
      if (!json.contains(name)) {
        return std::nullopt;
      }
      return TrafficCount{.bytes = json[name].at(0), .packets = json[name].at(1)};
    };
    return NodeTraffic{.at = std::chrono::nanoseconds(json.at("at").get<std::int64_t>()),
                       .tcp = count("tcp"),
                       .closed_bytes = json.at("closed_bytes"),
                       .listening = json.at("listening").get<std::vector<std::uint16_t>>(),
                       .devices = count("devices")};
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace raftperf::cluster
