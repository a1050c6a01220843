// SPDX-License-Identifier: Apache-2.0
//
// Systems by faults; docs/FAULTS.md, "Fault scorecard", defines the metrics.
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "record/sweep_row.h"

namespace raftperf::analysis {

/// How a run with a fault can end, from best to worst. A cluster is overloaded if it commits, but
/// its backlog remains.
inline constexpr std::array kEndings{"recovered", "over target", "overloaded", "no service"};

struct Spread {
  double median = 0;
  double min = 0;
  double max = 0;
};

/// The repeats of one fault schedule on one system, under the same load and conditions.
struct FaultScore {
  std::string system;
  std::string label;  ///< The system, and what distinguishes its scores for this fault.
  std::string fault;
  std::string conditions;  ///< Load, durability and chosen options, for display.
  std::size_t runs = 0;
  std::size_t without_fault = 0;  ///< Runs in which the fault did not take effect.
  std::size_t invalid = 0;        ///< Other runs whose measurement is INVALID.

  std::size_t failures = 0;  ///< Runs in which the system failed, whatever else is true of them.
  std::string failure;       ///< How the system failed in the first of them.

  // The results of the timed runs: those with the fault that are not INVALID.
  std::size_t suspect = 0;
  std::optional<Spread> outage_s;
  bool outage_open = false;  ///< A run ended without service, so `outage_s` is a lower bound.
  std::size_t ended_by_timeout = 0;  ///< Runs whose outage is only an upper bound.
  /// The shortest outage that the load could have shown; 0: not known.
  double shortest_outage_s = 0;
  std::optional<Spread> recovery_s;  ///< Covers only the runs that recovered.
  std::size_t not_recovered = 0;
  std::optional<Spread> backlog_s;  ///< Covers only the runs whose backlog cleared.
  std::size_t backlog_remains = 0;
  std::optional<Spread> catch_up_s;
  std::optional<Spread> catch_up_p99_us;
  std::optional<Spread> exposed_s;  ///< Covers only the runs in which a member joined.
  std::size_t not_caught_up = 0;
  std::size_t catch_up_unknown = 0;
  /// The deciding settings of the runs that served again but missed the target.
  std::string deciding_settings;
  std::map<std::string, std::size_t> outcomes;  ///< Runs by `SweepRow::fault_outcome`.
  std::size_t with_snapshot = 0;                ///< Runs in which a returning node installed one.
  std::size_t stopped_on_disk = 0;  ///< Runs in which a node stopped on its failing disk.
  std::size_t kept_running = 0;     ///< Runs in which it did not.

  // Totals of the runs with the fault; none if one of them lacks the count.
  std::optional<std::uint64_t> elections;
  std::optional<std::uint64_t> failed;  ///< Excludes `dropped_at_limit`.
  /// Operations that were never offered to the system, because the in-flight limit was reached.
  /// Older runs do not say.
  std::uint64_t dropped_at_limit = 0;
  std::optional<std::uint64_t> unknown;
  std::optional<std::uint64_t> missing;  ///< None if unknown outcomes may hide a loss.

  SafetyStatus safety = SafetyStatus::kNone;  ///< The worst verdict.
  std::string not_checked;                    ///< What a verdict of `ok` does not cover.
  std::string safety_detail;

  /// The timed runs by how they ended; see `kEndings`. Older runs do not say.
  std::map<std::string, std::size_t> endings{};
  std::string version{};
  double measure_s = 0;  ///< The shortest window.
  /// The load as a share of the throughput without faults, if that was measured.
  std::optional<double> share_of_throughput{};

  /// `label` with the version.
  [[nodiscard]] std::string title() const {
    return with_version(label, {.system = system, .version = version});
  }
  [[nodiscard]] std::size_t timed_runs() const noexcept { return runs - without_fault - invalid; }
};

using Scorecard = std::vector<FaultScore>;

/// Sorted by fault, then system. Rows without a planned fault are ignored.
Scorecard scorecard(const std::vector<SweepRow>& rows);

record::Json to_json(const Scorecard& card);

}  // namespace raftperf::analysis
