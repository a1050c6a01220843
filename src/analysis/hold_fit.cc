// SPDX-License-Identifier: Apache-2.0
#include "analysis/hold_fit.h"

#include <algorithm>
#include <array>
#include <cmath>

namespace raftperf::analysis {
namespace {

constexpr double kEdgeStep = 1.012;
constexpr double kBelowLowestHold = 6;
constexpr std::array kExponents{0.0, 0.5, 1.0, 2.0, 5.0, 30.0};
// Standard deviations of natural logarithms: of the excess, which varies with the number of stalls
// in the window, and of the machine's speed.
constexpr std::array kExcessNoises{0.1, 0.2, 0.4, 0.8};
constexpr double kNoiseSpread = 0.3;  // A logistic scale, around `usual_noise`.
constexpr double kSpeedNoise = 0.03;
constexpr double kLogisticScale = 0.55;  // Per standard deviation.
constexpr double kUsedMax = 0.99;
// Below, the machine's own noise makes the tail; above, a growing queue does.
constexpr double kExcessMin = 0.15;
constexpr double kExcessMax = 8;
constexpr double kOutlierMiss = 0.03;
constexpr double kOutlierPass = 0.002;
// How often holds find another edge than shorter trials, and how far away it typically is. It is
// seldom higher, since a longer trial contains more stalls.
constexpr double kElsewhereWithStalls = 0.8;
constexpr double kElsewhereWithQueue = 0.05;
constexpr double kElsewhereDistance = 0.6;
constexpr double kHigherShare = 0.15;

bool is_of_stalls(double exponent) { return exponent <= 1; }

double logistic(double x) { return 1 / (1 + std::exp(-std::clamp(x, -30.0, 30.0))); }

double logistic_density(double x, double scale) {
  const double below = logistic(x / scale);
  return below * (1 - below) / scale;
}

double throughput_in(std::span<const Trial> trials) {
  double sum = 0;
  double peaks = 0;
  double most = 0;
  double held = 0;
  for (const Trial& trial : trials) {
    const bool is_peak = trial.is(Purpose::kPeak) && trial.saturated();
    sum += is_peak ? trial.achieved_per_s() : 0;
    peaks += is_peak ? 1 : 0;
    most = std::max(most, trial.achieved_per_s());
    held = std::max(held, trial.is_long() && !trial.saturated() ? trial.achieved_per_s() : 0);
  }
  return sum > 0 ? std::max(sum / peaks, held) : most;
}

/// The likeliest noise of the excess: a machine whose throughput scatters has a tail that does too.
double usual_noise(std::span<const Trial> trials) {
  double low = HUGE_VAL;
  double high = 0;
  for (const Trial& trial : trials) {
    if (trial.is(Purpose::kPeak) && trial.saturated() && trial.achieved_per_s() > 0) {
      low = std::min(low, trial.achieved_per_s());
      high = std::max(high, trial.achieved_per_s());
    }
  }
  constexpr double kQuietNoise = 0.1;
  constexpr double kPerScatter = 1.0;
  return kQuietNoise + (high > 0 ? kPerScatter * std::log(high / low) : 0);
}

/// The density of the edge's logarithm, by the shorter trials.
class EdgePrior {
 public:
  EdgePrior(std::span<const Trial> trials, double throughput_per_s)
      : throughput_per_s_(throughput_per_s), centre_(throughput_per_s) {
    std::vector<Trial> shorter(trials.begin(), trials.end());
    std::erase_if(shorter, [](const Trial& each) { return each.is_held(); });
    if (!shorter.empty()) {
      const EdgeFit fit = fit_edge(shorter);
      constexpr double kScalesFrom10To90 = 4.4;
      centre_ = std::min(centre_, fit.rate_failing(0.5));
      scale_ = std::max(
          0.01, std::log(fit.rate_failing(0.9) / fit.rate_failing(0.1)) / kScalesFrom10To90);
    }
  }

  [[nodiscard]] double at(double edge_per_s, double exponent) const {
    const double distance = std::log(edge_per_s / centre_);
    const double far = distance / kElsewhereDistance;
    const double elsewhere = (distance > 0 ? kHigherShare : 1) / (1 + far * far);
    // The highest edge stands for all that the shorter trials would put above the throughput.
    const double above = edge_per_s < throughput_per_s_ ? 0 : logistic(-distance / scale_);
    return std::lerp(logistic_density(distance, scale_) + above / std::log(kEdgeStep), elsewhere,
                     is_of_stalls(exponent) ? kElsewhereWithStalls : kElsewhereWithQueue);
  }

 private:
  double throughput_per_s_;
  double centre_;
  double scale_ = 1;
};

}  // namespace

std::optional<double> tail_excess(const SweepRow& row, const Target& target) {
  return stored_target(std::span(&row, 1)) == target ? row.tail_excess : std::nullopt;
}

HoldFit::HoldFit(std::span<const Trial> trials, const Target& target)
    : throughput_per_s_(throughput_in(trials)) {
  double lowest_per_s = throughput_per_s_;
  for (const Trial& trial : trials) {
    lowest_per_s = trial.is_held() ? std::min(lowest_per_s, trial.rate_per_s) : lowest_per_s;
  }
  const EdgePrior prior(trials, throughput_per_s_);
  const double usual = usual_noise(trials);
  auto shares = kExcessNoises;
  std::ranges::transform(kExcessNoises, shares.begin(), [usual](double noise) {
    return logistic_density(std::log(noise / usual), kNoiseSpread);
  });
  const double span = std::log(kBelowLowestHold * throughput_per_s_ / lowest_per_s);
  for (auto step = static_cast<int>(span / std::log(kEdgeStep)); step >= 0; --step) {
    const double edge_per_s = throughput_per_s_ / std::pow(kEdgeStep, step);
    const Load at_edge = load_at(edge_per_s);
    for (const double exponent : kExponents) {
      const double weight = prior.at(edge_per_s, exponent);
      for (std::size_t i = 0; i < shares.size(); ++i) {
        models_.push_back({edge_per_s, exponent, at_edge.log_tail(exponent), kExcessNoises[i],
                           weight * shares[i]});
      }
    }
  }
  for (const Trial& trial : trials) {
    if (trial.is_held()) {
      update(trial, target);
    }
  }
}

HoldFit::Load HoldFit::load_at(double rate_per_s) const {
  const double used = std::min(rate_per_s / throughput_per_s_, kUsedMax);
  return {std::log(rate_per_s), std::log(1 - used), std::min(used / (1 - used), 20.0)};
}

std::pair<double, double> HoldFit::expected(const Model& model, const Load& load) {
  const double mean = load.log_tail(model.exponent) - model.log_tail_at_edge;
  const double by_speed = kSpeedNoise * (model.exponent + load.busy_per_idle);
  return {mean, kLogisticScale * std::sqrt(model.noise * model.noise + by_speed * by_speed)};
}

void HoldFit::update(const Trial& held, const Target& target) {
  const std::optional<double> excess = tail_excess(*held.row, target);
  // A trial can also fail for another reason than its percentiles.
  const bool is_known = excess && (*excess <= 1) == held.passed();
  const bool has_tail = is_known && *excess > kExcessMin;
  const bool is_exact = has_tail && *excess < kExcessMax;
  const double log_excess = std::log(std::clamp(excess.value_or(1), kExcessMin, kExcessMax));
  const bool passed = held.passed();
  const Load load = load_at(held.rate_per_s);
  double sum = 0;
  for (Model& model : models_) {
    const auto [mean, scale] = expected(model, load);
    // A queue's latency has no tail until just below the edge.
    const bool tells = has_tail || (is_known && is_of_stalls(model.exponent));
    const double at = tells ? log_excess : 0;
    const double likelihood = is_exact ? logistic_density(at - mean, scale)
                              : passed ? logistic((at - mean) / scale)
                                       : logistic((mean - at) / scale);
    model.weight *= likelihood + (passed ? kOutlierPass : kOutlierMiss);
    sum += model.weight;
  }
  for (Model& model : models_) {
    model.weight /= sum;
  }
}

double HoldFit::edge(double probability) const {
  double below = 0;
  for (const Model& model : models_) {
    below += model.weight;
    if (below >= probability) {
      return model.edge_per_s;
    }
  }
  return throughput_per_s_;
}

double HoldFit::safe_rate() const {
  constexpr double kMarginMax = 2.0 / 3;  // Any lower, and twice the rate would often pass too.
  const double median = edge(0.5);
  return std::clamp(rate_failing(kHoldMissChance), kMarginMax * median, kHoldMargin * median);
}

double HoldFit::rate_failing(double probability) const {
  constexpr double kNegligible = 1e-6;
  double low = models_.front().edge_per_s;
  double high = throughput_per_s_;
  while (high > kEdgeStep * low) {
    const double rate_per_s = std::sqrt(low * high);
    const Load load = load_at(rate_per_s);
    double failing = 0;
    for (const Model& model : models_) {
      if (model.weight > kNegligible) {
        const auto [mean, scale] = expected(model, load);
        failing += model.weight * logistic(mean / scale);
      }
    }
    (failing < probability ? low : high) = rate_per_s;
  }
  return low;
}

}  // namespace raftperf::analysis
