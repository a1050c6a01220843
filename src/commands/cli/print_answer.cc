// SPDX-License-Identifier: Apache-2.0
#include "cli/print_answer.h"

#include <algorithm>
#include <cerrno>
#include <nlohmann/json.hpp>

#include "analysis/group_curves.h"
#include "base/escape.h"
#include "base/files.h"
#include "base/json_text.h"
#include "base/say.h"
#include "base/superseded.h"
#include "base/text_input.h"
#include "cli/report_page.h"
#include "host/shell_text.h"
#include "report/answer.h"
#include "report/printed.h"
#include "report/report.h"
#include "report/value_text.h"
#include "report/versions.h"

namespace raftperf::cli {
namespace {

namespace fs = std::filesystem;

/// So that every report on a sweep names the systems that it could not measure.
Result<void> note_unmeasured(const fs::path& folder,
                             const std::map<std::string, std::string>& problems) {
  const fs::path file = folder / report::kUnmeasuredFile;
  const std::string text = json_text(nlohmann::json(problems)) + "\n";
  if (const auto before = read_text_file(file); before && *before == text) {
    return {};
  }
  TRY(supersede(file));
  return problems.empty() ? Result<void>() : write_file(file, text);
}

Result<void> write_page(const Place& place, const fs::path& folder, const fs::path& page,
                        const analysis::Target& target,
                        const std::map<std::string, std::string>& problems) {
  TRY(note_unmeasured(folder, problems));
  TRY(holds_other_file(page) ? supersede(page) : Result<void>());
  TRY(write_report(place, {folder}, page, [&target](auto /*rows*/) { return target; }));
  return {};
}

}  // namespace

void store_figures(const sweep::SweepFolder& folder, analysis::Answer& answer) {
  if (std::ranges::none_of(answer.systems,
                           [](const auto& system) { return system.capacity.has_value(); })) {
    return;
  }
  const fs::path file = folder.path() / "figures.json";
  auto written = supersede(file);
  if (written) {
    written = write_file(file, json_text(to_json(answer)) + "\n");
  }
  if (!written) {
    say(stderr, "raftperf: {}\n", written.error());
    answer.statements.push_back(conclude::statement("not_written"));
  }
}

int print_answer(const Place& place, const sweep::SweepFolder& folder,
                 const analysis::Target& target, Output output, report::Detail detail,
                 const std::map<std::string, std::string>& problems,
                 const conclude::Statements& of_command,
                 const std::map<std::string, std::string>& arguments) {
  analysis::Answer answer = analysis::answer(folder.rows(), target);
  for (const auto& [system, why] : problems) {
    answer.add_unmeasured(system, why);
  }
  answer.statements.insert(answer.statements.end(), of_command.begin(), of_command.end());
  store_figures(folder, answer);
  if (output == Output::kJson) {
    const conclude::Conclusion conclusion = conclusion_of(answer.statements);
    say(stderr, "{}", printed(report::concluding(conclusion)));
    say(stdout, "{}\n",
        json_text(record::Json{{"answer", to_json(answer)}, {"folder", folder.path().string()}}));
    return conclusion.status;
  }
  const report::Format format = format_of(output);
  const report::Document summary = make_summary(folder.rows(), answer, format);
  say(stdout, "\n{}", printed(summary, format, detail));
  if (output == Output::kMarkdown) {  // A CI job redirects the Markdown, and logs standard error.
    say(stderr, "{}", printed(report::concluding({.headline = summary.standfirst})));
  }
  const fs::path page = folder.path() / "report.html";
  if (const auto written = write_page(place, folder.path(), page, target, problems); !written) {
    say(stderr, "raftperf: {}\n", written.error());
    answer.statements.push_back(conclude::statement("not_written"));
    return conclusion_of(answer.statements).status;
  }
  std::FILE* stream = news_of(output);
  const bool only_values = report::values_lead(analysis::compare_values(folder.rows()), answer);
  const std::string versions = printable_text(report::versions_text(folder.rows()));
  say(stream, "{}charts      {}\n",
      printed(report::details_unless(only_values, report::fields("versions", {versions})),
              report::Format::kText, detail),
      page.string());
  if (const std::string next =
          report::next_command(answer, cluster::shell_word(folder.path().string()), arguments);
      !next.empty() && !only_values && !analysis::are_about_groups(folder.rows())) {
    // As this command was typed: that works from here.
    say(stream, "next        {} {}\n", cluster::shell_word(program_invocation_name), next);
  }
  return conclusion_of(answer.statements).status;
}

}  // namespace raftperf::cli
