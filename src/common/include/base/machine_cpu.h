// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <vector>

namespace raftperf {

/// CLOCK_MONOTONIC.
double monotonic_s();

/// CPU time of the whole machine so far, in ticks of /proc/stat. Only differences have a meaning.
struct MachineCpu {
  std::uint64_t total = 0;
  std::uint64_t busy = 0;
  std::uint64_t stolen = 0;  ///< By the hypervisor.
};

/// `root` is the folder that holds proc.
std::optional<MachineCpu> machine_cpu(const std::filesystem::path& root = "/",
                                      double now_s = monotonic_s());

/// The numbers of the cores that this process may run on, in order.
std::vector<std::size_t> allowed_cores();

/// One reading of the CPUs that this process may run on. Times are in seconds.
struct AllowedCpu {
  int cores = 0;
  double at_s = 0;        ///< CLOCK_MONOTONIC.
  double programs_s = 0;  ///< User and system time of all programs, without interrupts.
  double own_s = 0;       ///< CPU time of this process.
};

/// `cores` is 0 if /proc/stat cannot be read.
AllowedCpu allowed_cpu(const std::filesystem::path& root = "/", double now_s = monotonic_s());

/// Which share of the machine's CPU time the hypervisor took between two readings.
std::optional<double> steal_share(const std::optional<MachineCpu>& from,
                                  const std::optional<MachineCpu>& to);
/// Which share of it was busy.
std::optional<double> busy_share(const std::optional<MachineCpu>& from,
                                 const std::optional<MachineCpu>& to);

}  // namespace raftperf
