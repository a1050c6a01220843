// SPDX-License-Identifier: Apache-2.0
//
// What a sweep says about the systems in it; docs/COMPARING.md defines each number. Rates are
// per second, latencies in ns; absent means that the rows do not say.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "analysis/capacity.h"
#include "analysis/comfort_zone.h"
#include "analysis/configuration_labels.h"
#include "analysis/contrast.h"
#include "analysis/latency_tail.h"
#include "analysis/slice_check.h"
#include "conclude/conclusion.h"
#include "record/sweep_row.h"

namespace raftperf::analysis {

/// Two signals that a system leaves the rates that it keeps up with; the third is the comfort
/// zone's first failing rate. They do not arrive together.
struct Knee {
  /// Where the steepest lasting climb of p50 starts, both axes logarithmic; none if no rate failed.
  std::optional<double> p50_steepest_per_s;
  std::optional<double> achieved_short_per_s;  ///< First rate that achieved less than 99 %.
};

/// Rates that failed although the highest rates are comfortable again, with p50 back at its earlier
/// level. That is a disturbance, and no knee.
struct Hump {
  double from_per_s = 0;
  double to_per_s = 0;
  std::size_t rates_above = 0;  ///< All of them comfortable.
};

/// A straight line through the first and the last point of the comfort zone: what each
/// further thousand operations a second costs.
struct Line {
  double from_per_s = 0;
  double to_per_s = 0;
  double p50_ns_per_1k = 0;
  double p99_ns_per_1k = 0;
  double p50_residual_max_ns = 0;  ///< Largest distance of a point of the zone.
  double p99_residual_max_ns = 0;
};

/// Of rates that were measured both on the way up and on the way down.
struct Hysteresis {
  std::optional<double> zone_up_per_s;
  std::optional<double> zone_down_per_s;
  double widest_per_s = 0;  ///< Where the two p50 have the largest ratio.
  std::int64_t p50_up_ns = 0;
  std::int64_t p50_down_ns = 0;
};

/// The comfort zones that single repeats of a sweep would have given.
struct RepeatedZones {
  std::size_t repeats = 0;
  std::optional<double> lowest_per_s;  ///< None: a repeat had no comfort zone.
  std::optional<double> highest_per_s;
};

/// One system under one set of conditions. Every rate in it that was offered is that of a
/// point, and `at` has the numbers there.
struct Series {
  Conditions conditions;
  /// The system, and what sets this series apart from its others: "braft, burst 10".
  std::string label;
  std::vector<Point> points;  ///< By rising rate, each rate once.

  ComfortZone zone;                      ///< Under the bound that was asked for.
  std::vector<ComfortZone> sensitivity;  ///< By rising bound, the one above among them.
  std::optional<RepeatedZones> repeated_zones;
  Knee knee;  ///< Empty if there is a hump.
  std::optional<Hump> hump;
  std::optional<double> p50_floor_per_s;     ///< Lowest p50 of the rates that were carried.
  std::optional<double> achieved_max_per_s;  ///< Overloaded points included.
  std::optional<Line> line;
  /// p50 at the zone's last rate less p50 at its first: what idling wins.
  std::optional<std::int64_t> idling_gain_ns;
  std::optional<std::int64_t> p50_spread_ns;  ///< Highest less lowest p50 of the zone.
  /// First rate from which on each one drops more than the one before.
  std::optional<double> drops_climb_from_per_s;
  std::optional<Hysteresis> hysteresis;
  /// Rates at which the cluster was still busy with earlier load when a run began: its first
  /// seconds may belong to the run before.
  std::set<double> began_busy_per_s;
  std::set<double> overloaded_per_s;           ///< Rates at which a run was OVERLOADED.
  std::set<double> suspect_per_s;              ///< Rates at which a run was SUSPECT.
  std::optional<double> client_limit_per_s{};  ///< As `client_limits_of`.

  /// REQUIRES: the offered rate of one of the points.
  [[nodiscard]] const Point& at(double offered_per_s) const;
};

struct Findings {
  std::vector<Series> series;  ///< In the order of their first rows.
  /// One line each: what a reader must know, first of all the rows that were left out.
  std::vector<std::string> notes;
};

/// The bound is a policy and no law: an unlucky operation may wait this many times as long as
/// a typical one. `Series::sensitivity` says how much hangs on it.
inline constexpr double kP99OverP50Max = 3.0;

/// Rows in any order. Left out, and noted: runs of a closed loop, INVALID measurements,
/// those with a planned fault, and those that lack what the rule needs.
Findings analyze(const std::vector<SweepRow>& rows, double p99_over_p50_max = kP99OverP50Max);

/// A list with one object a series; docs/RECORD_FORMAT.md describes it.
record::Json to_json(const Findings& findings);

// The question that most people measure for: how much load does each system carry within a latency
// target? docs/COMPARING.md, "Sustained rate", has the rules.

/// What a comparison of systems answers, each apart from the others.
enum class Question : std::uint8_t {
  kThroughput,  ///< Who completes the most.
  kLatency,     ///< Who has the lowest p50 at the common rates.
  kEdge,        ///< Who carries the most within the target.
};
inline constexpr std::array kQuestions{Question::kThroughput, Question::kLatency, Question::kEdge};

/// Two searched systems. A ratio is a / b, and has no interval where the trials give none. A system
/// without a rate makes an end of its interval infinite.
struct SystemPair {
  std::size_t a = 0;  ///< An index into `Answer::systems`, less than `b`.
  std::size_t b = 0;
  bool interleaved = false;                  ///< They were measured in turns.
  std::map<Question, Contrast> contrasts{};  ///< One for each question.
};

/// The merged latencies of all counted runs at one rate of a search.
struct MergedRate {
  double rate_per_s = 0;
  std::size_t passes = 0;
  double measure_s = 0;  ///< Of all of them.
  double p50_ns = 0;
  LatencyBand p99;
};

/// What the trials of a search say about a target that it did not have.
struct OtherTarget {
  Target target;
  Capacity capacity;
};

/// What is known of one system under one set of conditions: a row of the answer.
struct SystemAnswer {
  /// What keeps the answer from being a higher rate.
  enum class Limit : std::uint8_t {
    kSystem,   ///< It missed the target at `missed_per_s`, where this machine could have met it.
    kRange,    ///< Nothing: it met the target at the highest rate that was measured.
    kMachine,  ///< At `missed_per_s` a server that does nothing missed the target as well.
    kNotMeasured,  ///< Its runs do not say: `doubt` has the reason.
  };

  std::string label;  ///< The system, and what sets it apart from its other series.
  Conditions conditions;
  SweepRow row{};  ///< One of its runs, for the set-up that they share.

  /// The highest rate that was carried within the target; none: none of those measured was.
  std::optional<double> rate_per_s;
  Limit limit = Limit::kRange;
  std::optional<double> missed_per_s;  ///< The next higher rate that was measured.
  std::vector<Failure> missed;         ///< Why it does not count.
  std::string bottleneck;              ///< At that rate, in words; empty: not known.
  /// Lower rates that missed the target: a busy machine can only add latency, so the rate above
  /// them counts.
  std::vector<double> missed_below_per_s;

  /// The numbers at `rate_per_s`; without one, at the highest rate that was carried at all, or else
  /// at the lowest that was measured. `at.runs` is 0 where nothing was.
  Point at;
  /// What one core would carry if the leader's CPU time were the only limit, by the lowest cost of
  /// an operation at any rate that was carried.
  std::optional<double> core_per_s;
  std::string doubt;         ///< Why `at` should not be believed; empty: it may be.
  conclude::Codes doubts{};  ///< Those parts of `doubt` that are findings of the search as a whole.

  void add_doubt(std::string_view code) {
    doubts.add(std::string(code));
    doubt.append(doubt.empty() ? "SUSPECT: " : "; ").append(conclude::definition_of(code).words);
  }

  /// Where the rows are trials of a capacity search; `rate_per_s` is then its estimate.
  std::optional<Capacity> capacity{};
  std::vector<MergedRate> curve{};  ///< By rising rate.
  std::vector<OtherTarget> other_targets{};
  std::optional<std::size_t> rank{};      ///< By the edge. None: one of its pairs is undecided.
  std::map<Question, RankRange> ranks{};  ///< Without those in which it cannot be compared.
  std::string bottleneck_code{};          ///< Of `bottleneck`.
  std::optional<Point> common{};          ///< At `Answer::common_per_s`.
  bool changed = false;                   ///< p50 changed during a run at the sustained rate.
  std::optional<double> stalled_share{};  ///< Of the time, at the rates next to the edge.
  std::optional<double> drift{};          ///< As `speed_drift`.
  std::string throughput_doubt{};         ///< As `doubt`, of the runs that gave the throughput.
  bool is_compiling = false;              ///< A JIT compiler was at work in most of those runs.
  bool unsettled = false;                 ///< An automatic warm-up reached its time limit.
  /// The trials in which it failed or violated safety. With any, it is not compared with others.
  std::size_t failed_runs = 0;
  /// The finding that kept a sound search from confirming one rate, such as "stall_snapshot".
  std::string varies_by{};

  std::optional<double> per_node_per_s{};
  std::string watch_stalled{};      ///< At `missed_per_s`.
  std::optional<SweepRow> sized{};  ///< At the sustained rate, with the worst sizing of its trials.
  /// `label` with the version, for rankings and charts.
  [[nodiscard]] std::string title() const { return with_version(label, conditions); }
};

struct Answer {
  Target target;
  std::vector<SystemAnswer> systems;  ///< By falling rate.
  /// "payload", "durability", "machine", "workload", "rtt": what is not the same of all systems and
  /// makes their rows another question.
  std::vector<std::string> unlike;
  std::optional<double> common_per_s{};   ///< The highest reference rate of all searched systems.
  std::vector<std::string> violations{};  ///< Of safety: system, run and reason, a line each.
  std::set<std::uint64_t> measurement_versions{};
  conclude::Statements statements{};  ///< What outranks the figures; a command may add its own.
  std::vector<SystemPair> pairs{};    ///< In the order of `a`, then `b`.
  std::set<double> compared_per_s{};  ///< The rates behind `Question::kLatency`.
  bool has_reads = false;
  SliceCheck slice_check{};
  std::uint64_t rising_rounds = 0;  ///< The first ones, which do not count.

  /// Whether a headline may give the system's figures. Beside others, one that failed is left out.
  [[nodiscard]] bool names_figures_of(const SystemAnswer& system) const {
    return system.failed_runs == 0 || systems.size() == 1;
  }

  /// System `first` against `second`; without a ratio if they were not compared.
  [[nodiscard]] Contrast contrast(std::size_t first, std::size_t second, Question question) const;

  /// Names a system that could not be measured, and why. One that is in the answer stays as it is.
  void add_unmeasured(const std::string& system, const std::string& why);
};

/// Rows of any runs, in any order. Those of closed loops, with a planned fault or with an INVALID
/// measurement do not count; a system that has only INVALID ones is in the answer and says so.
/// Repeats count by their median.
Answer answer(const std::vector<SweepRow>& all_rows, const Target& target = kDefaultTarget);

/// The chosen options that define the workload, as "keys=100 reads=50%", or "default".
std::string workload_of(const Conditions& conditions);
/// The value of --rtt, or "none".
std::string rtt_of(const Conditions& conditions);
/// The same for the emulated time of a sync.
std::string sync_time_of(const Conditions& conditions);

/// As `Answer::violations`.
std::vector<std::string> violations_in(const std::vector<SweepRow>& rows);

// docs/RECORD_FORMAT.md describes them.
record::Json to_json(const std::vector<Failure>& failures);
record::Json to_json(const Target& target);
record::Json to_json(const Answer& answer);

}  // namespace raftperf::analysis
