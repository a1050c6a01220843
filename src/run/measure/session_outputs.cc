// SPDX-License-Identifier: Apache-2.0
#include "measure/session_outputs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>

#include "base/files.h"
#include "base/units.h"

namespace raftperf::run {
namespace {

/// hdr_percentiles_print: lines per halving of the distance to 100 %, and ns to us.
constexpr int kTicksPerHalf = 5;
constexpr double kNanosPerMicro = 1000.0;
/// The library would print a mean of NaN.
constexpr std::string_view kEmptyDistribution =
    "       Value   Percentile   TotalCount 1/(1-Percentile)\n\n"
    "#[No responses, Total count    =            0]\n";

std::string name_of(const RunPlan& plan) {
  if (plan.mode == load::LoadMode::kClosed) {
    return fmt::format("closed-{}", plan.outstanding);
  }
  if (plan.schedule.recorded) {
    return "open-recorded";
  }
  const std::string rate = "open-" + format_rate(plan.schedule.rate.count);
  const auto& changes = plan.schedule.changes;
  return changes.empty() ? rate : rate + ".." + format_rate(changes.back().to.count);
}

/// Leaves the file, or its absence, as it was.
bool is_writable(const std::filesystem::path& file) {
  std::error_code error;
  const bool is_new = !std::filesystem::exists(file, error) && !error;
  const bool opened = std::ofstream(file, std::ios::app).is_open();
  if (opened && is_new) {
    // Behind a dangling symbolic link the new file is the target; the link is the user's.
    std::filesystem::remove(std::filesystem::canonical(file, error), error);
  }
  return opened;
}

}  // namespace

Result<SessionOutputs> SessionOutputs::create(const ClientPlan& options, cluster::Notice notice) {
  auto folder = record::ResultsFolder::create(options.out, options.system, name_of(options.load),
                                              std::chrono::system_clock::now());
  if (!folder) {
    return folder.failure().prefixed("--out: ");
  }
  auto timeline = record::Timeline::create(folder->file("timeline.csv"));
  if (!timeline) {
    folder->discard();
    return timeline.failure().prefixed("--out: ");
  }
  if (options.hdr_out && !is_writable(*options.hdr_out)) {
    folder->discard();
    return Error::io("--hdr-out: {}: cannot be written", options.hdr_out->string());
  }
  return SessionOutputs(*std::move(folder), *std::move(timeline), options, std::move(notice));
}

void SessionOutputs::discard() noexcept { folder_.discard(); }

SessionOutputs::SessionOutputs(record::ResultsFolder folder, record::Timeline timeline,
                               const ClientPlan& options, cluster::Notice notice)
    : folder_(std::move(folder)),
      timeline_(std::move(timeline)),
      hdr_out_(options.hdr_out),
      notice_(std::move(notice)),
      closed_loop_(options.load.mode == load::LoadMode::kClosed),
      measure_(options.load.schedule.measure) {}

void SessionOutputs::on_second(const SecondReport& second) {
  const load::Interval& interval = second.interval;
  record::TimelineRow row{.second = interval.index,
                          .phase = interval.phase,
                          .interval = &interval,
                          .ok_by_completion = second.ok_by_completion,
                          .in_flight_mean = second.in_flight_mean};
  if (second.leader != load::kNoNode) {
    row.leader = second.leader;
  }
  if (second.term != 0) {
    row.term = second.term;
  }
  note(timeline_.write(row));
  if (interval.phase == load::Phase::kMeasurement) {
    log_histograms(interval);
  }
}

void SessionOutputs::on_nodes(std::int64_t second, const std::vector<record::NodeSecond>& nodes) {
  for (std::size_t node = 0; node < nodes.size(); ++node) {
    const record::NodeSecond& row = nodes[node];
    if (!row.activity && !row.cpu_share && !row.resident_bytes && !row.syncs_per_s) {
      continue;
    }
    if (!node_timeline_) {
      auto timeline = record::NodeTimeline::create(folder_.file("nodes.csv"));
      if (!timeline) {
        note(timeline.failure());
        return;
      }
      node_timeline_ = *std::move(timeline);
    }
    note(node_timeline_->write(second, node, row));
  }
}

void SessionOutputs::log_histograms(const load::Interval& interval) {
  if (!histogram_log_) {
    // With the first second of the window, whose start is the log's.
    auto log = record::HistogramLog::create(folder_.file("run.hlog"), window_start_utc_);
    if (!log) {
      note(log.failure());
      return;
    }
    histogram_log_ = *std::move(log);
  }
  const load::Duration offset = interval.index * load::kIntervalLength;
  const load::Duration length = std::min(load::kIntervalLength, measure_ - offset);
  const auto write = [&](std::string_view tag, const load::Histogram& histogram) {
    note(histogram_log_->write(tag, offset, length, histogram));
  };
  write("response", interval.histograms.response);
  write("service", interval.histograms.service);
  if (interval.parts) {
    write("reads", interval.parts->reads.histograms.response);
    write("writes", interval.parts->writes.histograms.response);
  }
  for (const auto& [verb, tally] : interval.by_verb) {
    write(to_string(verb), tally.histograms.response);
  }
  if (!interval.histograms.read_delay.empty()) {
    write("read_delay", interval.histograms.read_delay);
  }
  if (!closed_loop_) {
    write("lag", interval.histograms.lag);
  }
}

void SessionOutputs::write(const std::string& name, const std::string& text) {
  note(write_file(folder_.file(name), text));
}

void SessionOutputs::write_distribution(const load::Summary& summary) {
  if (!hdr_out_) {
    return;
  }
  if (summary.histograms.response.empty()) {
    note(write_file(*hdr_out_, kEmptyDistribution));
    return;
  }
  char* text = nullptr;
  std::size_t size = 0;
  std::FILE* memory = ::open_memstream(&text, &size);
  const bool printed =
      memory != nullptr && hdr_percentiles_print(summary.histograms.response.hdr(), memory,
                                                 kTicksPerHalf, kNanosPerMicro, CLASSIC) == 0;
  const bool closed = memory != nullptr && std::fclose(memory) == 0;
  note(printed && closed ? write_file(*hdr_out_, {text, size})
                         : Error::io("{}: not enough memory", hdr_out_->string()));
  std::free(text);
}

std::filesystem::path SessionOutputs::finish(const record::RunRecord& record) {
  if (const auto written = folder_.write(record); !written) {
    // Said whatever was said before: what is left of the run has no verdict.
    say_trouble("the record could not be written: " + written.error());
  }
  if (record.rig.status == RigStatus::kInvalid) {
    note(folder_.mark_invalid());
  }
  return folder_.path();
}

void SessionOutputs::note(const Result<void>& written) {
  if (!written && trouble_.empty()) {
    say_trouble("a result file is incomplete: " + written.error());
  }
}

void SessionOutputs::say_trouble(std::string trouble) {
  trouble_ = std::move(trouble);
  notice_(trouble_);
}

}  // namespace raftperf::run
