// SPDX-License-Identifier: Apache-2.0
#include "observe/neighbours.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <sstream>
#include <string>

#include "host/machine_report.h"
#include "host/proc_files.h"

namespace raftperf::observe {
namespace {

constexpr std::uint64_t kKernelThreadFlag = 0x0020'0000;  // PF_KTHREAD

double children_cpu_s() {
  rusage usage{};
  (void)::getrusage(RUSAGE_CHILDREN, &usage);
  return static_cast<double>(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         static_cast<double>(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

}  // namespace

std::optional<double> local_nodes_cpu_s(const cluster::Keepers& keepers) {
  const std::string kernel = cluster::machine_identity().kernel;
  std::optional<double> sum;
  for (const auto& keeper : keepers.nodes) {
    const auto text =
        keeper ? cluster::ask_keeper(*keeper, "machine", std::chrono::seconds{1}) : Error{};
    const auto reading = text ? cluster::parse_machine_reading(*text) : std::nullopt;
    if (!reading) {
      return std::nullopt;
    }
    if (reading->identity.kernel == kernel) {
      sum = sum.value_or(0) + std::chrono::duration<double>(reading->spent).count();
    }
  }
  return sum;
}

double processes_cpu_s(const std::filesystem::path& root) {
  std::int64_t user = 0;
  std::int64_t system = 0;
  bool sees_all = false;
  for (const int pid : cluster::numbers_in(root / "proc")) {
    // proc(5), after the name and the state: five ids, the flags, four counts of faults, then user
    // and system time of the process, and of the children that it has waited for.
    const std::string stat = cluster::text_of(root / "proc" / std::to_string(pid) / "stat");
    std::istringstream text(stat.substr(std::min(stat.size(), stat.rfind(')') + 3)));
    std::array<std::int64_t, 14> fields{};
    for (std::int64_t& field : fields) {
      text >> field;
    }
    if ((static_cast<std::uint64_t>(fields[5]) & kKernelThreadFlag) != 0) {
      sees_all = true;
    } else {
      user += fields[10] + fields[12];
      system += fields[11] + fields[13];
    }
  }
  if (!sees_all) {
    std::istringstream machine(cluster::text_of(root / "proc/stat"));
    std::string name;
    std::int64_t nice = 0;
    machine >> name >> user >> nice;
    user += nice;
  }
  return static_cast<double>(user + system) / static_cast<double>(::sysconf(_SC_CLK_TCK));
}

CpuUse read_cpu_use(const cluster::Keepers& keepers) {
  const auto nodes_s = local_nodes_cpu_s(keepers);
  if (!nodes_s) {
    return {};
  }
  CpuUse use{.allowed = allowed_cpu(), .processes_s = processes_cpu_s()};
  use.ours_s = use.allowed.own_s + children_cpu_s() + *nodes_s;
  return use;
}

std::optional<double> neighbour_share(const CpuUse& from, const CpuUse& to) {
  constexpr double kLengthMinS = 0.5;
  const double length_s = to.allowed.at_s - from.allowed.at_s;
  if (!from.ours_s || !to.ours_s || from.allowed.cores == 0 ||
      from.allowed.cores != to.allowed.cores || length_s < kLengthMinS) {
    return std::nullopt;
  }
  // The busy time of our cores includes what the kernel does for us, and the time of the processes
  // includes those on other cores.
  const double all_s =
      std::min(to.allowed.programs_s - from.allowed.programs_s, to.processes_s - from.processes_s);
  return std::clamp((all_s - (*to.ours_s - *from.ours_s)) / length_s / to.allowed.cores, 0.0, 1.0);
}

}  // namespace raftperf::observe
