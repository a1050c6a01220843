// SPDX-License-Identifier: Apache-2.0
#include "analysis/rising_rounds.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <vector>

#include "analysis/pass_spread.h"
#include "analysis/trial.h"

namespace raftperf::analysis {
namespace {

// The largest rise allowed from the earlier half of the rounds to the later. Single rounds of a JVM
// vary by as much.
constexpr double kRiseMax = 1.1;
constexpr std::size_t kRoundsKeptMin = 4;

/// Logarithms of throughputs, by round.
using LogRates = std::map<std::uint64_t, double>;

/// The log throughputs of each JVM, relative to the other systems, which show how the machine's
/// speed changed.
std::map<std::string, LogRates> relative_jvms(std::span<const SweepRow> rows) {
  std::set<std::string> names;
  for (const SweepRow& row : rows) {
    if (row.runtime == kJvmRuntime) {
      names.insert(row.system);
    }
  }
  std::map<std::string, LogRates> jvms;
  std::map<std::string, LogRates> others;
  for (const Trial& peak : names.empty() ? std::vector<Trial>() : counted_peaks(rows).trials) {
    const SweepRow& row = *peak.row;
    (names.contains(row.system) ? jvms : others)[row.system][row.repeat.value_or(0)] =
        std::log(peak.rate_per_s);
  }
  for (auto& [name, own] : jvms) {
    std::vector<const LogRates*> witnesses;
    for (const auto& [other, rates] : others) {
      if (std::ranges::includes(rates, own, {}, &LogRates::value_type::first,
                                &LogRates::value_type::first)) {
        witnesses.push_back(&rates);
      }
    }
    for (auto& [round, log_rate] : own) {
      for (const LogRates* detector : witnesses) {
        log_rate -= detector->at(round) / static_cast<double>(witnesses.size());
      }
    }
  }
  return jvms;
}

std::vector<double> after_round(const LogRates& rates, std::uint64_t round) {
  std::vector<double> later;
  for (auto each = rates.upper_bound(round); each != rates.end(); ++each) {
    later.push_back(each->second);
  }
  return later;
}

bool rises(std::span<const double> log_rates) {
  const std::size_t half = log_rates.size() / 2;
  return log_rates.size() >= kRoundsKeptMin &&
         moments_of(log_rates.last(half)).mean - moments_of(log_rates.first(half)).mean >
             std::log(kRiseMax);
}

}  // namespace

RisingRounds rising_rounds(std::span<const SweepRow> rows) {
  const std::map<std::string, LogRates> jvms = relative_jvms(rows);
  for (RisingRounds found;; ++found.last) {
    found.still_rising.clear();
    std::size_t fewest = SIZE_MAX;
    for (const auto& [name, rates] : jvms) {
      if (const std::vector<double> later = after_round(rates, found.last); rises(later)) {
        found.still_rising.insert(name);
        fewest = std::min(fewest, later.size());
      }
    }
    if (found.still_rising.empty() || fewest <= kRoundsKeptMin) {
      return found;
    }
  }
}

}  // namespace raftperf::analysis
