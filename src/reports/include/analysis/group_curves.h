// SPDX-License-Identifier: Apache-2.0
//
// Runs that differ only in their number of Raft groups. docs/GROUPS.md has the method.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <vector>

#include "analysis/student.h"
#include "analysis/target.h"

namespace raftperf::analysis {

/// Something that each node uses.
struct GroupCost {
  std::string_view name;  ///< Its key in JSON.
  std::optional<double> SweepRow::*member;
  bool needs_free_cores = false;  ///< Without them, heartbeats come late and cost less.
};
inline constexpr std::array kGroupCosts{
    GroupCost{"memory_bytes", &SweepRow::node_memory_bytes},
    GroupCost{"cores", &SweepRow::node_cores, true}, GroupCost{"threads", &SweepRow::node_threads},
    GroupCost{"descriptors", &SweepRow::node_descriptors},
    GroupCost{"packets_per_s", &SweepRow::node_packets_per_s, true}};

/// The runs with one number of groups and of active groups. Its numbers are their medians.
struct GroupPoint {
  enum class Outcome : std::uint8_t { kMet, kMissed, kFailed, kInvalid };

  std::uint64_t groups = 1;
  std::uint64_t active = 1;
  Outcome outcome = Outcome::kInvalid;
  bool is_suspect = false;
  std::optional<double> achieved_per_s{};
  std::optional<double> p50_ns{};
  std::optional<double> p99_ns{};
  std::optional<double> election_s{};
  std::optional<double> entries_per_sync{};
  std::array<std::optional<double>, kGroupCosts.size()> costs{};
  std::optional<double> room{};  ///< As `record::GroupsRecord::room`.
  std::string scarcest{};
};

struct GroupCurve {
  Conditions conditions;  ///< Without the numbers of groups, and the knobs that follow them.
  std::string label;
  std::optional<double> offered_per_s{};  ///< None in a closed loop.
  std::optional<std::uint64_t> clients{};
  std::vector<GroupPoint> points{};  ///< By groups, then by active groups.
  /// What one more idle group adds to each of `kGroupCosts`, with its 95 % confidence interval.
  /// None with fewer than three counts, or if the active groups vary.
  std::array<std::optional<MeanInterval>, kGroupCosts.size()> slopes{};

  [[nodiscard]] bool varies_active() const;
  /// The point with the most groups that met the target; null if none did.
  [[nodiscard]] const GroupPoint* largest_met() const;
  /// Whether a sweep should not go on to this count: it would not fit, or a lower one has failed,
  /// or has missed the target and there are enough counts for the slopes.
  [[nodiscard]] bool ends_before(std::uint64_t groups) const;
};

/// The conditions that the runs of a curve share.
Conditions apart_from_groups(const Conditions& with_groups);

/// A curve for each configuration and load among the runs without a fault, if one of them had
/// several groups. It may have a single point.
std::vector<GroupCurve> group_curves(const std::vector<SweepRow>& rows, const Target& target);

/// Whether the number of groups varies, and every row belongs to a curve.
bool are_about_groups(const std::vector<SweepRow>& rows);

/// Sets `groups` in an answer's JSON.
void add_to_answer(const std::vector<GroupCurve>& curves, record::Json& answer);

}  // namespace raftperf::analysis
