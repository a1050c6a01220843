// SPDX-License-Identifier: Apache-2.0
#include "cli/random_front_end.h"

#include <random>
#include <set>
#include <sstream>

#include "base/escape.h"
#include "base/files.h"
#include "base/json_text.h"
#include "base/units.h"
#include "cli/console.h"
#include "cli/default_directory.h"
#include "cli/report_page.h"
#include "experiment/random/random_report.h"
#include "experiment/random/server_copy.h"
#include "report/printed.h"

namespace raftperf::cli {
namespace {

Result<experiment::RandomChoices> choices_of(const RandomRequest& request, std::uint64_t seed) {
  constexpr ValueType kJobs{.kind = ValueType::Kind::kCount, .min = 1, .max = 1024, .example = "4"};
  experiment::RandomChoices choices{.seed = seed};
  if (!request.jobs.empty()) {
    TRY(prefixed("--jobs ", check_value(kJobs, request.jobs)));
    choices.jobs = static_cast<std::size_t>(*number_of(kJobs.kind, request.jobs));
  }
  for (const std::string& list : request.without) {
    std::istringstream kinds(list + ",");
    for (std::string kind; std::getline(kinds, kind, ',');) {
      choices.without.push_back(kind);
    }
  }
  return choices;
}

void list_rounds(const experiment::RandomPlan& plan, load::Duration within, Output output) {
  constexpr std::int64_t kListedMax = 1000;
  const auto count = static_cast<std::uint64_t>(
      std::clamp<std::int64_t>(within / plan.config.window, 1, kListedMax));
  report::Blocks blocks = random_configuration(plan, plan.left_out);
  record::Json rounds = record::Json::array();
  for (std::uint64_t number = 1; number <= count; ++number) {
    const experiment::RandomRound round = plan.round(number);
    blocks += report::field(fmt::format("round {}", number), {round.text()}) +
              report::fields("", {printable_text(plan.settings_text(round.variations))});
    rounds.push_back(
        {{"summary", round.text()}, {"faults", round.faults()}, {"variations", round.variations}});
  }
  const record::Json json{{"seed", plan.seed}, {"left_out", plan.left_out}, {"planned", rounds}};
  say(stdout, "{}", output == Output::kJson ? json_text(json) + "\n" : printed(blocks));
}

Result<void> store_outcome(const experiment::RandomPlan& plan,
                           const experiment::RandomOutcome& outcome,
                           const std::filesystem::path& out, const Place& place) {
  TRY(write_file(out / "random.json", json_text(random_json(plan, outcome)) + "\n"));
  TRY(write_file(out / "summary.txt", printed(random_document(plan, outcome))));
  std::set<std::filesystem::path> kept;
  for (const experiment::RandomFinding& found : outcome.findings) {
    kept.insert({found.first.folder, found.smallest().folder});
  }
  for (const std::filesystem::path& folder : kept) {
    TRY(write_report(place, {folder}, folder / "report.html",
                     [](const auto& /*rows*/) { return analysis::kDefaultTarget; }));
    TRY_ASSIGN(const run::Plan any_round, plan.run_of(outcome.findings.front().first.round, place));
    TRY(experiment::copy_server(any_round, plan.system, folder));
  }
  return {};
}

}  // namespace

Result<int> execute_random_chaos(const RandomRequest& request, const Options& options,
                                 const Place& place) {
  constexpr std::uint64_t kSeeds = 1'000'000;  // Short enough to type.
  TRY_ASSIGN(const load::Duration within, prefixed("--within ", parse_duration(request.within)));
  const std::uint64_t seed =
      options.given("seed") ? options.count("seed") : std::random_device()() % kSeeds;
  TRY_ASSIGN(const auto choices, choices_of(request, seed));
  TRY_ASSIGN(const auto plan, experiment::plan_random(request.system, options, choices, place));
  if (const load::Duration round = plan.config.window; within <= round) {
    say(stderr,
        "raftperf: note: with an election timeout of {}, a round takes about {}, so --within {} "
        "allows only one, which may last longer\n",
        format_duration(plan.config.election_timeout), format_duration(round), request.within);
  }
  if (place.is_dry_run) {
    list_rounds(plan, within, request.output);
    return kDone;
  }
  Console console(place, request.output, Console::Shows::kNothing, request.is_verbose);
  TRY(console.set_up(options));
  const std::filesystem::path out =
      options.has_value("out") ? options.text("out") : claim_default_directory("results/random");
  TRY(make_empty_directory(out));
  auto outcome =
      run_random_chaos(plan, within, out, console.start(),
                       [&console](const std::string& text) { console.step("rounds", text); });
  if (const auto stored = store_outcome(plan, outcome, out, place); !stored) {
    outcome.trouble = stored.error();
  }
  console.finish();
  const report::Document document = random_document(plan, outcome);
  const auto format =
      request.output == Output::kMarkdown ? report::Format::kMarkdown : report::Format::kText;
  say(stdout, "{}",
      request.output == Output::kJson ? json_text(random_json(plan, outcome)) + "\n"
                                      : printed(document, format));
  return document.status;
}

}  // namespace raftperf::cli
