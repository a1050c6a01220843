// SPDX-License-Identifier: Apache-2.0
#include "record/histogram_log.h"

#include <fmt/format.h>

namespace raftperf::record {
namespace {

hdr_timespec to_timespec(std::chrono::nanoseconds duration) {
  const auto seconds = std::chrono::floor<std::chrono::seconds>(duration);
  hdr_timespec time{};
  time.tv_sec = seconds.count();
  time.tv_nsec = (duration - seconds).count();
  return time;
}

}  // namespace

Result<HistogramLog> HistogramLog::create(const std::filesystem::path& path,
                                          std::chrono::system_clock::time_point start) {
  TRY_ASSIGN(GrowingFile file, create_file(path));
  const double epoch_s = std::chrono::duration<double>(start.time_since_epoch()).count();
  // hdr_log_write_header prints the start with a malformed date, so the lines are ours:
  // version, start and columns as HistogramLogWriter of HdrHistogram (Java) writes them.
  fmt::print(file.stream.get(),
             "#[raftperf: one interval a second by intended start; values in ns]\n"
             "#[Histogram log format version 1.3]\n"
             "#[StartTime: {:.3f} (seconds since epoch)]\n"
             "\"StartTimestamp\",\"Interval_Length\",\"Interval_Max\","
             "\"Interval_Compressed_Histogram\"\n",
             epoch_s);
  HistogramLog log(std::move(file));
  hdr_log_writer_init(&log.writer_);
  return log;
}

Result<void> HistogramLog::write(std::string_view tag, std::chrono::nanoseconds offset,
                                 std::chrono::nanoseconds length,
                                 const load::Histogram& histogram) {
  std::string tag_text(tag);
  hdr_log_entry entry{};
  entry.start_timestamp = to_timespec(offset);
  // What the library calls the interval is the length in the file's own terms.
  entry.interval = to_timespec(length);
  entry.tag = tag_text.data();
  entry.tag_len = tag_text.size();
  return flush(file_, hdr_log_write_entry(&writer_, file_.stream.get(), &entry, histogram.hdr()));
}

Result<void> read_histogram_log(
    const std::filesystem::path& path,
    const std::function<void(std::string_view tag, const hdr_histogram& values)>& take) {
  const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file(std::fopen(path.c_str(), "re"),
                                                             &std::fclose);
  hdr_log_reader reader{};
  if (!file || hdr_log_reader_init(&reader) != 0 || hdr_log_read_header(&reader, file.get()) != 0) {
    return Error::invalid(path.string() + " is not a histogram log");
  }
  while (true) {
    std::string tag(64, '\0');
    hdr_log_entry entry{};
    entry.tag = tag.data();
    entry.tag_len = tag.size();
    hdr_histogram* read = nullptr;
    const int result = hdr_log_read_entry(&reader, file.get(), &entry, &read);
    const std::unique_ptr<hdr_histogram, void (*)(hdr_histogram*)> histogram(read, &hdr_close);
    if (result != 0) {
      return result == EOF ? Result<void>()
                           : Error::invalid("{}: {}", path.string(), hdr_strerror(result));
    }
    take(tag.c_str(), *histogram);
  }
}

std::uint64_t count_from(const hdr_histogram& histogram, load::Duration least) {
  std::uint64_t total = 0;
  hdr_iter iter{};
  hdr_iter_recorded_init(&iter, &histogram);
  while (hdr_iter_next(&iter)) {
    total +=
        iter.highest_equivalent_value >= least.count() ? static_cast<std::uint64_t>(iter.count) : 0;
  }
  return total;
}

}  // namespace raftperf::record
