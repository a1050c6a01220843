// SPDX-License-Identifier: Apache-2.0
//
// Timed events from the nodes' logs, by the patterns of the system definition.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "config/log_pattern.h"
#include "observe/thread_watch.h"
#include "record/run_record.h"

namespace raftperf::observe {

/// The first time in a line that lies within a week of `near`, since the epoch. It may be RFC 3339
/// (UTC without a zone), or Unix time in seconds, ms, us or ns. Whole seconds are too coarse.
std::optional<load::Duration> time_in(std::string_view line, load::Duration near);

/// Turns the lines of one node's log into events.
class LogReader {
 public:
  /// `patterns` has an expression for each cause. The node's `samples` relate its wall clock to
  /// ours; without any there are no events. Only events that touch the window are kept.
  LogReader(const std::map<std::string, std::string>& patterns, int node,
            const std::vector<NodeSample>& samples, load::TimePoint window_start,
            load::Duration window_length);

  /// The next piece of the log, which may end inside a line.
  void read(std::string_view piece, std::vector<record::EventRecord>& events);

 private:
  void read_line(std::vector<record::EventRecord>& events) const;

  std::vector<std::pair<std::string, cluster::LogPattern>> patterns_;
  int node_;
  /// Maps the node's wall time to the time in the window.
  std::map<load::Duration, load::Duration> clock_;
  load::Duration window_length_;
  std::string line_;
};

/// Reads what the nodes log during a run, afterwards, so that it costs the run nothing.
class LogWatch {
 public:
  /// Notes where each log ends now.
  LogWatch(cluster::Keepers keepers, std::map<std::string, std::string> patterns);

  /// Blocks. Reads at most the last 64 MiB of each log.
  [[nodiscard]] std::vector<record::EventRecord> events(const std::vector<NodeSample>& samples,
                                                        load::TimePoint window_start,
                                                        load::Duration window_length) const;

 private:
  cluster::Keepers keepers_;
  std::map<std::string, std::string> patterns_;
  std::vector<std::optional<std::uint64_t>> offsets_;  ///< None for a log that cannot be read.
};

}  // namespace raftperf::observe
