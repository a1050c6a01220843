// SPDX-License-Identifier: Apache-2.0
#include "experiment/series/headroom.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "host/directories.h"

namespace raftperf::experiment {

namespace {

// Twice what the largest of the shipped clusters needs.
constexpr std::uint64_t kAmpleBytes = std::uint64_t{8} << 30;

void add_resources(const std::map<std::string, std::uint64_t>& free, const std::string& where,
                   Headroom& headroom) {
  for (const auto& [key, name] : {std::pair("memory", Headroom::kMemory),
                                  {"shm", Headroom::kSharedMemory},
                                  {"disk", "disk space"}}) {
    if (free.contains(key)) {
      headroom.free_bytes[name + where] = free.at(key);
    }
  }
}

}  // namespace

Headroom Headroom::read() {
  Headroom headroom;
  add_resources(cluster::free_bytes_here(), "", headroom);
  return headroom;
}

Headroom Headroom::of_fleet(const record::RunRecord& record) {
  Headroom headroom;
  if (!record.environment || !record.environment->contains("fleet")) {
    return headroom;
  }
  for (const record::Json& machine : record.environment->at("fleet").at("machines")) {
    add_resources(machine.value("free_bytes", std::map<std::string, std::uint64_t>()),
                  " on " + machine.value("name", ""), headroom);
  }
  return headroom;
}

std::string Headroom::depleted_since(const Headroom& before) const {
  for (const auto& [name, bytes] : before.free_bytes) {
    if (free_bytes.contains(name) && free_bytes.at(name) < std::min(bytes / 2, kAmpleBytes)) {
      return name;
    }
  }
  return "";
}

}  // namespace raftperf::experiment
