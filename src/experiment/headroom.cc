// SPDX-License-Identifier: Apache-2.0
#include "experiment/headroom.h"

#include <filesystem>
#include <fstream>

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

std::string Headroom::depleted_since(const Headroom& before) const {
  for (const auto& [name, bytes] : before.free_bytes) {
    if (free_bytes.contains(name) && free_bytes.at(name) < bytes / 2) {
      return name;
    }
  }
  return "";
}

}  // namespace raftperf::experiment
