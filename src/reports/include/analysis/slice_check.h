// SPDX-License-Identifier: Apache-2.0
//
// Whether the rests between turns changed a comparison. A cluster can work off a backlog while it
// rests, or take CPU time from the one that is measured. If either shows, plain runs alone give the
// figures; the two kinds of run are never blended.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "record/sweep_row.h"

namespace raftperf::analysis {

/// Plain runs up to this round are the brief check. Later ones exist only to replace the turns.
inline constexpr std::uint64_t kCheckRounds = 4;
/// A run of that check. Its lead-in lets a backlog build up, and a thawed cluster regain its speed.
inline constexpr double kCheckLeadInS = 1;
inline constexpr double kCheckMeasureS = 2;

struct IdleEffect {
  enum class Evidence : std::uint8_t {
    kIdleCores,       ///< `number` is how many more cores it uses at rest than the others.
    kContinuousRuns,  ///< `number` is its ratio to the others in turns, divided by that in plain
                      ///< runs.
  };

  std::string side;  ///< A system, or as `ab_side` names it.
  Evidence evidence = Evidence::kContinuousRuns;
  double number = 0;
};

struct SliceCheck {
  bool had_slices = false;  ///< At least two sides took short turns.
  std::size_t rounds = 0;   ///< Of valid plain runs, for the side that has fewest.
  std::vector<IdleEffect> contradictions{};
  bool overrules = false;  ///< The plain runs give the figures.

  /// Whether the figures may pass a build: nothing that speaks against them is unanswered.
  [[nodiscard]] bool is_settled() const {
    return overrules || (contradictions.empty() && (!had_slices || rounds >= 2));
  }
};

/// `rows` are those of one `ab`, or of one `bench`; others are ignored. With the `margin` of a
/// gate, plain runs also contradict turns that put a build within it, if they put it beyond.
SliceCheck check_slices(std::span<const SweepRow> rows, std::optional<double> margin = {});

/// Whether the row is a run that `Purpose::kPlain` describes.
bool is_plain(const SweepRow& row);

/// `rows` without the runs that give no figure: the `rising_rounds`, and either the plain runs or
/// those that they overrule and then stand for. A run with a failure always stays.
std::vector<SweepRow> deciding_rows(std::span<const SweepRow> rows);

/// States what was observed and no cause, because a few rounds cannot tell resting from noise.
std::string to_text(const IdleEffect& effect);
/// What was checked and which runs give the figures, a line each; none if there is nothing to say.
std::vector<std::string> to_lines(const SliceCheck& check);
/// docs/RECORD_FORMAT.md describes it. Null if there was nothing to check.
record::Json to_json(const SliceCheck& check);

}  // namespace raftperf::analysis
