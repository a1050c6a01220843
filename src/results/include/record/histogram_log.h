// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <hdr/hdr_histogram_log.h>

#include <chrono>
#include <functional>
#include <string_view>

#include "metrics/histogram.h"
#include "record/growing_file.h"

namespace raftperf::record {

/// run.hlog: an HdrHistogram V2 interval log, values in ns, readable by HdrHistogram's
/// own tools.
class HistogramLog {
 public:
  static Result<HistogramLog> create(const std::filesystem::path& path,
                                     std::chrono::system_clock::time_point start);

  /// One interval: `offset` since the log's start, and its length.
  Result<void> write(std::string_view tag, std::chrono::nanoseconds offset,
                     std::chrono::nanoseconds length, const load::Histogram& histogram);

 private:
  explicit HistogramLog(GrowingFile file) : file_(std::move(file)) {}

  GrowingFile file_;
  hdr_log_writer writer_{};
};

/// Hands out each interval of a run.hlog, in its order. An Error where the file cannot be read to
/// its end.
Result<void> read_histogram_log(
    const std::filesystem::path& path,
    const std::function<void(std::string_view tag, const hdr_histogram& values)>& take);

/// Values whose bucket reaches to `least` or above.
std::uint64_t count_from(const hdr_histogram& histogram, load::Duration least);

}  // namespace raftperf::record
