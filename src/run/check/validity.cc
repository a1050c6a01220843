// SPDX-License-Identifier: Apache-2.0
//
// Whether a measurement can be trusted: VALID, SUSPECT or INVALID.
#include "check/validity.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "check/change.h"
#include "check/margins.h"
#include "check/noise.h"
#include "check/pause_judge.h"

namespace raftperf::load {
namespace {

// Noise excuses no more than this: in a short run the problem itself looks like noise.
constexpr double kNoisyDriftMax = 2;

constexpr double kCpuShareNoted = 0.05;
// Tick-based accounting can explain less than this.
constexpr double kNeighbourShareMin = 0.1;
constexpr double kCompilerCoresMin = 0.05;
constexpr double kQuotaPeriodS = 0.1;
constexpr Duration kLagJudged = std::chrono::microseconds{50};
constexpr std::uint64_t kScheduledMin = 100;
constexpr double kRigLateShareMax = 0.001;
constexpr double kReadLateShareMax = 0.2;
constexpr double kDatedShareMin = 0.99;  // with fewer dated answers p99 may be one of the others
constexpr double kDriftShareMax = 0.2;
constexpr Duration kDriftMin = std::chrono::microseconds{50};
constexpr double kStealShareMax = 0.01;
constexpr double kLittleOffMax = 0.1;
// Samples of a small number of operations in flight vary by themselves; a deviation within so many
// standard errors of the sampled mean says nothing about the load generator.
constexpr double kLittleStandardErrors = 4;
constexpr double kAtCapShareMax = 0.01;
constexpr double kMissShareInvalid = 0.5;
constexpr double kServersBusyShare = 0.8;
// Timers and round trips vary by less than this between an idle and a loaded cluster.
constexpr int kQueueingFactor = 4;

double share(std::uint64_t part, std::uint64_t whole) noexcept {
  return whole == 0 ? 0 : static_cast<double>(part) / static_cast<double>(whole);
}

double micros(Duration duration) noexcept {
  return std::chrono::duration<double, std::micro>(duration).count();
}

/// The whole window, or one step of it.
struct Part {
  const Books& books;
  const Histograms& histograms;
  std::span<const SecondLatency> seconds;
};

class ValidityJudge {
 public:
  ValidityJudge(const Summary& summary, const Surroundings& surroundings)
      : summary_(summary),
        surroundings_(surroundings),
        load_(judge_load(summary, surroundings).status),
        pauses_(summary, surroundings, load_) {}

  RigJudgement judge() && {
    for (const Finding& finding : surroundings_.observed) {
      find(finding);
    }
    validity();
    if (summary_.steps.empty()) {
      timing({summary_.books, summary_.histograms, summary_.by_second});
    }
    misses();
    if (summary_.steps.empty()) {
      pauses({summary_.histograms.response, summary_.by_second, {0, summary_.measure_s()}});
    }
    reading();
    shared_timestamps();
    saturation();
    steadiness();
    change();
    little();
    machine();
    if (summary_.steps.empty()) {
      cap(summary_.books, summary_.histograms);
    }
    if (!surroundings_.fault_planned) {
      waits();
    }
    neighbour();
    if (!surroundings_.fault_planned) {
      compiler();  // A node that was restarted compiles again.
    }
    cluster();
    steps();
    return std::move(verdict_);
  }

 private:
  void find(const Finding& finding) {
    verdict_.add(finding, circumstances_of(summary_.mode, surroundings_));
  }

  /// SUSPECT if it could change the result, and otherwise a note.
  void weigh_if(bool matters, Finding finding) {
    finding.weight = matters ? Weight::kFull : Weight::kNote;
    find(finding);
  }

  /// Nothing up to the finding's limit, a note up to `margin`, SUSPECT above both.
  void weigh(Finding finding, double margin) {
    if (finding.measured > finding.limit) {
      finding.limit = std::max(finding.limit, margin);
      weigh_if(finding.measured > margin, finding);
    }
  }

  /// Each step has the findings of the whole run and its own. The run takes those of its worst
  /// step, but is INVALID only if no step stands.
  void steps() {
    std::vector<RigJudgement> judged;
    judged.reserve(summary_.steps.size());
    for (const StepSummary& step : summary_.steps) {
      ValidityJudge own = *this;
      own.timing({step.books, step.histograms, step.by_second});
      const auto from_s = static_cast<double>(step.step.first);
      own.pauses({step.histograms.response, step.by_second, {from_s, from_s + step.length_s}});
      own.cap(step.books, step.histograms);
      judged.push_back(std::move(own.verdict_));
    }
    if (judged.empty()) {
      return;
    }
    verdict_ = *std::ranges::max_element(judged, {}, &RigJudgement::status);
    const auto invalid = std::ranges::count(judged, RigStatus::kInvalid, &RigJudgement::status);
    if (invalid > 0 && invalid < std::ssize(judged)) {
      verdict_.status = RigStatus::kSuspect;
      Finding step{"step", static_cast<double>(invalid)};
      step.remedy = advice_for(conclude::definition_of(step.code), conclude::kAlways);
      verdict_.reasons.insert(verdict_.reasons.begin(), step);
    }
    verdict_.steps = std::move(judged);
  }

  /// Finds fault with what should never happen at all.
  void find_any(std::string_view code, std::uint64_t count) {
    if (count > 0) {
      find({code, static_cast<double>(count)});
    }
  }

  void validity() {
    find_any("books", summary_.imbalance.empty() ? 0 : 1);
    find_any("driver_stamps", summary_.bad_stamps);
    // In a closed loop the cluster decides how many operations there are. Where it failed some
    // of them, few are its result.
    const Books& books = summary_.books;
    const bool by_cluster =
        summary_.mode == LoadMode::kClosed && !summary_.interrupted && books.ok < books.scheduled;
    if (books.scheduled < kScheduledMin && !by_cluster) {
      find({"few_scheduled", static_cast<double>(books.scheduled),
            static_cast<double>(kScheduledMin), ""});
    }
    find_any("histogram_overflow", summary_.histograms.overflow());
  }

  /// A read that finds no key transfers no value, so it is cheaper than the one asked for.
  void misses() {
    if (!summary_.parts || surroundings_.misses_expected) {
      return;
    }
    const double missed = share(summary_.counts.misses, summary_.parts->reads.books.ok);
    if (missed > kMissShareInvalid) {
      find({"read_misses", 100 * missed, 100 * kMissShareInvalid, "%", Weight::kSevere});
    } else {
      weigh({"read_misses", 100 * missed, 0, "%"}, 100 * kThroughputMargin);
    }
  }

  void timing(const Part& part) {
    late_drops(part.books);
    share_at(part.histograms, kP50, "rig_share_p50",
             {.note = 0.10,
              .suspect = share_margin(part.seconds, &SecondLatency::p50),
              .invalid = 0.25});
    share_at(part.histograms, kP99, "rig_share_p99",
             {.note = 0.20,
              .suspect = share_margin(part.seconds, &SecondLatency::p99),
              .invalid = 0.50});
    lateness(part.histograms);
  }

  void late_drops(const Books& books) {
    const double late = share(books.count(Drop::kRigLate), books.scheduled);
    if (late > kRigLateShareMax) {
      find({"rig_late", 100 * late, 100 * kRigLateShareMax, "%"});
    }
  }

  /// With bursts an operation waits for those before it in its burst, on purpose.
  [[nodiscard]] const Histogram& judged_lag(const Histograms& histograms) const {
    return summary_.burst > 1 ? histograms.burst_lag : histograms.lag;
  }

  struct Limits {
    double note;
    double suspect;
    double invalid;
  };

  void share_at(const Histograms& histograms, const Quantile& quantile, std::string_view code,
                const Limits& limits) {
    const auto lag = judged_lag(histograms).at(quantile);
    const auto rig_share = rig_share_of(histograms, quantile);
    if (!lag || !rig_share || *lag <= kLagJudged) {
      return;
    }
    if (*rig_share > limits.invalid) {
      find({code, 100 * *rig_share, 100 * limits.invalid, "%", Weight::kSevere});
    } else {
      weigh({code, 100 * *rig_share, 100 * limits.note, "%"},
            100 * std::min(limits.suspect, limits.invalid));
    }
  }

  /// The response time covers ok operations, each of which took longer than its lag. A lag above it
  /// belongs to operations that were lost, and no latency shows it.
  void lateness(const Histograms& histograms) {
    const auto lag = judged_lag(histograms).at(kP99);
    const auto response = histograms.response.at(kP99);
    if (lag && response && *lag > std::max(*response, kLagJudged)) {
      find({"lag_p99", micros(*lag), micros(*response), "us"});
    }
  }

  /// Call after `timing`, whose findings the pauses may explain.
  void pauses(const PauseJudge::Part& part) {
    for (const Finding& finding : pauses_.findings(part, verdict_)) {
      find(finding);
    }
  }

  /// How late answers were read is a part of the latency in a closed loop. In an open one it is
  /// only where nobody dated them, and then the time between two polls is the best guess.
  void reading() {
    const Histograms& histograms = summary_.histograms;
    const bool dated =
        share(histograms.read_delay.count(), histograms.response.count()) >= kDatedShareMin;
    if (dated && summary_.mode == LoadMode::kOpen) {
      return;
    }
    const auto late = (dated ? histograms.read_delay : summary_.turn_gap).at(kP99);
    const auto whole = (dated ? histograms.response : histograms.service).at(kP99);
    if (late && whole) {
      weigh({dated ? "read_delay_p99" : "turn_gap_p99", micros(*late),
             kReadLateShareMax * micros(*whole), "us"},
            share_margin(summary_.by_second, &SecondLatency::p99) * micros(*whole));
    }
  }

  /// A pause that inflates service time hides from `rig_share_*` and from the read delay.
  void shared_timestamps() {
    const auto service = summary_.histograms.service.at(kP99);
    const double error = micros(summary_.arrival_error_max);
    if (!service || error <= kLatencyShareMargin * micros(*service)) {
      return;
    }
    // On shared cores a short gap is usually a server's time slice, in which it wrote the batch.
    const bool own_pause = surroundings_.core_of_its_own ||
                           micros(summary_.paused) / 1e6 > kPausedShareNoted * summary_.measure_s();
    const double affected = share(summary_.uncertain_arrivals, summary_.books.ok);
    const double margin = share_margin(summary_.by_second, &SecondLatency::p99);
    weigh_if(own_pause && affected > kTailShare && error > margin * micros(*service),
             {"shared_timestamps", 100 * affected, 100 * kTailShare, "%"});
  }

  /// A busy client that keeps its schedule changes nothing, and lag shows when it does not.
  void saturation() {
    const bool may_limit_rate = summary_.mode == LoadMode::kClosed;
    const double runnable = summary_.busy_share + summary_.cpu_wait_share;
    if (summary_.busy_share > kBusyShareMax) {
      weigh_if(may_limit_rate,
               {"client_bound", 100 * summary_.busy_share, 100 * kBusyShareMax, "%"});
    } else if (runnable > kBusyShareMax) {
      weigh_if(may_limit_rate, {"client_cpu_wait", 100 * runnable, 100 * kBusyShareMax, "%"});
    }
  }

  void steadiness() {
    const double tail = kTailShare * static_cast<double>(summary_.books.scheduled);
    weigh({"unsent_at_start", static_cast<double>(summary_.unsent_at_window_start), 0, ""}, tail);
    if (!summary_.steps.empty()) {
      return;  // what follows compares one part of the window with another
    }
    const auto mean = summary_.in_flight_mean();
    const auto at_start = static_cast<double>(summary_.unanswered_at_window_start);
    if (summary_.mode == LoadMode::kOpen && mean) {
      // A cluster that pauses now and then reaches its highest number again and again.
      const double limit = std::max(2 * *mean + static_cast<double>(summary_.burst),
                                    summary_.in_flight.max_in_second_half);
      weigh({"backlog_at_start", at_start, limit, ""}, tail);
    }
    // A cluster that does not carry the load answers later and later: that is its result.
    if (const auto thirds = p50_of_thirds(summary_); load_ == LoadStatus::kCarried && thirds) {
      const double first = thirds->before;
      const double last = thirds->after;
      const double lower = std::min(first, last);
      const Finding drift{"drift", std::abs(last - first),
                          std::max(kDriftShareMax * lower, micros(kDriftMin)), "us"};
      const double margin = drift_margin() * lower;
      if (drift.measured > std::max(drift.limit, margin)) {
        verdict_.change = describe_p50_change(summary_);
      }
      // Only a cluster that becomes quicker was still warming up. A decline is a result.
      if (last < first) {
        weigh(drift, margin);
      }
    }
  }

  void change() {
    if (summary_.steps.empty() && !surroundings_.fault_planned) {
      // In an open loop that is sustained, the schedule sets the throughput.
      const bool rate_is_result =
          summary_.mode == LoadMode::kClosed || load_ != LoadStatus::kCarried;
      auto found = rate_is_result
                       ? find_throughput_change(summary_, surroundings_.completed_by_second)
                       : find_p50_change(summary_);
      if (found) {
        verdict_.change = std::move(found);
      }
    }
    if (const auto& found = verdict_.change) {
      find({"changed", found->after, found->before, found->quantity == "p50_us" ? "us" : "/s"});
    }
  }

  /// By how much the higher third's p50 may exceed the lower one's.
  [[nodiscard]] double drift_margin() const {
    if (rises_steadily(summary_.by_second)) {
      return 0;  // A longer run would exceed any margin.
    }
    const double third = std::max(1.0, std::floor(summary_.measure_s() / 3));
    const double error =
        noise_per_second(summary_.by_second, &SecondLatency::p50) * std::sqrt(2 / third);
    // The reported p50 lies between the two, so each may be one margin away from it.
    constexpr double kBothWays = (1 + kLatencyMargin) / (1 - kLatencyMargin) - 1;
    return std::clamp(std::expm1(kStandardErrors * error), kBothWays, kNoisyDriftMax);
  }

  void little() {
    const auto ratio = summary_.little_ratio();
    // At the end of a time slice, clients are idle on purpose.
    if (!ratio || std::abs(*ratio - 1) <= kLittleOffMax || summary_.turns > 0) {
      return;
    }
    if (summary_.mode == LoadMode::kOpen) {
      const double mean = summary_.in_flight.mean().value_or(0);
      const double spread = kLittleStandardErrors * summary_.in_flight.standard_error();
      if (std::abs(*ratio - 1) * mean <= spread) {
        return;
      }
    }
    // On shared cores the sampler tends to run when little is in flight. So a moderate deviation
    // counts only if lag confirms that the mean latency is inflated.
    const double lag_ns = judged_lag(summary_.histograms).mean_ns().value_or(0);
    const bool confirmed = lag_ns > static_cast<double>(kLagJudged.count()) &&
                           lag_ns > share_margin(summary_.by_second, &SecondLatency::p99) *
                                        summary_.histograms.response.mean_ns().value_or(0);
    const bool matters =
        summary_.mode == LoadMode::kClosed || confirmed || *ratio > 2 || *ratio < 0.5;
    weigh_if(matters && summary_.steps.empty(),
             {"little", *ratio, 1 + std::copysign(kLittleOffMax, *ratio - 1), ""});
  }

  /// Judges what the pause detector does not explain: time that is taken in short pieces, or from
  /// cores that it does not watch.
  void machine() {
    weigh({"steal", 100 * surroundings_.steal_share.value_or(0), 100 * kStealShareMax, "%"},
          100 * (lost_time_margin(summary_.mode, load_) + pauses_.own_machine_share()));
    // The pause detector has seen the quota if it accounts for more time than the finding allows.
    if (pauses_.own_machine_share() <= kTailShare) {
      weigh({"throttled", static_cast<double>(surroundings_.throttled_periods), 0, ""},
            std::floor(kTailShare * summary_.measure_s() / kQuotaPeriodS));
    }
  }

  [[nodiscard]] bool is_machine_saturated() const {
    return std::ranges::any_of(surroundings_.nodes, [](const auto& node) {
      return node && node->machine_busy_share.value_or(0) > kBusyShareMax;
    });
  }

  void neighbour() {
    // On a saturated machine whatever others use is lost throughput.
    const bool saturated = is_machine_saturated();
    weigh({"neighbour", 100 * surroundings_.neighbour_share.value_or(0), 100 * kCpuShareNoted, "%"},
          100 * (saturated ? kNeighbourShareMin : kLatencyShareMargin));
  }

  /// A cold JVM can be evenly slow for a whole window, which no drift shows.
  void compiler() {
    double compiling = 0;
    double total = 0;
    for (const auto& node : surroundings_.nodes) {
      compiling += node ? node->compiler_share : 0;
      total += node ? node->cpu_share : 0;
    }
    if (compiling > kCompilerCoresMin) {
      weigh({"jit", 100 * compiling / std::max(total, compiling), 100 * kCpuShareNoted, "%"},
            100 * kLatencyShareMargin);
    }
  }

  [[nodiscard]] bool is_slowed(const Histograms& histograms) const {
    const auto p50 = histograms.service.at(kP50);
    const auto& fastest = surroundings_.fastest_service;
    return p50 && fastest && *p50 > kQueueingFactor * *fastest;
  }

  /// Whether the operations in flight mostly waited for each other. A higher limit would then only
  /// lengthen the queue.
  [[nodiscard]] bool is_queueing(const Histograms& histograms) const {
    const Duration p50 = histograms.service.at(kP50).value_or(Duration{0});
    return is_slowed(histograms) &&
           2 * summary_.achieved_per_s() * micros(p50) / 1e6 > summary_.slots;
  }

  void cap(const Books& books, const Histograms& histograms) {
    // Not `counts.at_cap`: without a leader the servers are idle whatever the cap is.
    const double at_cap = share(books.count(Drop::kInflightCap), books.scheduled);
    // Where their CPU time is unknown, servers that answer as quickly as ever have room.
    const bool has_room =
        surroundings_.servers_cpu_share
            ? *surroundings_.servers_cpu_share < kServersBusyShare
            : surroundings_.fastest_service && !is_slowed(histograms) && !summary_.outage();
    if (at_cap > kAtCapShareMax && has_room && !is_machine_saturated() &&
        !is_queueing(histograms)) {
      weigh_if(!surroundings_.fault_planned,
               {"cap_bound", 100 * at_cap, 100 * kAtCapShareMax, "%"});
    }
  }

  /// A wait that more connections would end. At a server that is slow or down they would not.
  void waits() {
    if (is_slowed(summary_.histograms) || summary_.outage()) {
      return;
    }
    const Histogram& response = summary_.histograms.response;
    const double total_ns = response.mean_ns().value_or(0) * static_cast<double>(response.count());
    for (const auto& [wait, code] : {std::pair(Wait::kStreams, "wait_streams"),
                                     std::pair(Wait::kConnection, "wait_connection")}) {
      weigh(
          {code, 100 * waited_share(summary_.counts, wait, total_ns), 100 * kWaitedShareNoted, "%"},
          100 * kLatencyShareMargin);
    }
  }

  void cluster() {
    find_any("acknowledged_missing", surroundings_.acknowledged_missing);
    find_any("replicas_differ", surroundings_.replicas_differ ? 1 : 0);
    // Each attempt has one answer, and what was given up may still get its own.
    const std::uint64_t given_up = std::max(
        summary_.unknown, summary_.books.unknown_total() + summary_.warmup_books.unknown_total());
    find_any("replies_unasked", summary_.late_replies - std::min(summary_.late_replies, given_up));
    find_any("node_down", surroundings_.nodes_down);
    find_any("leader_changed", surroundings_.leader_changes_unplanned);
    find_any("leader_elsewhere", surroundings_.leader_elsewhere ? 1 : 0);
  }

  const Summary& summary_;
  const Surroundings& surroundings_;
  LoadStatus load_;
  PauseJudge pauses_;
  RigJudgement verdict_;
};

}  // namespace

RigJudgement judge_rig(const Summary& summary, const Surroundings& surroundings) {
  return ValidityJudge(summary, surroundings).judge();
}

}  // namespace raftperf::load
