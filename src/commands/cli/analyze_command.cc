// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "analysis/group_curves.h"
#include "analysis/scorecard.h"
#include "base/escape.h"
#include "base/json_text.h"
#include "base/say.h"
#include "cli/command.h"
#include "cli/options.h"
#include "conclude/statements.h"
#include "report/closed_loop.h"
#include "report/explanation.h"
#include "report/printed.h"
#include "report/report.h"
#include "report/run_conclusion.h"
#include "report/stored_search.h"
#include "report/terminal.h"
#include "report/value_text.h"

namespace raftperf::cli {
namespace {

namespace fs = std::filesystem;

record::Json analysis_json(const report::Subject& subject,
                           const report::ValueComparisons& comparisons,
                           const analysis::Scorecard& card) {
  record::Json json{{"answer", to_json(subject.answer)},
                    {"series", to_json(subject.findings)},
                    {"scorecard", analysis::to_json(card)},
                    {"safety_violations", conclude::violation_lines(subject.inputs.rows)},
                    {"run", nullptr},
                    {"random", record::Json::array()}};
  for (const report::StoredSearch& search : subject.inputs.searches) {
    json["random"].push_back(*search.json);
  }
  add_to_answer(comparisons, json["answer"]);
  add_to_answer(analysis::group_curves(subject.inputs.rows, subject.answer.target), json["answer"]);
  if (is_single_run(subject.inputs)) {
    report::add_conclusion(subject.inputs.runs.front().record, subject.answer.target, {},
                           json["run"]);
  }
  return json;
}

/// `raftperf analyze PATH...`: comfort zone, knee and cost of load, from records or a CSV.
class AnalyzeCommand final : public Command {
 public:
  explicit AnalyzeCommand(const Arguments& root)
      : Command(root, "analyze", "Find comfort zone and knee in a sweep's table or in records") {
    arguments()
        .add_option("paths", paths_, "a CSV, or a directory of one or more runs")
        .type_name("PATH")
        .required();
    add_bound(arguments(), p99_over_p50_max_);
    target_.add_to(arguments());
    arguments().add_flag("--json", json_, "print JSON");
    arguments().add_flag("--markdown", markdown_, "print the result for a pull request");
    arguments().add_flag("--verbose", verbose_, "with --markdown, also the details");
    arguments().add_examples(
        {"raftperf analyze results/mine            # print a stored result again",
         "raftperf analyze results/mine --p99 5ms  # against another target"});
  }

  Result<int> execute(const Place& /*place*/) override {
    TRY(check_bound(p99_over_p50_max_));
    TRY_ASSIGN(const auto given, read_given_target(target_));
    TRY_ASSIGN(const auto explained, report::stored_explanation(paths_));
    if (explained) {
      const report::Document document = explanation_document(*explained);
      say(stdout, "{}",
          json_ ? json_text(explanation_json(*explained)) + "\n"
                : printed(document, markdown_ ? report::Format::kMarkdown : report::Format::kText));
      return document.status;
    }
    return analyze_runs(given);
  }

 private:
  [[nodiscard]] Result<int> analyze_runs(const analysis::Target& given) const {
    TRY_ASSIGN(const auto inputs, report::read_inputs(paths_));
    const report::Subject subject(inputs, target_for(given, inputs.rows), p99_over_p50_max_);
    const analysis::Findings& findings = subject.findings;
    const analysis::Scorecard card = analysis::scorecard(inputs.rows);
    const auto comparisons = analysis::compare_values(inputs.rows);
    if (json_) {
      say(stdout, "{}\n", json_text(analysis_json(subject, comparisons, card)));
    } else if (markdown_) {
      constexpr auto kMarkdown = report::Format::kMarkdown;
      say(stdout, "{}",
          printed(with_searches(inputs, is_single_run(inputs)
                                            ? make_analysis(subject)
                                            : make_summary(inputs.rows, subject.answer, kMarkdown)),
                  kMarkdown, report::detail_of(verbose_)));
      for (const std::string& note : findings.notes) {
        if (!findings.series.empty() || comparisons.empty()) {  // Else no row was left out.
          say(stdout, "\n{}\n", markdown_text(note));
        }
      }
      for (const std::string& left_out : inputs.left_out) {
        say(stdout, "\nLeft out: {}\n", markdown_text(left_out));
      }
    } else {
      say(stdout, "{}",
          text_page(with_searches(inputs, make_analysis(subject)), report::Detail::kFull));
    }
    for (const std::string& left_out : inputs.left_out) {
      say(stderr, "raftperf: left out: {}\n", left_out);
    }
    // Otherwise they stand below the comfort zones.
    if (findings.series.empty() ? comparisons.empty() : json_) {
      for (const std::string& note : findings.notes) {
        say(stderr, "raftperf: {}\n", printable_text(note));
      }
    }
    const int status =
        status_with_searches(inputs, conclusion_of(subject.answer.statements).status);
    if (status != kDone || !inputs.searches.empty()) {
      return status;
    }
    if (findings.series.empty() && card.empty() && comparisons.empty() && !is_single_run(inputs) &&
        report::closed_table(inputs.rows).rows.empty()) {
      return Error::not_found("found no run to analyse")
          .advise("example: raftperf analyze sweep/published/sweep.csv");
    }
    return kDone;
  }

  std::vector<fs::path> paths_;
  Options target_{is_target};
  double p99_over_p50_max_ = analysis::kP99OverP50Max;
  bool json_ = false;
  bool markdown_ = false;
  bool verbose_ = false;
};

}  // namespace

std::unique_ptr<Command> make_analyze_command(const Arguments& root) {
  return std::make_unique<AnalyzeCommand>(root);
}

}  // namespace raftperf::cli
