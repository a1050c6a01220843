// SPDX-License-Identifier: Apache-2.0
#include "record/environment.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/resource.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "base/cpu_quota.h"
#include "base/json_text.h"

namespace raftperf::record {
namespace {

std::optional<std::string> first_line(const std::filesystem::path& path) {
  std::ifstream file(path);
  std::string line;
  if (!std::getline(file, line)) {
    return std::nullopt;
  }
  return line;
}

/// The value of "name : value" or "name: value" in a file of such lines.
std::optional<std::string> field(const std::filesystem::path& path, std::string_view name) {
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    const std::size_t colon = line.find(':');
    if (colon == std::string::npos || !line.starts_with(name)) {
      continue;
    }
    const std::size_t start = line.find_first_not_of(" \t", colon + 1);
    return start == std::string::npos ? std::string() : line.substr(start);
  }
  return std::nullopt;
}

Json cpu_json() {
  cpu_set_t set;
  CPU_ZERO(&set);
  const bool known = ::sched_getaffinity(0, sizeof set, &set) == 0;
  const auto flags = field("/proc/cpuinfo", "flags");
  const auto quota = cpu_quota();
  return {
      {"model", optional_json(field("/proc/cpuinfo", "model name"))},
      {"online", ::sysconf(_SC_NPROCESSORS_ONLN)},
      {"usable", known ? Json(CPU_COUNT(&set)) : Json(nullptr)},
      {"hypervisor", flags ? Json(flags->find("hypervisor") != std::string::npos) : Json(nullptr)},
      {"smt_active", optional_json(first_line("/sys/devices/system/cpu/smt/active"))},
      {"governor",
       optional_json(first_line("/sys/devices/system/cpu/cpu0/cpufreq/scaling_governor"))},
      {"isolated", optional_json(first_line("/sys/devices/system/cpu/isolated"))},
      {"cgroup_limit", optional_json(first_line("/sys/fs/cgroup/cpu.max"))},
      {"quota_cores", quota ? Json(quota->cores) : Json(nullptr)}};
}

Json limits_json() {
  rlimit files{};
  const bool known = ::getrlimit(RLIMIT_NOFILE, &files) == 0;
  return {{"open_files", known ? Json(files.rlim_cur) : Json(nullptr)},
          {"local_ports", optional_json(first_line("/proc/sys/net/ipv4/ip_local_port_range"))},
          {"rmem_max", optional_json(first_line("/proc/sys/net/core/rmem_max"))},
          {"wmem_max", optional_json(first_line("/proc/sys/net/core/wmem_max"))}};
}

Json build_json() {
  return {{"compiler", RAFTPERF_COMPILER},
          {"type", RAFTPERF_BUILD_TYPE},
          {"sanitizers", RAFTPERF_SANITIZERS},
          {"commit", build_commit()}};
}

}  // namespace

std::string build_commit() { return RAFTPERF_COMMIT; }

Json capture_environment() {
  utsname kernel{};
  const bool known = ::uname(&kernel) == 0;
  return {{"captured_utc", utc_text(std::chrono::system_clock::now())},
          {"kernel",
           known ? Json(fmt::format("{} {}", kernel.sysname, kernel.release)) : Json(nullptr)},
          {"architecture", known ? Json(kernel.machine) : Json(nullptr)},
          {"distribution", optional_json(first_line("/etc/issue.net"))},
          {"cpu", cpu_json()},
          {"memory_kib", optional_json(field("/proc/meminfo", "MemTotal"))},
          {"clock_source", optional_json(first_line("/sys/devices/system/clocksource/clocksource0/"
                                                    "current_clocksource"))},
          {"load_average", optional_json(first_line("/proc/loadavg"))},
          {"transparent_huge_pages",
           optional_json(first_line("/sys/kernel/mm/transparent_hugepage/enabled"))},
          {"limits", limits_json()},
          {"build", build_json()}};
}

std::string utc_text(std::chrono::system_clock::time_point time) {
  const auto millis = std::chrono::floor<std::chrono::milliseconds>(time);
  const auto seconds = std::chrono::floor<std::chrono::seconds>(millis);
  return fmt::format("{:%Y-%m-%dT%H:%M:%S}.{:03}Z",
                     fmt::gmtime(std::chrono::system_clock::to_time_t(seconds)),
                     (millis - seconds).count());
}

}  // namespace raftperf::record
