// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "experiment/verify/checks.h"

namespace raftperf::run {

/// One thing that the load generator must get right. An undecided one is a note on this machine.
using verify::Check;

/// The load generator on simulated time against closed-form answers. Some seconds of computation.
std::vector<Check> check_against_theory();

/// The load generator in real time against the fault stub in a process of its own: its arrival log
/// against our lag, its counts against our books. Some ten seconds.
std::vector<Check> check_against_stub(const std::filesystem::path& stub_program);

}  // namespace raftperf::run
