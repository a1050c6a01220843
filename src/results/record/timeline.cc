// SPDX-License-Identifier: Apache-2.0
#include "record/timeline.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/escape.h"

namespace raftperf::record {
namespace {

template <typename T>
std::string cell(const std::optional<T>& value) {
  return value ? fmt::format("{}", *value) : std::string();
}

std::string quantile_cell(const load::Histogram& histogram, const load::Quantile& quantile) {
  const auto value = histogram.at(quantile);
  return value ? fmt::format("{}", value->count()) : std::string();
}

std::string cell(const std::optional<double>& value, int decimals) {
  return value ? fmt::format("{:.{}f}", *value, decimals) : "";
}

std::string activity_cells(const load::NodeActivity& activity) {
  std::string thread = guard_formula(printable_text(activity.thread));
  std::replace_if(
      thread.begin(), thread.end(), [](char c) { return c == ',' || c == '"'; }, '_');
  return fmt::format("{:.3f},{},{:.3f},{:.3f},{},{:.0f},{},{},{}", activity.cpu_share, thread,
                     activity.thread_share, activity.thread_waiting_share,
                     cell(activity.machine_busy_share, 3), activity.disk_written_per_s,
                     cell(activity.disk_wait_share, 3), cell(activity.sent_per_s, 0),
                     cell(activity.received_per_s, 0));
}

}  // namespace

Result<Timeline> Timeline::create(const std::filesystem::path& path) {
  TRY_ASSIGN(GrowingFile file, create_file(path));
  std::string header = "second,phase,scheduled,sent";
  for (std::size_t i = 0; i < load::kDropCount; ++i) {
    header += fmt::format(",dropped_{}", to_string(static_cast<load::Drop>(i)));
  }
  header +=
      ",ok,rejected,unknown,ok_by_completion,p50_ns,p99_ns,max_ns,lag_p99_ns,in_flight_mean,leader,"
      "term";
  TRY(write_line(file, header));
  return Timeline(std::move(file));
}

Result<void> Timeline::write(const TimelineRow& row) {
  const load::Books& books = row.interval->books;
  const load::Histograms& histograms = row.interval->histograms;
  const load::Histogram& latencies = histograms.response;
  std::string line =
      fmt::format("{},{},{},{}", row.second, to_string(row.phase), books.scheduled, books.sent);
  for (const std::uint64_t dropped : books.dropped) {
    line += fmt::format(",{}", dropped);
  }
  const auto max = latencies.max();
  line +=
      fmt::format(",{},{},{},{},{},{},{},{},{},{},{}", books.ok, books.rejected,
                  books.unknown_total(), row.ok_by_completion, quantile_cell(latencies, load::kP50),
                  quantile_cell(latencies, load::kP99), max ? fmt::format("{}", max->count()) : "",
                  quantile_cell(histograms.lag, load::kP99),
                  row.in_flight_mean ? fmt::format("{:.2f}", *row.in_flight_mean) : "",
                  cell(row.leader), cell(row.term));
  return write_line(file_, line);
}

Result<NodeTimeline> NodeTimeline::create(const std::filesystem::path& path) {
  TRY_ASSIGN(GrowingFile file, create_file(path));
  TRY(write_line(file,
                 "second,node,cpu_share,thread,thread_share,thread_waiting_share,"
                 "machine_busy_share,disk_written_per_s,disk_wait_share,sent_per_s,"
                 "received_per_s,resident_bytes,syncs_per_s,sync_mean_us"));
  return NodeTimeline(std::move(file));
}

Result<void> NodeTimeline::write(std::int64_t second, std::size_t node, const NodeSecond& row) {
  const std::string activity =
      row.activity ? activity_cells(*row.activity) : cell(row.cpu_share, 3) + ",,,,,,,,";
  return write_line(
      file_, fmt::format("{},{},{},{},{},{}", second, node, activity, cell(row.resident_bytes),
                         cell(row.syncs_per_s, 0), cell(row.sync_mean_us, 0)));
}

}  // namespace raftperf::record
