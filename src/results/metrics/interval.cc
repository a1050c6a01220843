// SPDX-License-Identifier: Apache-2.0
#include "metrics/interval.h"

namespace raftperf::load {

void Histograms::add(const Histograms& other) noexcept {
  response.add(other.response);
  service.add(other.service);
  lag.add(other.lag);
  burst_lag.add(other.burst_lag);
  held.add(other.held);
  read_delay.add(other.read_delay);
}

void Histograms::reset() noexcept {
  response.reset();
  service.reset();
  lag.reset();
  burst_lag.reset();
  held.reset();
  read_delay.reset();
}

std::uint64_t Histograms::overflow() const noexcept {
  return response.overflow() + service.overflow() + lag.overflow() + held.overflow() +
         read_delay.overflow();
}

void Tally::add(const Tally& other) noexcept {
  books.add(other.books);
  counts.add(other.counts);
  histograms.add(other.histograms);
}

void Tally::reset() noexcept {
  books = {};
  counts = {};
  histograms.reset();
}

void ReadsAndWrites::add(const ReadsAndWrites& other) noexcept {
  reads.add(other.reads);
  writes.add(other.writes);
}

void Interval::join(const Interval& other) noexcept {
  add(other);
  if (parts && other.parts) {
    parts->add(*other.parts);
  }
  for (const auto& [verb, tally] : other.by_verb) {
    by_verb.at(verb).add(tally);
  }
}

void Interval::reset(std::int64_t new_index) noexcept {
  Tally::reset();
  index = new_index;
  phase = new_index < 0 ? Phase::kWarmup : Phase::kMeasurement;
  unsettled = 0;
  if (parts) {
    parts->reads.reset();
    parts->writes.reset();
  }
  for (auto& [verb, tally] : by_verb) {
    tally.reset();
  }
}

}  // namespace raftperf::load
