// SPDX-License-Identifier: Apache-2.0
#include "drivers/http/metrics_probe.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstring>

namespace raftperf::drivers {
namespace {

constexpr std::size_t kPageMax = 16U << 20U;

/// `line` without the labels at its start. A label's value may hold any character.
std::string_view after_labels(std::string_view line) {
  bool quoted = false;
  for (std::size_t i = 0; i < line.size(); ++i) {
    if (line[i] == '\\') {
      ++i;
    } else if (line[i] == '"') {
      quoted = !quoted;
    } else if (line[i] == '}' && !quoted) {
      return line.substr(i + 1);
    }
  }
  return {};
}

/// `line` is what follows the name of a sample.
std::optional<double> sample_value(std::string_view line) {
  if (line.starts_with('{')) {
    line = after_labels(line);
  } else if (!line.starts_with(' ') && !line.starts_with('\t')) {
    return std::nullopt;  // The name of another metric goes on.
  }
  line.remove_prefix(std::min(line.size(), line.find_first_not_of(" \t+")));
  double value = 0;
  const auto parsed = std::from_chars(line.data(), line.data() + line.size(), value);
  return parsed.ec == std::errc() && std::isfinite(value) ? std::optional(value) : std::nullopt;
}

/// Calls `visit` with the rest of each line that starts with `name`.
template <typename Visit>
void visit_lines(std::string_view page, std::string_view name, const Visit& visit) {
  for (std::size_t at = 0; !name.empty() && at < page.size();) {
    // Several times faster than `find` on etcd's 150 KB, where most lines start alike.
    const void* found = ::memmem(page.data() + at, page.size() - at, name.data(), name.size());
    if (found == nullptr) {
      break;
    }
    const auto start = static_cast<std::size_t>(static_cast<const char*>(found) - page.data());
    at = std::min(page.find('\n', start), page.size());
    const std::string_view line = page.substr(start, at - start);
    if (start == 0 || page[start - 1] == '\n') {
      visit(line.substr(std::min(line.size(), name.size())));
    }
  }
}

}  // namespace

Result<std::string> scrape(HttpClient& client, const std::string& path,
                           std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  std::string page;
  const auto status = client.get(path, timeout, [&](std::string_view part) {
    page += part;
    return page.size() <= kPageMax && std::chrono::steady_clock::now() < deadline;
  });
  if (page.size() > kPageMax) {
    return Error::bad_response("the page is larger than 16 MiB");
  }
  if (!status) {
    return status.failure();
  }
  if (*status != 200) {
    return Error::bad_response("{} returned HTTP {}", path.substr(0, path.find('?')), *status);
  }
  return page;
}

std::optional<double> metric_value(std::string_view page, std::string_view name) {
  std::optional<double> sum;
  visit_lines(page, name, [&sum](std::string_view line) {
    if (const auto value = sample_value(line)) {
      sum = sum.value_or(0) + *value;
    }
  });
  return sum;
}

std::map<double, double> metric_buckets(std::string_view page, const std::string& name) {
  constexpr std::size_t kBucketsMax = 256;
  std::map<double, double> buckets;
  visit_lines(page, name + "_bucket", [&buckets](std::string_view line) {
    const std::size_t label = std::min(line.find("{le=\""), line.find(",le=\""));
    const auto count = sample_value(line);
    if (label == std::string_view::npos || !count || buckets.size() == kBucketsMax) {
      return;
    }
    const std::size_t begin = std::min(line.find_first_not_of('+', label + 5), line.size());
    double bound = 0;
    if (std::from_chars(line.data() + begin, line.data() + line.size(), bound).ec == std::errc() &&
        bound >= 0) {
      buckets[bound] += *count;
    }
  });
  return buckets;
}

}  // namespace raftperf::drivers
