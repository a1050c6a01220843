// SPDX-License-Identifier: Apache-2.0
//
// Reads a run's histograms and timeline as chart data.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "base/result.h"

struct hdr_histogram;

namespace raftperf::report {

/// Hands out each interval of one tag of a run.hlog, with its start in seconds since the window's.
/// A line that cannot be decoded is skipped. An error if the file cannot be read to its end.
Result<void> read_intervals(const std::filesystem::path& path, std::string_view tag,
                            const std::function<void(double at_s, const hdr_histogram&)>& take);

/// Calls `take` with the lowest value and the count of each bucket that has one. The library's
/// iterator is ten times slower over the empty buckets, which are most of a second's histogram.
void for_each_count(const hdr_histogram& histogram,
                    const std::function<void(std::int64_t value, std::int64_t count)>& take);

struct CurvePoint {
  double one_in = 1;    ///< 1 / (1 - p): 100 for p99, so that a log axis shows the tail.
  std::int64_t ns = 0;  ///< That share was answered within this time.
};

/// The intervals of one tag ("response", "service", "lag") of a run.hlog, joined. Reads
/// line by line; a line that cannot be decoded costs only itself. An error if the file cannot be
/// read or holds none of the tag.
Result<std::vector<CurvePoint>> percentile_curve(const std::filesystem::path& path,
                                                 std::string_view tag);

/// One or more seconds of a run, or a part of one at its ends. Rates are means over them; each
/// latency is that of the worst second, so that a single spike is seen however long the run was.
struct SecondRow {
  double from_s = 0;  ///< Since the start of the window; negative in the warm-up.
  double to_s = 0;
  double due_per_s = 0;
  double ok_per_s = 0;      ///< By completion.
  double failed_per_s = 0;  ///< Dropped, rejected or of unknown outcome.
  std::optional<std::int64_t> p50_ns;
  std::optional<std::int64_t> p99_ns;
  std::optional<std::int64_t> max_ns;
  std::optional<std::int64_t> lag_p99_ns;
};

struct SecondRows {
  std::int64_t step_s = 1;  ///< Seconds in each row: a power of two.
  std::vector<SecondRow> rows;
};

/// The stretch of a run in which operations were due, in seconds since the window's start.
struct DueSpan {
  double from_s = 0;  ///< Negative: the warm-up.
  double to_s = 0;
};

/// The part of a timeline.csv within `span`, in at most `rows_max` rows. Columns are found by name;
/// a last line without newline is left out. An error names the line that is not what it should be.
Result<SecondRows> read_second_rows(const std::filesystem::path& path, DueSpan span,
                                    std::size_t rows_max = 600);

}  // namespace raftperf::report
