// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/report/sizing_text.h"

#include <fmt/format.h>

#include <cmath>

#include "base/numbers.h"

namespace raftperf::report {
namespace {

constexpr double kDefaultQuotaBytes = 0x1p31;
// The p99 limits in etcd's FAQ.
constexpr double kSyncP99MaxUs = 10'000;
constexpr double kCommitP99MaxUs = 25'000;

std::string binary_size_text(double bytes) {
  if (bytes >= 0x1p30) {
    return fmt::format("{:.3g} GiB", bytes / 0x1p30);
  }
  return fmt::format("{:.{}f} MiB", bytes / 0x1p20, bytes < 10 * 0x1p20 ? 2 : 0);
}

std::string against_limit(std::string_view what, double p99_us, double limit_us) {
  return fmt::format("{} {} ({} etcd's limit of {:g} ms)", what,
                     latency_text(std::llround(1e3 * p99_us)),
                     p99_us > limit_us ? "ABOVE" : "within", limit_us / 1e3);
}

}  // namespace

std::vector<std::string> member_parts(const analysis::SweepRow& row) {
  std::vector<std::string> parts;
  if (row.member_cores) {
    parts.push_back(fmt::format("{:.2f} cores", *row.member_cores));
  }
  if (row.member_peak_bytes) {
    parts.push_back(binary_size_text(*row.member_peak_bytes) + " of memory at the peak");
  }
  if (row.member_disk_bytes_per_s > 0) {  // A log in memory has none, and tells nothing.
    parts.push_back(binary_size_text(row.member_disk_bytes_per_s.value_or(0)) +
                    "/s of disk writes");
  }
  return parts;
}

std::vector<std::string> database_parts(const analysis::SweepRow& row) {
  if (!row.database_bytes) {
    return {};
  }
  const double bytes = *row.database_bytes;
  std::vector<std::string> parts{binary_size_text(bytes)};
  if (const double quota = row.quota_bytes.value_or(0); quota > 0) {
    parts.push_back(
        fmt::format("{:.0f} % of its quota of {}", 100 * bytes / quota, binary_size_text(quota)));
    if (quota > kDefaultQuotaBytes && bytes > kDefaultQuotaBytes / 2) {
      parts.push_back(fmt::format("{:.0f} % of etcd's default", 100 * bytes / kDefaultQuotaBytes));
    }
  }
  return parts;
}

std::vector<std::string> disk_parts(const analysis::SweepRow& row) {
  std::vector<std::string> parts;
  if (row.commit_p99_us) {
    if (row.durability == "memory" || row.durability == "page-cache") {
      return {"not measured: nothing was synced to a disk"};
    }
    if (row.sync_p99_us) {
      parts.push_back(against_limit("log syncs", *row.sync_p99_us, kSyncP99MaxUs));
    }
    parts.push_back(against_limit("commits", *row.commit_p99_us, kCommitP99MaxUs));
  }
  return parts;
}

}  // namespace raftperf::report
