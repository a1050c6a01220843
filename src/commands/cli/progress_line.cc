// SPDX-License-Identifier: Apache-2.0
#include "cli/progress_line.h"

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include <cmath>
#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "base/numbers.h"
#include "base/prefixed.h"
#include "base/say.h"
#include "cli/failures.h"

namespace raftperf::cli {
namespace {

/// Whether a line can be written without waiting for whoever reads it, or at least fails.
bool takes_a_line(std::FILE* stream) {
  pollfd writing{.fd = ::fileno(stream), .events = POLLOUT, .revents = 0};
  return ::poll(&writing, 1, 0) != 0;
}

using load::seconds;

std::string percentiles(const run::Progress& progress) {
  // During an outage the last known percentiles would look current.
  const auto text = [&](const std::optional<load::Duration>& latency) {
    return report::latency_text(latency && progress.qps > 0 ? std::optional(latency->count())
                                                            : std::nullopt);
  };
  return fmt::format("p50 {}  p99 {}", text(progress.p50), text(progress.p99));
}

/// "measurement  4,998/s  p50 0.14 ms  p99 1.2 ms  0 failed  23 s left"
std::string live_text(const run::Progress& progress) {
  return fmt::format("{:<11}  {}  {}  {} failed  {:.0f} s left", to_string(progress.phase),
                     report::offered_text(std::round(progress.qps)), percentiles(progress),
                     report::count_text(progress.failed()), seconds(progress.left));
}

/// With the words of the original: "7 s at qps=4998 latency=151  p50 ...", or "7 s warm-up at ...".
/// Its latency is the mean of the last second in us.
std::string piped_text(const run::Progress& progress) {
  const std::string phase = progress.phase == load::Phase::kMeasurement
                                ? ""
                                : fmt::format(" {}", to_string(progress.phase));
  return fmt::format("{:4.0f} s{} at qps={:.0f} latency={}  {}  {} failed",
                     seconds(progress.elapsed), phase, progress.qps,
                     progress.latency_us ? fmt::format("{:.0f}", *progress.latency_us) : "-",
                     percentiles(progress), report::count_text(progress.failed()));
}

}  // namespace

std::string json_line(const run::Progress& progress, const std::string& name) {
  const auto ns = [](const std::optional<load::Duration>& latency) {
    return optional_json(latency ? std::optional(latency->count()) : std::nullopt);
  };
  const bool has_leader = progress.leader != load::kNoNode;
  nlohmann::ordered_json line{
      {"elapsed_s", seconds(progress.elapsed)},
      {"left_s", seconds(progress.left)},
      {"phase", to_string(progress.phase)},
      {"offered_per_s", progress.offered_per_s},
      {"achieved_per_s", progress.qps},
      {"mean_ns", optional_json(progress.latency_us ? std::optional(*progress.latency_us * 1e3)
                                                    : std::nullopt)},
      {"p50_ns", ns(progress.p50)},
      {"p99_ns", ns(progress.p99)},
      {"in_flight", progress.in_flight},
      {"leader", optional_json(has_leader ? std::optional(progress.leader) : std::nullopt)},
      {"term", optional_json(has_leader ? std::optional(progress.term) : std::nullopt)},
      {"ok", progress.books.ok},
      {"failed", progress.failed()}};
  each_failure(progress.books, progress.counts,
               [&](std::string_view outcome, std::string_view reason, std::uint64_t count) {
                 line["failed_by"][std::string(outcome)][std::string(reason)] = count;
               });
  if (!name.empty()) {
    line["run"] = name;
  }
  return json_text(line, -1);
}

ProgressLine::ProgressLine(Output output)
    : stream_(news_of(output)),
      style_(::isatty(::fileno(stream_)) == 1 ? Style::kLive : Style::kPiped) {}

Result<void> ProgressLine::set_up(const Options& options) {
  const OptionSpec* other = options.first_given(
      [](const OptionSpec& spec) { return spec.name == "metrics" || spec.name == "progress"; });
  if (other != nullptr && options.text("on") == "fleet") {
    return Error::invalid("--{}: not available with --on fleet, where results arrive after the run",
                          other->name)
        .advise("omit the option");
  }
  if (options.text("progress") == "json") {
    stream_ = stdout;
    style_ = Style::kJson;
  } else if (options.text("progress") == "off") {
    style_ = Style::kOff;
  }
  if (options.has_value("metrics")) {
    metrics_ = std::make_unique<Metrics>();
    TRY_ASSIGN(const auto endpoint,
               prefixed("--metrics: ", metrics_->serve(options.text("metrics"))));
    notice(fmt::format("serving metrics at http://{}/metrics", to_string(endpoint)));
  }
  return {};
}

void ProgressLine::show(const run::Progress& progress, const std::string& name) {
  const std::lock_guard lock(mutex_);
  // A pager that is not scrolled, or Ctrl-S, must hold up no run: the next line says it all.
  if (!takes_a_line(stream_)) {
    return;
  }
  if (style_ == Style::kLive) {
    draw(status_.empty() ? live_text(progress)
                         : status_ + "  " + report::offered_text(std::round(progress.qps)));
  } else {
    say(stream_, "{}\n", style_ == Style::kJson ? json_line(progress, name) : piped_text(progress));
  }
  std::fflush(stream_);
}

/// A line that wraps could not be replaced.
void ProgressLine::draw(const std::string& text) {
  say(stream_, "\r\x1b[K{:.79}", text);
  open_line_ = true;
}

void ProgressLine::status(const std::string& stage, const std::string& text) {
  const std::lock_guard lock(mutex_);
  status_ = text;
  const auto now = std::chrono::steady_clock::now();
  if (style_ == Style::kLive) {
    draw(text);
  } else if (style_ == Style::kPiped &&
             (!logged_.contains(stage) || now - logged_[stage] >= std::chrono::minutes(1))) {
    logged_[stage] = now;
    say(stream_, "{}\n", text);
  }
  std::fflush(stream_);
}

void ProgressLine::print(std::FILE* stream, const std::string& lines) {
  const std::lock_guard lock(mutex_);
  close_line();
  say(stream, "{}", lines);
  std::fflush(stream);
}

void ProgressLine::notice(const std::string& text) { print(stderr, "raftperf: " + text + "\n"); }

void ProgressLine::close() {
  if (metrics_) {
    metrics_->end();
  }
  const std::lock_guard lock(mutex_);
  close_line();
}

void ProgressLine::close_line() {
  if (open_line_) {
    say(stream_, "\r\x1b[K");
    std::fflush(stream_);
    open_line_ = false;
  }
}

run::SessionCallbacks ProgressLine::callbacks(const run::Plan& session, Runs runs) {
  const auto tell = [this](const std::string& text) { notice(text); };
  run::SessionCallbacks callbacks{.notice = tell};
  if (runs == Runs::kOne) {
    callbacks.step = tell;
  } else if (const std::lock_guard lock(mutex_); style_ == Style::kLive) {
    draw(status_);
    std::fflush(stream_);
  }
  if (style_ != Style::kOff &&
      (runs == Runs::kOne || style_ == Style::kLive || style_ == Style::kJson)) {
    const std::string name = runs == Runs::kMany && session.out ? session.out->filename() : "";
    callbacks.progress = [this, name](const run::Progress& now) { show(now, name); };
  }
  if (metrics_) {
    metrics_->begin(session);
    callbacks.second = [this](const run::SecondReport& second) { metrics_->add(second); };
    callbacks.watch_lag = [this](const load::Histogram& lags) { metrics_->add_watch_lag(lags); };
    callbacks.progress = [this, session, show = callbacks.progress](const run::Progress& now) {
      metrics_->begin(session);  // Runs that take turns report alternately.
      metrics_->update(now);
      show(now);
    };
  }
  return callbacks;
}

}  // namespace raftperf::cli
