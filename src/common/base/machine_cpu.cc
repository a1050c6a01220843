// SPDX-License-Identifier: Apache-2.0
#include "base/machine_cpu.h"

#include <sched.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <ctime>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

namespace raftperf {

namespace {

/// A CPU's line in /proc/stat, in clock ticks. User, system and interrupt time are left out: most
/// kernels sample them at each timer tick, which a periodic load can miss or hit every time. A
/// tickless kernel measures idle time exactly, so busy time is taken to be the rest.
struct CpuLine {
  std::size_t cpu = 0;
  std::uint64_t idle = 0;  ///< With iowait.
  std::uint64_t stolen = 0;
};

/// Without lines of zeros, which some sandboxes report.
std::vector<CpuLine> read_cpu_lines(const std::filesystem::path& root) {
  std::ifstream file(root / "proc/stat");
  std::vector<CpuLine> cpus;
  std::string line;
  std::getline(file, line);  // The sum over all CPUs.
  while (std::getline(file, line) && line.starts_with("cpu")) {
    // proc(5): user nice system idle iowait irq softirq steal; guest time is in user.
    std::istringstream fields(line.substr(3));
    std::size_t cpu = 0;
    std::array<std::uint64_t, 8> ticks{};
    fields >> cpu;
    for (std::uint64_t& tick : ticks) {
      fields >> tick;
    }
    if (ticks != decltype(ticks){}) {
      cpus.push_back({cpu, ticks[3] + ticks[4], ticks[7]});
    }
  }
  return cpus;
}

double ticks_per_s() { return static_cast<double>(::sysconf(_SC_CLK_TCK)); }

}  // namespace

double monotonic_s() {
  return std::chrono::duration<double>(std::chrono::steady_clock::now().time_since_epoch()).count();
}

std::optional<MachineCpu> machine_cpu(const std::filesystem::path& root, double now_s) {
  const std::vector<CpuLine> lines = read_cpu_lines(root);
  if (lines.empty()) {
    return std::nullopt;
  }
  MachineCpu cpu;
  cpu.total = static_cast<std::uint64_t>(now_s * ticks_per_s() * static_cast<double>(lines.size()));
  cpu.busy = cpu.total;
  for (const CpuLine& line : lines) {
    cpu.busy -= line.idle + line.stolen;
    cpu.stolen += line.stolen;
  }
  return cpu;
}

std::vector<std::size_t> allowed_cores() {
  std::vector<std::size_t> cores;
  cpu_set_t allowed;
  if (::sched_getaffinity(::getpid(), sizeof allowed, &allowed) == 0) {
    for (std::size_t core = 0; core < CPU_SETSIZE; ++core) {
      if (CPU_ISSET(core, &allowed)) {
        cores.push_back(core);
      }
    }
  }
  return cores;
}

AllowedCpu allowed_cpu(const std::filesystem::path& root, double now_s) {
  AllowedCpu reading{.at_s = now_s, .own_s = static_cast<double>(std::clock()) / CLOCKS_PER_SEC};
  const std::vector<std::size_t> allowed = allowed_cores();
  for (const CpuLine& line : read_cpu_lines(root)) {
    if (std::ranges::binary_search(allowed, line.cpu)) {
      ++reading.cores;
      reading.programs_s += now_s - static_cast<double>(line.idle + line.stolen) / ticks_per_s();
    }
  }
  return reading;
}

namespace {

std::optional<double> share_between(const std::optional<MachineCpu>& from,
                                    const std::optional<MachineCpu>& to,
                                    std::uint64_t MachineCpu::*part) {
  if (!from || !to || to->total <= from->total) {
    return std::nullopt;
  }
  // Rounding to ticks can make the busy time of an idle machine fall.
  const auto ticks = static_cast<std::int64_t>((*to).*part - (*from).*part);
  return std::clamp(static_cast<double>(ticks) / static_cast<double>(to->total - from->total), 0.0,
                    1.0);
}

}  // namespace

std::optional<double> steal_share(const std::optional<MachineCpu>& from,
                                  const std::optional<MachineCpu>& to) {
  return share_between(from, to, &MachineCpu::stolen);
}

std::optional<double> busy_share(const std::optional<MachineCpu>& from,
                                 const std::optional<MachineCpu>& to) {
  return share_between(from, to, &MachineCpu::busy);
}

}  // namespace raftperf
