// SPDX-License-Identifier: Apache-2.0
#include "cli/console.h"

#include <fmt/chrono.h>

#include "base/numbers.h"
#include "base/table.h"
#include "experiment/sweep/timetable.h"
#include "report/answer.h"
#include "report/capacity_text.h"
#include "report/ranking.h"
#include "report/terminal.h"

namespace raftperf::cli {

Console::Console(const Place& place, Output output, Shows shows, bool lists_steps)
    : stream_(news_of(output)),
      shows_(shows),
      lists_steps_(lists_steps),
      progress_(output),
      measurer_(run::make_measurer(place, signals_)),
      context_{.place = place, .measurer = *measurer_, .signals = signals_, .listener = *this} {}

const experiment::Context& Console::start() {
  interrupts_.emplace(signals_);
  return context_;
}

run::SessionCallbacks Console::run_started(const run::Plan& plan) {
  using Runs = ProgressLine::Runs;
  const auto& model = plan.objects.model;
  per_node_per_s_ = model ? std::optional(model->per_node_per_s) : std::nullopt;
  auto callbacks =
      progress_.callbacks(plan, shows_ == Shows::kEverySecond ? Runs::kOne : Runs::kMany);
  callbacks.notice = [this](const std::string& text) {
    if (const std::scoped_lock lock(mutex_); noticed_.insert(text).second) {
      progress_.notice(text);
    }
  };
  if (shows_ == Shows::kEverySecond || shows_ == Shows::kNothing) {
    callbacks.notice = cluster::kNobody;  // They would repeat for every run.
  } else if (shows_ == Shows::kLongSteps) {
    const std::string nodes = net::to_string(plan.load.driver.nodes);
    if (plan.is_external && saturated_.insert(nodes).second) {
      const std::string warning = fmt::format(
          "raftperf: warning: a capacity search overloads the cluster at {}, which slows its other "
          "clients; `raftperf run --rate` sends a fixed load",
          nodes);
      progress_.print(stderr, report::wrapped(warning, 2) + "\n");
    }
    if (model && plan.load.mode == load::LoadMode::kOpen) {
      step("trials", fmt::format("trying {} nodes", report::count_text(model->nodes)));
    }
    callbacks.step = [this](const std::string& text) {
      if (text.starts_with("warming up") || text.starts_with("writing keys") ||
          text.starts_with("preloading")) {
        step("preparation", text);
      }
    };
  }
  return callbacks;
}

void Console::step(const std::string& stage, const std::string& text) {
  if (!lists_steps_) {
    return progress_.status(stage, text);
  }
  progress_.print(stream_, text + "\n");
}

void Console::system_started(const std::string& system, std::size_t position, std::size_t count) {
  step(system, fmt::format("[{}/{}] {}", position + 1, count, system));
}

void Console::warmed_up(const record::AutoWarmupRecord& warmup) {
  step("preparation", fmt::format("warm-up {} after {:.0f} s{}{}", warmup.status, warmup.length_s,
                                  warmup.unmet.empty() ? "" : ": ", report::listed(warmup.unmet)));
}

void Console::round_started(std::uint64_t round, std::uint64_t count) {
  step("throughput", fmt::format("throughput: round {} of at most {}", round, count));
}

void Console::continuous_round_started(std::uint64_t round) {
  step("plain", round <= analysis::kCheckRounds
                    ? "throughput: checking the turns with plain runs"
                    : "throughput: plain runs replace the turns, which they contradict");
}

void Console::throughput_measured(const std::vector<analysis::SweepRow>& rows) {
  progress_.print(stream_,
                  report::wrapped(report::throughput_sentence(analysis::answer(rows)), 0) + "\n");
}

void Console::steady_run_started(const std::string& system, const experiment::TrialRequest& run,
                                 load::Duration left) {
  step("trials", fmt::format("limit: {} at {}{} for {:.3g} s; {} to go", system,
                             report::bare_rate(run.rate_per_s, per_node_per_s_),
                             per_node_per_s_ ? " nodes" : "/s", run.measure_s,
                             sweep::rough_text(std::max(left, load::Duration{0}))));
}

void Console::point_started(const std::string& name, std::size_t position, std::size_t count,
                            load::Duration left) {
  const auto end = std::chrono::system_clock::now() +
                   std::chrono::duration_cast<std::chrono::system_clock::duration>(left);
  step("points", fmt::format("[{}/{}] {}; {} to go, until {:%H:%M} UTC", position + 1, count, name,
                             sweep::rough_text(left),
                             fmt::gmtime(std::chrono::system_clock::to_time_t(end))));
}

void Console::point_ended(const record::RunRecord& record) {
  progress_.print(stream_, lists_steps_ ? rows_text(report::run_table({record})) : "");
}

}  // namespace raftperf::cli
