// SPDX-License-Identifier: Apache-2.0
//
// Whether the idle periods between time slices changed a comparison. An idle cluster can work off a
// backlog, or take CPU time from the one that is measured. If either shows, continuous runs alone
// give the results; the two kinds of run are never blended.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "record/sweep_row.h"

namespace raftperf::analysis {

/// Continuous runs up to this round are the brief check. Later ones exist only to replace the time
/// slices.
inline constexpr std::uint64_t kCheckRounds = 4;
/// A run of that check. Its lead-in lets a backlog build up, and a thawed cluster regain its speed.
inline constexpr double kCheckLeadInS = 1;
inline constexpr double kCheckMeasureS = 2;

struct IdleEffect {
  enum class Evidence : std::uint8_t {
    kIdleCores,  ///< `number` is how many more cores the side uses while idle than the others.
    /// `number` is the side's ratio to the others in time slices, divided by that in continuous
    /// runs.
    kContinuousRuns,
  };

  std::string side;  ///< A system, or as `ab_side` names it.
  Evidence evidence = Evidence::kContinuousRuns;
  double number = 0;
};

struct SliceCheck {
  bool had_slices = false;  ///< At least two sides ran in short time slices.
  std::size_t rounds = 0;   ///< The number of valid continuous runs of the side that has fewest.
  std::vector<IdleEffect> contradictions{};
  bool overrules = false;  ///< The continuous runs give the results.

  /// Whether the results may pass a build: nothing that speaks against them is unanswered.
  [[nodiscard]] bool is_settled() const {
    return overrules || (contradictions.empty() && (!had_slices || rounds >= 2));
  }
};

/// `rows` are those of one `ab`, or of one `bench`; others are ignored. Given the `margin` of a
/// gate, it is also a contradiction if time slices put a build within it and continuous runs put
/// the build beyond it.
SliceCheck check_slices(std::span<const SweepRow> rows, std::optional<double> margin = {});

/// Whether the row is a run that `Purpose::kContinuous` describes.
bool is_continuous_run(const SweepRow& row);

/// `rows` without the runs that count for no result: the `rising_rounds`, and either the continuous
/// runs or those that they overrule and then stand for. A run with a failure always stays.
std::vector<SweepRow> deciding_rows(std::span<const SweepRow> rows);

/// States what was observed and no cause, because a few rounds cannot tell the effect of idle
/// periods from noise.
std::string to_text(const IdleEffect& effect);
/// What was checked and which runs give the results, a line each; none if there is nothing to say.
std::vector<std::string> to_lines(const SliceCheck& check);
/// docs/RECORD_FORMAT.md describes it. Null if there was nothing to check.
record::Json to_json(const SliceCheck& check);

}  // namespace raftperf::analysis
