// SPDX-License-Identifier: Apache-2.0
#include "workload/arrival_schedule.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <span>

#include "base/random.h"

namespace raftperf::load {
namespace {

// ns * uHz to operations: 10^9 ns/s times 10^6 uHz/Hz.
constexpr std::uint64_t kNanosPerMicroHertzSecond = 1'000'000'000'000'000;
constexpr unsigned kPoissonFractionBits = 20;
// Into how many parts a steady change is divided at most, so that a table of them stays short.
constexpr std::int64_t kPartsMax = 10;
constexpr std::int64_t kStepsMax = 100;  // Each has a histogram.

Uint128 rate_times(MicroHertz rate, Duration time) noexcept {
  return static_cast<Uint128>(rate.count) * static_cast<std::uint64_t>(time.count());
}

/// When operation k is due at a rate that stays the same.
Duration offset_at(MicroHertz rate, std::uint64_t k) noexcept {
  return Duration{
      static_cast<std::int64_t>(static_cast<Uint128>(k) * kNanosPerMicroHertzSecond / rate.count)};
}

/// The rate `at` such a time into a steady change of this length.
MicroHertz rate_at(const RateChange& rate, Duration at, Duration length) noexcept {
  const auto part = [&](std::uint64_t whole) {
    return static_cast<std::uint64_t>(rate_times({.count = whole}, at) /
                                      static_cast<std::uint64_t>(length.count()));
  };
  return {rate.to.count >= rate.from.count
              ? rate.from.count + part(rate.to.count - rate.from.count)
              : rate.from.count - part(rate.from.count - rate.to.count)};
}

}  // namespace

void ScheduleOptions::offer(const Rates& rates) {
  const auto& all = rates.micro_hertz;
  rate.count = all.front();
  changes.clear();
  if (rates.is_steady_change) {
    changes.push_back({.from = rate, .to = {.count = all.back()}});
  } else if (rates.change()) {
    for (const std::uint64_t each : all) {
      changes.push_back({.from = {.count = each}, .to = {.count = each}});
    }
  }
}

MicroHertz ScheduleOptions::highest_rate() const noexcept {
  MicroHertz highest =
      recorded ? MicroHertz{recorded->busiest({}, warmup + measure) * MicroHertz::kPerHertz} : rate;
  for (const RateChange& change : changes) {
    highest.count = std::max({highest.count, change.from.count, change.to.count});
  }
  return highest;
}

ArrivalSchedule::ArrivalSchedule(const ScheduleOptions& options)
    : options_(options), is_changing_(options.is_changing()) {
  if (options.recorded) {
    take_recorded();
    return;
  }
  const std::uint64_t burst = options.burst;
  const Uint128 per_burst = static_cast<Uint128>(burst) * kNanosPerMicroHertzSecond;
  const Uint128 warmup = rate_times(options.rate, options.warmup);
  first_measured_ = static_cast<std::uint64_t>((warmup + per_burst - 1) / per_burst) * burst;
  const Uint128 measure = rate_times(options.rate, options.measure);
  measured_ = static_cast<std::uint64_t>((measure + kNanosPerMicroHertzSecond / 2) /
                                         kNanosPerMicroHertzSecond);
  const Duration start = options.arrival == ArrivalPattern::kUniform
                             ? offset_at(options.rate, first_measured_)
                             : options.warmup;
  window_ = Window{.start = start, .end = start + options.measure};
  if (is_changing_) {
    add_stretches();
  }
}

void ArrivalSchedule::take_recorded() {
  window_ = Window{.start = options_.warmup, .end = options_.warmup + options_.measure};
  first_measured_ = options_.recorded->count_before(window_.start);
  measured_ = options_.recorded->count_before(window_.end) - first_measured_;
}

void ArrivalSchedule::add_stretches() {
  stretches_.push_back({.start = Duration{0},
                        .length = static_cast<std::uint64_t>(window_.start.count()),
                        .rate = {options_.rate, options_.rate}});
  const Uint128 before = options_.arrival == ArrivalPattern::kUniform
                             ? static_cast<Uint128>(first_measured_) * kNanosPerMicroHertzSecond
                             : rate_times(options_.rate, options_.warmup);
  const Duration length = options_.measure / static_cast<std::int64_t>(options_.changes.size());
  Uint128 due = before;
  for (const RateChange& change : options_.changes) {
    stretches_.push_back(
        {.start = stretches_.size() == 1 ? window_.start : stretches_.back().start + length,
         .length = static_cast<std::uint64_t>(length.count()),
         .rate = change,
         .before = due});
    due += stretches_.back().due_after(stretches_.back().length);
  }
  measured_ = static_cast<std::uint64_t>((due - before + kNanosPerMicroHertzSecond / 2) /
                                         kNanosPerMicroHertzSecond);
}

Result<ArrivalSchedule> ArrivalSchedule::create(const ScheduleOptions& options) {
  const bool has_rates = std::all_of(
      options.changes.begin(), options.changes.end(),
      [](const RateChange& change) { return change.from.count > 0 && change.to.count > 0; });
  if (!options.recorded && (options.rate.count == 0 || !has_rates)) {
    return Error::invalid("the rate must be above 0");
  }
  if (options.burst == 0) {
    return Error::invalid("the burst must be 1 or more");
  }
  if (options.warmup < Duration{0} || options.measure <= Duration{0}) {
    return Error::invalid("the warm-up must not be negative and the measurement must be above 0");
  }
  ArrivalSchedule schedule(options);
  if (schedule.measured_ == 0) {
    return Error::invalid(
        options.recorded
            ? fmt::format("no recorded operation is due in the {} s after the warm-up",
                          seconds(options.measure))
            : fmt::format("no operation falls into the measurement: {}/s for {} s",
                          options.highest_rate().per_second(), seconds(options.measure)));
  }
  TRY(schedule.check_steps());
  if (options.burst > schedule.measured_) {
    return Error::invalid("a burst of {} is more than the {} operations of the measurement",
                          options.burst, schedule.measured_);
  }
  return schedule;
}

Result<void> ArrivalSchedule::check_steps() const {
  const auto count = static_cast<std::int64_t>(options_.changes.size());
  if (count < 2) {
    return {};
  }
  if (count > kStepsMax) {
    return Error::invalid("{} steps", count).advise("at most {} steps are supported", kStepsMax);
  }
  const Duration unit = count * kIntervalLength;
  if (options_.measure % unit != Duration{0}) {
    return Error::invalid(
               "{} steps of whole seconds, all equally long, do not fit into a measurement of {} s",
               count, seconds(options_.measure))
        .advise("example: --measure {}s", (options_.measure / unit + 1) * count);
  }
  for (const Stretch& step : std::span(stretches_).subspan(1)) {
    const auto due =
        static_cast<std::uint64_t>(step.due_after(step.length) / kNanosPerMicroHertzSecond);
    if (due < options_.burst) {
      const std::string where = fmt::format(
          "a step of {} s at {}/s", seconds(options_.measure / count), step.rate.from.per_second());
      return Error::invalid(
          due == 0 ? fmt::format("no operation is due in {}: measure longer", where)
                   : fmt::format("a burst of {} does not fit into {}; example: --burst {}",
                                 options_.burst, where, due));
    }
  }
  return {};
}

Duration ArrivalSchedule::offset(std::uint64_t k) const noexcept {
  const std::uint64_t burst_start = k - k % options_.burst;
  if (is_changing_) [[unlikely]] {
    return changing_offset(burst_start);
  }
  return offset_at(options_.rate, burst_start);
}

Duration ArrivalSchedule::changing_offset(std::uint64_t k) const noexcept {
  if (options_.recorded) {
    return k < options_.recorded->size() ? options_.recorded->at(k) : window_.end;
  }
  return instant(static_cast<Uint128>(k) * kNanosPerMicroHertzSecond);
}

Duration ArrivalSchedule::instant(Uint128 due) const noexcept {
  const auto after =
      std::upper_bound(stretches_.begin(), stretches_.end(), due,
                       [](Uint128 value, const Stretch& each) { return value < each.before; });
  const Stretch& stretch = *std::prev(after);
  return stretch.start + Duration{static_cast<std::int64_t>(stretch.time_of(due - stretch.before))};
}

/// The integral of the rate from the start of the stretch, rounded up: from t + (to - from) t^2 /
/// 2L.
Uint128 ArrivalSchedule::Stretch::due_after(std::uint64_t ns) const noexcept {
  const bool rises = rate.to.count >= rate.from.count;
  const std::uint64_t change =
      rises ? rate.to.count - rate.from.count : rate.from.count - rate.to.count;
  const Uint128 straight = static_cast<Uint128>(rate.from.count) * ns;
  if (change == 0) {
    return straight;
  }
  // change * ns^2 has up to 143 bits. So divide change * ns first, and what is left over later.
  const Uint128 twice_length = static_cast<Uint128>(length) * 2;
  const Uint128 product = static_cast<Uint128>(change) * ns;
  const Uint128 quotient = product / twice_length;
  const Uint128 rest = (product - quotient * twice_length) * ns;
  return rises ? straight + quotient * ns + (rest + twice_length - 1) / twice_length
               : straight - quotient * ns - rest / twice_length;
}

/// The last nanosecond until which no more than `due` has become due.
std::uint64_t ArrivalSchedule::Stretch::time_of(Uint128 due) const noexcept {
  const auto from = static_cast<double>(rate.from.count);
  if (rate.from.count == rate.to.count) {
    return static_cast<std::uint64_t>(std::min<Uint128>(due / rate.from.count, length));
  }
  // A solution in floating point, mostly right to the nanosecond; from there on it is exact.
  const double slope = (static_cast<double>(rate.to.count) - from) / static_cast<double>(length);
  const auto wanted = static_cast<double>(due);
  const double root = std::sqrt(std::max(0.0, from * from + 2 * slope * wanted));
  auto ns =
      static_cast<std::uint64_t>(std::min(2 * wanted / (from + root), static_cast<double>(length)));
  std::uint64_t step = 1;
  for (; due_after(ns) > due; step *= 2) {
    ns -= std::min(ns, step);
  }
  const auto may_go = [&](std::uint64_t by) {
    return by <= length - ns && due_after(ns + by) <= due;
  };
  for (step = 1; may_go(step); step *= 2) {
    ns += step;
  }
  for (step /= 2; step > 0; step /= 2) {
    ns += may_go(step) ? step : 0;
  }
  return ns;
}

MicroHertz ArrivalSchedule::recorded_rate(Duration from, Duration to) const noexcept {
  const std::uint64_t first = options_.recorded->count_before(window_.start + from);
  const std::uint64_t end = options_.recorded->count_before(window_.start + to);
  return {static_cast<std::uint64_t>(static_cast<Uint128>(end - first) * kNanosPerMicroHertzSecond /
                                     static_cast<std::uint64_t>((to - from).count()))};
}

std::vector<LoadStep> ArrivalSchedule::steps() const {
  std::vector<LoadStep> steps;
  if (!is_changing_) {
    return steps;
  }
  const std::size_t count = std::max<std::size_t>(options_.changes.size(), 1);
  const Duration length = options_.measure / static_cast<std::int64_t>(count);
  const std::int64_t whole = (length + kIntervalLength - Duration{1}) / kIntervalLength;
  for (std::size_t i = 0; i < count; ++i) {
    const RateChange change = options_.recorded ? RateChange{} : options_.changes[i];
    const bool is_steady = !options_.recorded && change.from.count == change.to.count;
    const std::int64_t part = is_steady ? whole : (whole + kPartsMax - 1) / kPartsMax;
    for (std::int64_t at = 0; at < whole; at += part) {
      const Duration from = at * kIntervalLength;
      const Duration to = std::min((at + part) * kIntervalLength, length);
      const std::int64_t first = static_cast<std::int64_t>(i) * whole + at;
      LoadStep step{.first = first, .end = first + std::min(part, whole - at)};
      if (options_.recorded) {
        step.rate.from = step.rate.to = recorded_rate(from, to);
      } else {
        step.rate = {rate_at(change, from, length), rate_at(change, to, length)};
      }
      steps.push_back(step);
    }
  }
  return steps;
}

ScheduleCursor::ScheduleCursor(const ArrivalSchedule& schedule, Stripe stripe) noexcept
    : schedule_(schedule), stripe_(stripe), burst_index_(stripe.worker) {
  load_burst();
}

void ScheduleCursor::advance() noexcept {
  ++k_;
  if (k_ < burst_end_) {
    return;
  }
  burst_index_ += stripe_.workers;
  load_burst();
}

void ScheduleCursor::load_burst() noexcept {
  const ScheduleOptions& options = schedule_.options();
  burst_first_ = burst_index_ * options.burst;
  burst_end_ = burst_first_ + options.burst;
  k_ = burst_first_;
  if (options.arrival == ArrivalPattern::kUniform) {
    const std::uint64_t end = schedule_.first_measured() + schedule_.measured();
    burst_end_ = std::min(burst_end_, end);
    done_ = burst_first_ >= end;
    offset_ = schedule_.offset(burst_first_);
    phase_ = burst_first_ >= schedule_.first_measured() ? Phase::kMeasurement : Phase::kWarmup;
    return;
  }
  while (gaps_ <= burst_index_) {
    add_gap();
  }
  offset_ = options.is_changing()
                ? schedule_.instant(poisson_offset_)
                : Duration{static_cast<std::int64_t>(poisson_offset_ >> kPoissonFractionBits)};
  done_ = offset_ >= schedule_.window().end;
  phase_ = offset_ >= schedule_.window().start ? Phase::kMeasurement : Phase::kWarmup;
}

void ScheduleCursor::add_gap() noexcept {
  const ScheduleOptions& options = schedule_.options();
  // By seed and number alone, so that any number of workers draws the same arrivals.
  const double gap = random_exponential(options.seed * 0xD1342543DE82EF95, ++gaps_);
  if (options.is_changing()) {
    // Exponential in operations: the rate at that time then turns them into time.
    poisson_offset_ += static_cast<Uint128>(gap * static_cast<double>(options.burst) *
                                            static_cast<double>(kNanosPerMicroHertzSecond));
    return;
  }
  const double gap_mean_ns = static_cast<double>(options.burst) *
                             static_cast<double>(kNanosPerMicroHertzSecond) /
                             static_cast<double>(options.rate.count);
  poisson_offset_ += static_cast<Uint128>(std::ldexp(gap * gap_mean_ns, kPoissonFractionBits));
}

}  // namespace raftperf::load
