// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "drivers/http/http_client.h"

namespace raftperf::drivers {

/// Fetches a page of Prometheus metrics, within about `timeout` in all. An Error for any status but
/// 200, and for a page of more than 16 MiB.
Result<std::string> scrape(HttpClient& client, const std::string& path,
                           std::chrono::milliseconds timeout);

/// The sum of a metric's series in the text format, whatever their labels. Nothing if the page has
/// no finite value of that name.
std::optional<double> metric_value(std::string_view page, std::string_view name);

/// The cumulative counts of a histogram by upper bound, the last of which is infinite, summed over
/// its other labels. Empty for any other metric.
std::map<double, double> metric_buckets(std::string_view page, const std::string& name);

}  // namespace raftperf::drivers
