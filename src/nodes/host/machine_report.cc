// SPDX-License-Identifier: Apache-2.0
#include "host/machine_report.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "host/proc_files.h"

namespace raftperf::cluster {
namespace {

// Some 8 KB, which an empty socket takes without waiting.
constexpr std::ptrdiff_t kPausesPerLineMax = 200;

std::chrono::nanoseconds time_in(const nlohmann::json& ns) {
  return std::chrono::nanoseconds(ns.get<std::int64_t>());
}

}  // namespace

MachineIdentity machine_identity() {
  return {.kernel = text_of("/proc/sys/kernel/random/boot_id"),
          .groups = text_of("/proc/self/cgroup")};
}

std::string to_text(const MachineReading& reading) {
  return json_text(nlohmann::json{{"kernel", reading.identity.kernel},
                                  {"groups", reading.identity.groups},
                                  {"at", reading.at.count()},
                                  {"spent", reading.spent.count()}},
                   -1);
}

std::optional<MachineReading> parse_machine_reading(const std::string& text) {
  try {
    const auto json = nlohmann::json::parse(text);
    return MachineReading{.identity = {.kernel = json.at("kernel"), .groups = json.at("groups")},
                          .at = time_in(json.at("at")),
                          .spent = time_in(json.at("spent"))};
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

std::string take_pauses_text(DetectedPauses& rest) {
  const auto end = rest.pauses.begin() + std::min(std::ssize(rest.pauses), kPausesPerLineMax);
  nlohmann::json json{{"pauses", nlohmann::json::array()}};
  for (auto pause = rest.pauses.begin(); pause != end; ++pause) {
    json["pauses"].push_back({pause->start.count(), pause->end.count()});
  }
  rest.pauses.erase(rest.pauses.begin(), end);
  if (rest.quota_cores) {
    json["quota_cores"] = *rest.quota_cores;
  }
  return json_text(json, -1);
}

std::optional<DetectedPauses> parse_pauses(const std::string& text) {
  try {
    const auto json = nlohmann::json::parse(text);
    DetectedPauses seen;
    for (const nlohmann::json& pause : json.at("pauses")) {
      seen.pauses.push_back({.start = time_in(pause.at(0)), .end = time_in(pause.at(1))});
    }
    if (json.contains("quota_cores")) {
      seen.quota_cores = json.at("quota_cores").get<double>();
    }
    return seen;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

}  // namespace raftperf::cluster
