// SPDX-License-Identifier: Apache-2.0
//
// The names in a trace's header that have a meaning. docs/WORKLOADS.md lists them.
#pragma once

#include <chrono>
#include <optional>
#include <string>

namespace raftperf::run {

/// "Time (µs)" as "time us", and "puts/s" as "puts per s".
std::string column_words(const std::string& name);

struct TimeName {
  std::optional<std::chrono::nanoseconds> unit{};  ///< None if it states none.
  bool is_gap = false;
};
std::optional<TimeName> time_name(const std::string& name);

/// The time per which the rate counts, if the name states it.
std::optional<std::chrono::nanoseconds> rate_unit_of(const std::string& name);

/// Whether the column says which metric each row belongs to.
bool names_metrics(const std::string& name);

/// Whether a metric's name has a word for requests, as "http_reqs" has.
bool is_metric_of_requests(const std::string& metric);

/// Whether the name can say nothing about a unit, as "value".
bool is_plain_name(const std::string& name);

}  // namespace raftperf::run
