// SPDX-License-Identifier: Apache-2.0
#include "fault/snapshot_watch.h"

#include <algorithm>

#include "config/log_pattern.h"
#include "drivers/http/metrics_probe.h"
#include "host/node_log.h"

namespace raftperf::fault {
namespace {

constexpr std::chrono::seconds kScrapeTimeout{5};
constexpr std::uint64_t kLogPiece = 1U << 20U;
constexpr std::uint64_t kLogReadMax = 64U << 20U;

}  // namespace

SnapshotWatch::SnapshotWatch(const SnapshotSource& source, const std::vector<int>& nodes,
                             Process process)
    : source_(source) {
  const bool starts_at_zero = process == Process::kRestarts && source.log_pattern.empty() &&
                              !source.metrics.snapshots_installed.empty();
  for (const int node : nodes) {
    const auto index = static_cast<std::size_t>(node);
    marks_.push_back(
        {index, starts_at_zero ? Result<std::uint64_t>(std::uint64_t{0}) : position(index)});
  }
}

Result<std::uint64_t> SnapshotWatch::position(std::size_t node) const {
  if (!source_.log_pattern.empty()) {
    TRY_ASSIGN(const auto log, cluster::read_node_log(source_.keepers, node, 0, 0));
    return log.size;
  }
  const cluster::MetricsSource& metrics = source_.metrics;
  if (metrics.snapshots_installed.empty()) {
    return Error::unsupported("the description names no log line or metric for it");
  }
  net::Endpoint address = source_.clients.at(node);
  address.port = static_cast<std::uint16_t>(address.port + metrics.port_offset);
  drivers::HttpClient client(address, source_.access);
  TRY_ASSIGN(const auto page, drivers::scrape(client, metrics.path, kScrapeTimeout));
  // A counter with labels has no series until its first use.
  const double count = drivers::metric_value(page, metrics.snapshots_installed).value_or(0);
  return static_cast<std::uint64_t>(std::clamp(count, 0.0, 1e15));
}

Result<std::uint64_t> SnapshotWatch::matches_since(const Mark& mark, std::uint64_t end) const {
  TRY_ASSIGN(const auto pattern, cluster::LogPattern::compile(source_.log_pattern));
  const std::uint64_t start = std::min(*mark.position, end);
  if (end - start > kLogReadMax) {
    return Error::bad_response("the node logged more than 64 MiB meanwhile");
  }
  std::string text;
  while (start + text.size() < end) {
    TRY_ASSIGN(const auto piece,
               cluster::read_node_log(source_.keepers, mark.node, start + text.size(), kLogPiece));
    if (piece.text.empty()) {
      break;
    }
    text += piece.text;
  }
  std::uint64_t count = 0;
  for (std::size_t from = 0; from < text.size();) {
    const std::size_t to = std::min(text.size(), text.find('\n', from));
    count += pattern.match(text.substr(from, to - from)) ? 1U : 0U;
    from = to + 1;
  }
  return count;
}

Result<std::uint64_t> SnapshotWatch::installed() const {
  std::uint64_t total = 0;
  for (const Mark& mark : marks_) {
    if (!mark.position) {
      return mark.position;
    }
    TRY_ASSIGN(const std::uint64_t now, position(mark.node));
    if (source_.log_pattern.empty()) {
      total += now >= *mark.position ? now - *mark.position : now;  // Lower after a restart.
    } else {
      TRY_ASSIGN(const std::uint64_t lines, matches_since(mark, now));
      total += lines;
    }
  }
  return total;
}

}  // namespace raftperf::fault
