// SPDX-License-Identifier: Apache-2.0
//
// A system whose true capacity is known, for joint searches on simulated time.
#pragma once

#include <algorithm>
#include <cmath>
#include <functional>
#include <numbers>
#include <string>
#include <utility>
#include <vector>

#include "base/random.h"
#include "experiment/search/joint_search.h"

namespace raftperf::experiment {

struct Model {
  double throughput_per_s = 40'000;
  /// At this rate, 1 % of the operations queue for longer than 10 ms; that share grows with the
  /// cube of the rate, as etcd's does. If it is above the throughput, none does until saturation.
  double queueing_per_s = 10'000;
  double deviation = 0;  ///< The deviation of the logarithm of its speed, from second to second.
  double bursts = 0;     ///< The share of runs in which the hypervisor takes over half of the CPU.
  double drift = 0;      ///< The amplitude of a slow change of speed that all systems share.
  double stall_period_s = 0;
  double stall_entries = 0;  ///< It stalls at a snapshot after so many writes, which it reports.
  double stall_gap_s = 0;    ///< The mean time between stalls that come at random.
  double stall_spread = 0;   ///< The deviation of the logarithm of a stall's length.
  /// The share of operations that stall at a low rate, or at 10,000/s for snapshots. The backlog
  /// adds to it.
  double stalled_share = 0.003;
  double within_s = 90;  ///< What `bench` leaves after a warm-up.
  double ceiling_per_s = SearchOptions().highest_per_s;
  std::function<void(analysis::SweepRow&)> change = [](analysis::SweepRow& /*row*/) {};
};

class ModelSystem final : public SearchedSystem {
 public:
  /// `now_s` is the clock of the machine.
  ModelSystem(std::string name, Model model, double& now_s, std::uint64_t seed)
      : name_(std::move(name)),
        model_(std::move(model)),
        now_s_(now_s),
        seed_(scramble(seed)),
        own_s_(100 * uniform()),
        writes_(model_.stall_entries * uniform()) {}

  [[nodiscard]] const std::string& name() const override { return name_; }
  [[nodiscard]] const SearchOptions& options() const override { return options_; }
  [[nodiscard]] const std::vector<analysis::SweepRow>& rows() const override { return rows_; }
  [[nodiscard]] bool has_ended() const override { return false; }
  void conclude_search() override {}
  [[nodiscard]] load::Duration time_left() const override { return duration(left_s_); }
  [[nodiscard]] load::Duration cost_of(const TrialRequest& trial) const override {
    return duration(trial.lead_in_s + trial.measure_s + kOverheadS);
  }
  [[nodiscard]] bool can_wait() const override { return true; }
  [[nodiscard]] bool can_stay() const override { return true; }
  [[nodiscard]] bool is_sliced() const override { return false; }

  void measure(const TrialRequest& trial) {
    is_burst_ = uniform() < model_.bursts;
    const double overhead_s = trial.lead_in_s + 2 * kOverheadS * uniform();
    own_s_ += overhead_s;
    now_s_ += overhead_s;
    writes_ += overhead_s * trial.rate_per_s;
    rows_.push_back(row_of(trial));
    model_.change(rows_.back());
    left_s_ -= trial.measure_s + overhead_s;
  }

  /// Where an endless run would cross the target, on the undisturbed machine as it was during the
  /// continuous runs.
  [[nodiscard]] double true_limit() {
    constexpr std::size_t kSeconds = 4000;
    std::vector<double> speeds(kSeconds);
    for (std::size_t i = 0; i < kSeconds; ++i) {
      speeds[i] = std::exp(model_.deviation * normal()) *
                  (drifts_.empty() ? 1 : drifts_[i % drifts_.size()]);
    }
    double low = 1;
    double high = 2 * model_.throughput_per_s;
    while (high > 1.001 * low) {
      const double rate = std::sqrt(low * high);
      double slow = 0;
      for (const double speed : speeds) {
        slow += slow_share(rate, speed, mean_stalled_share(rate)) / kSeconds;
      }
      (slow > 0.01 ? high : low) = rate;
    }
    return low;
  }

 private:
  static constexpr double kOverheadS = 0.4;

  static load::Duration duration(double seconds) {
    return load::Duration{std::llround(1e9 * seconds)};
  }
  static double wave(double turns) { return std::sin(2 * std::numbers::pi * turns); }
  double uniform() { return std::exp(-random_exponential(seed_, ++draws_)); }

  double normal() {
    const double radius = std::sqrt(-2 * std::log(uniform()));
    return radius * wave(uniform());
  }

  [[nodiscard]] double stalls_per_s(double rate) const {
    return model_.stall_entries > 0    ? rate / model_.stall_entries
           : model_.stall_period_s > 0 ? 1 / model_.stall_period_s
           : model_.stall_gap_s > 0    ? 1 / model_.stall_gap_s
                                       : 0;
  }
  [[nodiscard]] double mean_stall_s() const {
    return model_.stalled_share / std::max(1e-9, stalls_per_s(10'000));
  }
  [[nodiscard]] double mean_stalled_share(double rate) const {
    return stalls_per_s(rate) * mean_stall_s();
  }

  /// The time for which it stalls during the next step.
  double stalled_s(double rate, double step_s) {
    const auto crossed = [](double from, double more, double cycle) {
      return cycle > 0 ? std::lround(std::floor((from + more) / cycle) - std::floor(from / cycle))
                       : 0;
    };
    auto stalls = crossed(own_s_, step_s, model_.stall_period_s) +
                  crossed(writes_, rate * step_s, model_.stall_entries);
    for (double at_s = 0; model_.stall_gap_s > 0 && at_s < step_s;) {
      at_s -= model_.stall_gap_s * std::log(uniform());
      stalls += at_s < step_s ? 1 : 0;
    }
    double sum = 0;
    for (const double spread = model_.stall_spread; stalls > 0; --stalls) {
      sum += mean_stall_s() * std::exp(spread * normal() - spread * spread / 2);
    }
    return sum;
  }

  [[nodiscard]] double slow_share(double rate, double speed, double stalled) const {
    const double spare = 1 - rate / (model_.throughput_per_s * speed);
    const double queued = model_.queueing_per_s > model_.throughput_per_s
                              ? 0
                              : 0.01 * std::pow(rate / speed / model_.queueing_per_s, 3);
    return spare < 0 ? 1 : std::min(1.0, queued + stalled / std::max(1e-3, spare));
  }

  analysis::SweepRow row_of(const TrialRequest& trial) {
    const int steps = static_cast<int>(std::ceil(trial.measure_s));
    const double step_s = trial.measure_s / steps;
    double most = 0;
    double slow = 0;
    for (int step = 0; step < steps; ++step) {
      noise_ = 0.5 * noise_ + std::sqrt(0.75) * normal();
      const double drift = std::exp(model_.drift * wave(now_s_ / 300));
      if (trial.pass > 0) {
        drifts_.push_back(drift);
      }
      const double speed = std::exp(model_.deviation * noise_) * drift * (is_burst_ ? 0.4 : 1);
      most += model_.throughput_per_s * speed / steps;
      slow +=
          slow_share(trial.rate_per_s, speed, stalled_s(trial.rate_per_s, step_s) / step_s) / steps;
      own_s_ += step_s;
      now_s_ += step_s;
      writes_ += trial.rate_per_s * step_s;
    }
    const double rate = trial.rate_per_s > 0 ? trial.rate_per_s : trial.round > 0 ? most : most / 2;
    analysis::SweepRow row{{.system = name_}};
    row.offered_per_s = trial.rate_per_s > 0 ? std::optional(rate) : std::nullopt;
    row.mode = trial.rate_per_s > 0 ? "open" : "closed";
    row.achieved_per_s = std::min(rate, most);
    row.dropped = 0;
    row.measure_s = trial.measure_s;
    row.tail_excess = 100 * (rate > most ? 1 : std::min(slow, 1.0));
    row.p50_ns = 500'000;
    row.p99_ns = std::max(1'000'000LL, std::llround(1e7 * std::sqrt(*row.tail_excess)));
    row.floor_p99_ns = trial.with_baseline ? std::optional(100'000) : std::nullopt;
    row.rig = is_burst_ ? RigStatus::kSuspect : RigStatus::kValid;
    row.rig_reasons = conclude::Codes(is_burst_ ? "steal" : "");
    row.trial = to_string(trial.purpose);
    row.pass = trial.pass;
    row.snapshot_entries = static_cast<std::uint64_t>(model_.stall_entries);
    row.repeat = trial.round;
    row.outstanding = trial.clients;
    store_target(options_.target, row);
    return row;
  }

  const std::string name_;
  const Model model_;
  const SearchOptions options_{.target = analysis::kDefaultTarget,
                               .highest_per_s = model_.ceiling_per_s};
  double& now_s_;
  const std::uint64_t seed_;
  std::uint64_t draws_ = 0;
  double left_s_ = model_.within_s;
  double own_s_;  ///< The time for which it has run.
  double writes_;
  double noise_ = 0;
  bool is_burst_ = false;
  std::vector<double> drifts_;
  std::vector<analysis::SweepRow> rows_;
};

inline void play(TrialBatches requests, const std::vector<ModelSystem*>& searched_systems) {
  while (const auto request = requests.next()) {
    for (const auto& [position, trial] : request->trials) {
      searched_systems.at(position)->measure(trial);
    }
  }
}

}  // namespace raftperf::experiment
