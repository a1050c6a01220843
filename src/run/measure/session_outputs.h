// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "engine/run.h"
#include "measure/session.h"
#include "record/histogram_log.h"
#include "record/results_folder.h"
#include "record/timeline.h"

namespace raftperf::run {

/// The files of one session. Opened before anything is started; what is written while
/// the run goes on is on disk second by second, so that a run cut short keeps them. A
/// disk that fills up costs the files, not the run: it is said once, and `trouble` keeps it.
class SessionOutputs {
 public:
  /// A place that cannot be written is an error that names the option.
  static Result<SessionOutputs> create(const ClientPlan& options, cluster::Notice notice);

  [[nodiscard]] std::filesystem::path folder() const { return folder_.path(); }

  // On the observer's thread.
  void on_window_start() { window_start_utc_ = std::chrono::system_clock::now(); }
  void on_second(const SecondReport& second);
  /// What the nodes did in a second of the window. Also after the run, for the last ones.
  void on_nodes(std::int64_t second, const std::vector<record::NodeSecond>& nodes);

  /// The percentile distribution, where it was asked for.
  void write_distribution(const load::Summary& summary);
  /// A further file of the results.
  void write(const std::string& name, const std::string& text);
  /// Writes run.json, marks an INVALID run, and returns where it all is.
  std::filesystem::path finish(const record::RunRecord& record);
  /// Why a file is missing or cut short; empty: all are whole.
  [[nodiscard]] const std::string& trouble() const noexcept { return trouble_; }
  /// Removes what `create` made: nothing was measured.
  void discard() noexcept;
  /// For a window that does not end as planned. On the thread of `on_second`.
  void set_window_length(load::Duration length) { measure_ = length; }

 private:
  SessionOutputs(record::ResultsFolder folder, record::Timeline timeline, const ClientPlan& options,
                 cluster::Notice notice);
  void log_histograms(const load::Interval& interval);
  void note(const Result<void>& written);
  void say_trouble(std::string trouble);

  record::ResultsFolder folder_;
  record::Timeline timeline_;
  std::optional<record::HistogramLog> histogram_log_;
  std::optional<record::NodeTimeline> node_timeline_;
  std::optional<std::filesystem::path> hdr_out_;
  cluster::Notice notice_;
  bool closed_loop_;
  load::Duration measure_;
  std::string trouble_;
  std::chrono::system_clock::time_point window_start_utc_;
};

}  // namespace raftperf::run
