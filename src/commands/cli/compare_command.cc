// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "analysis/comparison.h"
#include "base/escape.h"
#include "base/json_text.h"
#include "base/nearest.h"
#include "base/say.h"
#include "cli/command.h"
#include "cli/options.h"
#include "conclude/statements.h"
#include "report/answer.h"
#include "report/function_costs.h"
#include "report/printed.h"
#include "report/report.h"
#include "report/terminal.h"

namespace raftperf::cli {
namespace {

namespace fs = std::filesystem;

constexpr const char* kExample = "--between set=pipeline=1 set=pipeline=4";

struct StoredSide : analysis::Side {
  std::vector<report::RunInput> profiled;  ///< The chosen runs that have CPU profiles.
};

Result<StoredSide> read_side(const fs::path& path, const std::string& only) {
  TRY_ASSIGN(auto inputs, report::read_inputs({path}));
  if (inputs.rows.empty()) {
    return Error::invalid("{}: a search for bugs has no measurements to compare", path.string())
        .advise("open it with raftperf analyze");
  }
  for (const std::string& left_out : inputs.left_out) {
    say(stderr, "raftperf: left out: {}\n", left_out);
  }
  std::erase_if(inputs.runs, [&only](const report::RunInput& run) {
    return run.record.flamegraphs.empty() ||
           analysis::chosen_of({.rows = {run.row}, .only = only}).empty();
  });
  return StoredSide{{.rows = analysis::deciding_rows(inputs.rows), .only = only, .table = path},
                    std::move(inputs.runs)};
}

/// Refuses words that choose nothing, or not two values of one thing.
Result<void> check_between(const std::vector<std::string>& between, const analysis::Side& a,
                           const analysis::Side& b) {
  const auto key = [](const std::string& word) { return word.substr(0, word.find('=')); };
  if (key(between[0]) != key(between[1]) || between[0] == between[1] ||
      between[0].find('=') == std::string::npos) {
    return Error::invalid("--between {} {}: two values of one option", in_quotes(between[0]),
                          in_quotes(between[1]))
        .advise("example: {}", kExample);
  }
  for (const auto* side : {&a, &b}) {
    if (analysis::chosen_of(*side).empty()) {
      return Error::invalid("--between {}: no run has that value{}", in_quotes(side->only),
                            did_you_mean(side->only, analysis::choices_in(side->rows)));
    }
  }
  return {};
}

/// How much load each side carries, as systems named A and B. A side with several series has none
/// of its own answer.
analysis::Answer answer_of(const analysis::Side& a, const analysis::Side& b,
                           const analysis::Target& given) {
  std::vector<analysis::SweepRow> rows = analysis::chosen_of(a);
  std::ranges::move(analysis::chosen_of(b), std::back_inserter(rows));
  const analysis::Target target = target_for(given, rows);
  analysis::Answer both{.target = target};
  for (const auto& [name, side] : {std::pair{"A", &a}, std::pair{"B", &b}}) {
    analysis::Answer own = analysis::answer(analysis::chosen_of(*side), target);
    if (own.systems.size() != 1) {
      return {.target = target};
    }
    own.systems.front().label = name;
    both.systems.push_back(std::move(own.systems.front()));
  }
  return both;
}

/// `raftperf compare A B`: did the change from A to B help, and could one have seen it?
class CompareCommand final : public Command {
 public:
  explicit CompareCommand(const Arguments& root)
      : Command(root, "compare", "Did a change help? Compare the runs of A and B") {
    arguments()
        .add_option("paths", paths_, "A and B, each a CSV, or a directory of one or more runs")
        .type_name("PATH")
        .required();
    arguments()
        .add_option("--between", between_, "options that choose the runs of A and those of B")
        .type_name("KEY=VALUE")
        .expected(2);
    target_.add_to(arguments());
    arguments().add_flag("--json", json_, "print JSON");
    arguments().add_flag("--markdown", markdown_, "print the comparison for a pull request");
    arguments().add_examples(
        {"raftperf compare results/before results/after",
         "raftperf compare results/mine --between system=libraft system=etcd"});
  }

  Result<int> execute(const Place& /*place*/) override {
    if (paths_.size() > 2) {
      return Error::invalid("{}: too many paths", paths_[2].string()).advise("give two, A and B");
    }
    const bool choose = !between_.empty();
    TRY_ASSIGN(const auto a, read_side(paths_.front(), choose ? between_.front() : ""));
    if (paths_.size() == 1 && !choose) {
      const auto choices = analysis::choices_in(a.rows);
      return Error::invalid(
          "{}: {}", paths_.front().string(),
          choices.empty()
              ? "all its runs have the same options; give a second path to compare them with"
              : fmt::format("a single path needs --between, with two of: {}",
                            fmt::join(choices, " ")));
    }
    TRY_ASSIGN(const auto b, read_side(paths_.back(), choose ? between_.back() : ""));
    if (choose) {
      TRY(check_between(between_, a, b));
    }
    TRY_ASSIGN(const auto target, read_given_target(target_));
    std::vector<std::string> violations;
    const int status = print_leading(a, b, violations);
    const auto compared = analysis::compare(a, b);
    if (!compared && status != kDone) {
      return refused(compared.error(), status);
    }
    TRY(compared);
    const auto& comparison = *compared;
    const auto profiles = report::compare_profiles(comparison.points, a.profiled, b.profiled);
    if (json_) {
      record::Json json = analysis::to_json(comparison);
      json["cpu_profiles"] = report::profile_comparison_json(profiles);
      json["safety_violations"] = violations;
      say(stdout, "{}\n", json_text(json));
      return status;
    }
    const analysis::Answer answer = answer_of(a, b, target);
    std::string text =
        fmt::format("A         {}{}\nB         {}{}\n{}", paths_.front().string(),
                    choose ? " " + between_.front() : "", paths_.back().string(),
                    choose ? " " + between_.back() : "", report::comparison_text(comparison)) +
        report::profile_comparison_text(profiles);
    text.pop_back();
    if (markdown_ && !answer.systems.empty()) {
      say(stdout, "{}\n", report::answer_text(answer, report::Format::kMarkdown));
    }
    const bool has_sentence = !markdown_ && !answer.systems.empty();
    say(stdout, "{}",
        printed(
            report::concluding({.headline = has_sentence ? report::answer_sentence(answer) : ""},
                               {{.blocks = {{report::Excerpt{.lines = {text}}}}}}),
            format()));
    return status;
  }

 private:
  [[nodiscard]] report::Format format() const {
    return markdown_ ? report::Format::kMarkdown : report::Format::kText;
  }

  /// Prints what outranks the comparison, and returns its exit status.
  int print_leading(const analysis::Side& a, const analysis::Side& b,
                    std::vector<std::string>& violations) const {
    conclude::Statements all;
    for (const auto& [name, side] : {std::pair{"A", &a}, std::pair{"B", &b}}) {
      for (conclude::Statement& each : conclude::statements_of(analysis::chosen_of(*side))) {
        const std::string line = fmt::format("{} (side {})", each.text, name);
        if (each.effect == conclude::Effect::kViolation) {
          violations.push_back(line);
        }
        each.text = line;
        say(json_ ? stderr : stdout, "{}\n",
            printed(report::concluding(conclude::conclusion_of({each})), format()));
        all.push_back(std::move(each));
      }
    }
    return conclusion_of(all).status;
  }

  std::vector<fs::path> paths_;
  std::vector<std::string> between_;
  Options target_{is_target};
  bool json_ = false;
  bool markdown_ = false;
};

}  // namespace

std::unique_ptr<Command> make_compare_command(const Arguments& root) {
  return std::make_unique<CompareCommand>(root);
}

}  // namespace raftperf::cli
