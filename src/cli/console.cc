// SPDX-License-Identifier: Apache-2.0
#include "cli/console.h"

#include <fmt/chrono.h>

#include <utility>

#include "base/numbers.h"
#include "base/say.h"
#include "base/table.h"
#include "experiment/sweep/timetable.h"
#include "report/answer.h"
#include "report/capacity_text.h"
#include "report/ranking.h"
#include "report/report.h"
#include "report/terminal.h"

namespace raftperf::cli {
namespace {

Table pass_table(report::PerNode per_node_per_s) {
  return {.columns = {{"pass", Align::kNumber, 4},
                      {"system", Align::kText, 14},
                      {report::edge_title(per_node_per_s), Align::kNumber, 8},
                      {"its range", Align::kNumber, 18},
                      {"throughput", Align::kNumber, 11},
                      {"used", Align::kNumber, 4},
                      {"time left", Align::kNumber, 9}}};
}

}  // namespace

Console::Console(const Place& place, Output output, Shows shows)
    : stream_(news_of(output)),
      shows_(shows),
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
  if (shows_ == Shows::kEverySecond) {
    callbacks.notice = cluster::kNobody;  // They would repeat for every run.
  } else if (shows_ == Shows::kLongSteps) {
    const std::string nodes = net::to_string(plan.load.driver.nodes);
    if (plan.is_external && saturated_.insert(nodes).second) {
      const std::string warning = fmt::format(
          "raftperf: warning: a capacity search overloads the cluster at {}, which slows its other "
          "clients; `raftperf run --rate` sends a fixed load",
          nodes);
      say(stderr, "{}\n", report::wrapped(warning, 2));
    }
    if (model && plan.load.mode == load::LoadMode::kOpen) {
      progress_.notice(fmt::format("trying {} nodes", report::count_text(model->nodes)));
    }
    callbacks.step = [this](const std::string& text) {
      if (text.starts_with("warming up") || text.starts_with("writing keys") ||
          text.starts_with("preloading")) {
        progress_.notice(text);
      }
    };
  }
  return callbacks;
}

void Console::system_started(const std::string& system, std::size_t position, std::size_t count) {
  say(stream_, "\n[{}/{}] {}\n", position + 1, count, system);
  has_pass_header_ = false;
  std::fflush(stream_);
}

void Console::warmed_up(const record::AutoWarmupRecord& warmup) {
  say(stream_, "warm-up {} after {:.0f} s\n", warmup.status, warmup.length_s);
}

void Console::round_started(std::uint64_t round, std::uint64_t count) {
  say(stream_, "{}throughput: round {} of at most {}\n", round == 1 ? "\n" : "", round, count);
  std::fflush(stream_);
}

void Console::throughput_measured(const std::vector<analysis::SweepRow>& rows) {
  say(stream_, "\n{}\n", report::wrapped(report::throughput_sentence(analysis::answer(rows)), 0));
  std::fflush(stream_);
}

void Console::pass_ended(const std::string& system, std::span<const experiment::TrialRequest> pass,
                         const analysis::Capacity& capacity, load::Duration left) {
  if (!std::exchange(has_pass_header_, true)) {
    say(stream_, "\n{}", to_text(pass_table(per_node_per_s_)));
  }
  const auto& edge = capacity.within_target;
  Table table = pass_table(per_node_per_s_);
  table.rows.push_back(
      {std::to_string(pass.front().pass), system,
       edge ? report::bare_rate(edge->estimate_per_s, per_node_per_s_) : "-",
       edge && capacity.passes >= analysis::kPassesMin ? report::range_text(*edge, per_node_per_s_)
                                                       : "-",
       capacity.throughput ? report::offered_text(capacity.throughput->estimate_per_s) : "-",
       std::to_string(capacity.passes), left.count() > 0 ? sweep::rough_text(left) : "-"});
  say(stream_, "{}", rows_text(table));
  std::fflush(stream_);
}

void Console::point_started(const std::string& name, std::size_t position, std::size_t count,
                            load::Duration left) {
  const auto end = std::chrono::system_clock::now() +
                   std::chrono::duration_cast<std::chrono::system_clock::duration>(left);
  say(stream_, "\n[{}/{}] {}; {} to go, until {:%H:%M} UTC\n", position + 1, count, name,
      sweep::rough_text(left), fmt::gmtime(std::chrono::system_clock::to_time_t(end)));
  std::fflush(stream_);
}

void Console::point_ended(const record::RunRecord& record) {
  say(stream_, "{}", rows_text(report::run_table({record})));
  std::fflush(stream_);
}

}  // namespace raftperf::cli
