// SPDX-License-Identifier: Apache-2.0
#include "experiment/headroom.h"

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "host/directories.h"

namespace raftperf::experiment {

Headroom Headroom::read() {
  Headroom headroom;
  const auto add = [&headroom](const char* name, std::filesystem::path path) {
    std::error_code code;
    while (path.has_relative_path() && !std::filesystem::exists(path, code)) {
      path = path.parent_path();
    }
    if (const auto space = std::filesystem::space(path, code); !code) {
      headroom.free_bytes[name] = space.available;
    }
  };
  add("space in /dev/shm", "/dev/shm");
  if (const auto state = cluster::state_directory()) {
    add("disk space", *state);
  }
  std::ifstream meminfo("/proc/meminfo");
  for (std::string word; meminfo >> word;) {
    if (std::uint64_t kibibytes = 0; word == "MemAvailable:" && meminfo >> kibibytes) {
      headroom.free_bytes["memory"] = kibibytes * 1024;
    }
  }
  return headroom;
}

Headroom Headroom::of_fleet(const record::RunRecord& record) {
  Headroom headroom;
  if (!record.environment || !record.environment->contains("fleet")) {
    return headroom;
  }
  for (const record::Json& machine : record.environment->at("fleet").at("machines")) {
    const auto free = machine.value("free_bytes", record::Json::object());
    for (const auto& [key, name] :
         {std::pair("memory", "memory"), {"shm", "space in /dev/shm"}, {"disk", "disk space"}}) {
      if (free.contains(key)) {
        headroom.free_bytes[name + (" on " + machine.value("name", ""))] = free.at(key);
      }
    }
  }
  return headroom;
}

std::string Headroom::depleted_since(const Headroom& before) const {
  for (const auto& [name, bytes] : before.free_bytes) {
    if (free_bytes.contains(name) && free_bytes.at(name) < bytes / 2) {
      return name;
    }
  }
  return "";
}

}  // namespace raftperf::experiment
