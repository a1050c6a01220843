// SPDX-License-Identifier: Apache-2.0
//
// The checks that a system is safe, and that its server does not hold its library back.
#pragma once

#include <array>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "experiment/series/series.h"
#include "experiment/verify/checks.h"

namespace raftperf::verify {

/// The names of the checks, those of safety first.
inline constexpr std::array<std::string_view, 9> kConformanceChecks{
    "replicas",     "linearizable", "power-loss", "log",     "snapshot-interval",
    "shared-syncs", "round-trip",   "overload",   "handover"};

using CheckNames = std::set<std::string, std::less<>>;

/// What the checks work with.
struct ConformanceContext {
  std::string system;
  run::Options options;  ///< The user's options. The checks replace those that shape the load.
  const experiment::Series& series;
  /// Orders the run of this plan, and then sets `last`.
  std::function<experiment::Strategy(Step, run::Plan)> measure;
  /// An error ends the checks: no cluster, or an interrupt.
  const Result<Measured>& last;
};

/// Must precede the first thread of a process that checks `round-trip`, as `reserve_namespaces`.
void reserve_conformance_namespaces(run::Options options);

/// Runs the `kConformanceChecks` that are `wanted`, in that order. If a run cannot be done, the
/// checks that are still open are undecided; an Error if it was the first. Where all are wanted,
/// `snapshot-interval` and `handover` are made only for a library.
/// REQUIRES: the options alone make a valid plan.
experiment::Strategy check_conformance(ConformanceContext conformance, CheckNames wanted,
                                       Result<std::vector<Check>>& checks);

}  // namespace raftperf::verify
