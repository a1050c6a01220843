// SPDX-License-Identifier: Apache-2.0
//
// The commands that measure nothing and read what was measured: report, analyze and compare.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "base/escape.h"
#include "base/files.h"
#include "base/fork.h"
#include "base/json_text.h"
#include "base/nearest.h"
#include "base/superseded.h"
#include "base/text_input.h"
#include "base/units.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cli/violations.h"
#include "host/texts.h"
#include "report/report.h"

namespace raftperf::cli {
namespace {

namespace fs = std::filesystem;

fs::path page_folder(const Place& place) { return place.build / "report-page"; }

/// Lets node draw the charts of a written page into files; it says itself what it wrote.
int write_charts(const Place& place, const std::string& page, const std::string& folder) {
  std::fflush(stdout);
  const std::vector<std::string> words{"node", page_folder(place) / "write_charts.mjs", page,
                                       folder};
  const std::vector<char*> arguments = exec_vector(words);
  pid_t pid = 0;
  if (const int failed = ::posix_spawnp(&pid, "node", nullptr, nullptr, arguments.data(), environ);
      failed != 0) {
    say(stderr, "raftperf: --charts needs node ({}): apt-get install nodejs\n",
        std::strerror(failed));
    return kInvalid;
  }
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFEXITED(status) && WEXITSTATUS(status) == 0 ? kDone : kInvalid;
}

/// The command line that makes the same page.
std::string command_of(const std::vector<fs::path>& paths, const fs::path& output,
                       const analysis::Target& target) {
  std::vector<std::string> words{"raftperf", "report"};
  for (const fs::path& path : paths) {
    words.push_back(path.string());
  }
  for (const auto& [name, limit] : analysis::kTargetPercentiles) {
    if (target.*limit) {
      words.insert(words.end(), {fmt::format("--{}", name),
                                 format_duration(std::chrono::nanoseconds{*(target.*limit)})});
    }
  }
  words.insert(words.end(), {"-o", output.string()});
  return cluster::command_line(words);
}

/// Whether writing a page there would destroy anything but an earlier report.
bool holds_other_file(const fs::path& path) {
  std::error_code ignored;
  const bool is_descriptor =
      path.parent_path() == "/dev" || fs::equivalent(path.parent_path(), "/dev/fd", ignored);
  if (is_descriptor || !fs::is_regular_file(path, ignored) || fs::is_empty(path, ignored)) {
    return false;
  }
  std::string head(kMebibyte, '\0');
  std::ifstream(path, std::ios::binary).read(head.data(), std::ssize(head));
  // Every release starts its page with this embedded font.
  return !head.starts_with("<!doctype html>") ||
         head.find("<style>\n@font-face{font-family:\"Source Sans 3\"") == std::string::npos;
}

int status_of(const std::vector<analysis::SweepRow>& rows) {
  return count_violations(rows) > 0 ? kInvalid : kDone;
}

struct WrittenReport {
  std::string text;
  int status = kDone;
};

/// Writes the page on everything under `paths` and returns what the terminal shows of it.
Result<WrittenReport> write_report(const Place& place, const std::vector<fs::path>& paths,
                                   const fs::path& output, const analysis::Target& target) {
  TRY_ASSIGN(const auto inputs, report::read_inputs(paths));
  report::Document document = report::make_report(inputs, target);
  document.command = command_of(paths, output, target);
  TRY_ASSIGN(const auto page, report::html_page(document, page_folder(place)));
  TRY(write_file(output, page));
  return WrittenReport{.text = report::text_page(document), .status = status_of(inputs.rows)};
}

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

/// `raftperf report PATH... -o report.html`: one page on runs and sweeps, and its tables here.
class ReportCommand final : public Command {
 public:
  explicit ReportCommand(const Arguments& root)
      : Command(root, "report", "One page on runs and sweeps, with charts") {
    arguments()
        .add_option("paths", paths_, "results folders, records, sweep tables (*.csv)")
        .required()
        .type_name("PATH");
    arguments()
        .add_option("-o,--out,--output", output_, "file for the page [report.html]")
        .type_name("FILE");
    arguments()
        .add_option("--charts", charts_, "folder for each chart as SVG and PNG (needs node)")
        .type_name("DIR");
    target_.add_to(arguments());
  }

  Result<int> execute(const Place& place) override {
    TRY_ASSIGN(const auto target, read_target(target_));
    if (holds_other_file(output_)) {
      return Error{fmt::format(
          "-o {}: exists and is not a raftperf report; remove it or name another file", output_)};
    }
    TRY_ASSIGN(const auto written,
               write_report(place, {paths_.begin(), paths_.end()}, output_, target));
    // Where the page itself goes to standard output nothing else may stand in it.
    std::error_code ignored;
    say(fs::equivalent(output_, "/dev/stdout", ignored) ? stderr : stdout, "{}{}\n", written.text,
        output_);
    const int charts = charts_.empty() ? kDone : write_charts(place, output_, charts_);
    return charts == kDone ? written.status : charts;
  }

 private:
  std::vector<std::string> paths_;
  std::string output_ = "report.html";
  std::string charts_;
  Options target_{is_target};
};

/// `raftperf analyze PATH...`: comfort zone, knee and cost of load, from records or a CSV.
class AnalyzeCommand final : public Command {
 public:
  explicit AnalyzeCommand(const Arguments& root)
      : Command(root, "analyze", "Find comfort zone and knee in a sweep's table or in records") {
    arguments()
        .add_option("paths", paths_, "a CSV, a run's folder, or a folder of runs")
        .type_name("PATH")
        .required();
    arguments()
        .add_option("--bound", p99_over_p50_max_, "highest allowed ratio p99 / p50")
        .type_name("RATIO")
        .capture_default_str();
    target_.add_to(arguments());
    arguments().add_flag("--json", json_, "print JSON");
    arguments().add_flag("--markdown", markdown_, "print the answer for a pull request");
  }

  Result<int> execute(const Place& /*place*/) override {
    // Written so that a NaN is refused.
    if (!(p99_over_p50_max_ >= 1 && p99_over_p50_max_ <= 1000)) {
      return Error{fmt::format("--bound {}: from 1 to 1000; example: 3", p99_over_p50_max_)};
    }
    TRY_ASSIGN(const auto target, read_target(target_));
    TRY_ASSIGN(const auto inputs, report::read_inputs(paths_));
    const report::Subject subject(inputs, target, p99_over_p50_max_);
    const analysis::Findings& findings = subject.findings;
    if (json_) {
      say(stdout, "{}\n",
          json_text(record::Json{{"answer", to_json(subject.answer)},
                                 {"series", to_json(findings)},
                                 {"safety_violations", violation_lines(inputs.rows)}}));
    } else if (markdown_) {
      say(stdout, "{}", report::answer_markdown(subject.answer));
      for (const std::string& note : findings.notes) {
        say(stdout, "\n{}\n", markdown_text(note));
      }
      for (const std::string& left_out : inputs.left_out) {
        say(stdout, "\nLeft out: {}\n", markdown_text(left_out));
      }
    } else {
      say(stdout, "{}", text_page(make_analysis(subject), report::Detail::kFull));
    }
    for (const std::string& left_out : inputs.left_out) {
      say(stderr, "raftperf: left out: {}\n", left_out);
    }
    // Otherwise they stand below the comfort zones.
    if (json_ || findings.series.empty()) {
      for (const std::string& note : findings.notes) {
        say(stderr, "raftperf: {}\n", printable_text(note));
      }
    }
    if (count_violations(inputs.rows) > 0) {
      return kInvalid;
    }
    if (findings.series.empty()) {
      return Error{
          "no open-loop run in it that can be analysed; example: raftperf analyze "
          "sweep/published/sweep.csv"};
    }
    return kDone;
  }

 private:
  std::vector<fs::path> paths_;
  Options target_{is_target};
  double p99_over_p50_max_ = analysis::kP99OverP50Max;
  bool json_ = false;
  bool markdown_ = false;
};

constexpr const char* kExample = "--between set=pipeline=1 set=pipeline=4";

Result<analysis::Side> read_side(const fs::path& path, const std::string& only) {
  TRY_ASSIGN(auto inputs, report::read_inputs({path}));
  for (const std::string& left_out : inputs.left_out) {
    say(stderr, "raftperf: left out: {}\n", left_out);
  }
  return analysis::Side{.rows = std::move(inputs.rows), .only = only};
}

/// Refuses words that choose nothing, or not two values of one thing.
Result<void> check_between(const std::vector<std::string>& between, const analysis::Side& a,
                           const analysis::Side& b) {
  const auto key = [](const std::string& word) { return word.substr(0, word.find('=')); };
  if (key(between[0]) != key(between[1]) || between[0] == between[1] ||
      between[0].find('=') == std::string::npos) {
    return Error{fmt::format("--between {} {}: two values of one option; example: {}",
                             in_quotes(between[0]), in_quotes(between[1]), kExample)};
  }
  for (const auto* side : {&a, &b}) {
    if (analysis::chosen_of(*side).empty()) {
      return Error{fmt::format("--between {}: no run was asked for that{}", in_quotes(side->only),
                               did_you_mean(side->only, analysis::choices_in(side->rows)))};
    }
  }
  return {};
}

/// How much load each side carries, as systems named A and B. A side with several series has none
/// of its own answer.
analysis::Answer answer_of(const analysis::Side& a, const analysis::Side& b,
                           const analysis::Target& target) {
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
      : Command(root, "compare", "Did a change help? Runs under A against runs under B") {
    arguments()
        .add_option("paths", paths_, "A and B, each a CSV, a run's folder, or a folder of runs")
        .type_name("PATH")
        .required();
    arguments()
        .add_option("--between", between_, "options that choose the runs of A and those of B")
        .type_name("KEY=VALUE")
        .expected(2);
    target_.add_to(arguments());
    arguments().add_flag("--json", json_, "print JSON");
    arguments().add_flag("--markdown", markdown_, "print the comparison for a pull request");
  }

  Result<int> execute(const Place& /*place*/) override {
    if (paths_.size() > 2) {
      return Error{fmt::format("{}: two places are compared, A and B, and this is a third",
                               paths_[2].string())};
    }
    const bool choose = !between_.empty();
    TRY_ASSIGN(const auto a, read_side(paths_.front(), choose ? between_.front() : ""));
    if (paths_.size() == 1 && !choose) {
      const auto choices = analysis::choices_in(a.rows);
      return Error{fmt::format(
          "{}: {}", paths_.front().string(),
          choices.empty()
              ? "all its runs were asked for the same; name a second place to compare them with"
              : fmt::format("one place needs --between, with two of: {}",
                            fmt::join(choices, " ")))};
    }
    TRY_ASSIGN(const auto b, read_side(paths_.back(), choose ? between_.back() : ""));
    if (choose) {
      TRY(check_between(between_, a, b));
    }
    TRY_ASSIGN(const auto target, read_target(target_));
    std::vector<std::string> violations;
    for (const auto& [name, side] : {std::pair{"A", &a}, std::pair{"B", &b}}) {
      for (const std::string& line : violation_lines(analysis::chosen_of(*side))) {
        violations.push_back(fmt::format("{} (side {})", line, name));
        say(json_ ? stderr : stdout, "{}\n\n",
            markdown_ ? markdown_text(violations.back()) : violations.back());
      }
    }
    const int status = violations.empty() ? kDone : kInvalid;
    const auto compared = analysis::compare(a, b);
    if (!compared && !violations.empty()) {
      return refused(compared.error(), kInvalid);
    }
    TRY(compared);
    const auto& comparison = *compared;
    if (json_) {
      record::Json json = analysis::to_json(comparison);
      json["safety_violations"] = violations;
      say(stdout, "{}\n", json_text(json));
      return status;
    }
    const analysis::Answer answer = answer_of(a, b, target);
    const std::string text =
        fmt::format("A         {}{}\nB         {}{}\n{}", paths_.front().string(),
                    choose ? " " + between_.front() : "", paths_.back().string(),
                    choose ? " " + between_.back() : "", report::comparison_text(comparison));
    if (markdown_) {
      say(stdout, "{}\n{}", answer.systems.empty() ? "" : report::answer_markdown(answer),
          markdown_code_block(text));
    } else {
      say(stdout, "{}{}", answer.systems.empty() ? "" : report::answer_sentence(answer) + "\n\n",
          text);
    }
    return status;
  }

 private:
  std::vector<fs::path> paths_;
  std::vector<std::string> between_;
  Options target_{is_target};
  bool json_ = false;
  bool markdown_ = false;
};

}  // namespace

int print_answer(const Place& place, const sweep::SweepFolder& folder,
                 const analysis::Target& target, Output output,
                 const std::map<std::string, std::string>& problems) {
  analysis::Answer answer = analysis::answer(folder.rows(), target);
  for (const auto& [system, why] : problems) {
    answer.add_unmeasured(system, why);
  }
  if (!answer.systems.empty()) {
    say(stdout, "\n{}",
        output == Output::kText ? report::answer_text(answer) : report::answer_markdown(answer));
  } else if (output == Output::kMarkdown) {
    for (const std::string& line : violation_lines(folder.rows())) {
      say(stdout, "{}\n\n", markdown_text(line));
    }
  }
  const fs::path page = folder.path() / "report.html";
  if (const auto noted = note_unmeasured(folder.path(), problems); !noted) {
    return refused(noted.error(), kInvalid);
  }
  if (const auto kept = holds_other_file(page) ? supersede(page) : Result<void>(); !kept) {
    return refused(kept.error(), kInvalid);
  }
  if (const auto written = write_report(place, {folder.path()}, page, target); !written) {
    return refused(written.error(), kInvalid);
  }
  std::FILE* stream = news_of(output);
  say(stream, "\ncharts      {}\n", page.string());
  if (const std::string next =
          report::next_command(answer, cluster::shell_word(folder.path().string()));
      !next.empty()) {
    // As this command was typed: that works from here.
    say(stream, "next        {} {}\n", cluster::shell_word(program_invocation_name), next);
  }
  return status_of(folder.rows());
}

std::unique_ptr<Command> make_report_command(const Arguments& root) {
  return std::make_unique<ReportCommand>(root);
}

std::unique_ptr<Command> make_analyze_command(const Arguments& root) {
  return std::make_unique<AnalyzeCommand>(root);
}

std::unique_ptr<Command> make_compare_command(const Arguments& root) {
  return std::make_unique<CompareCommand>(root);
}

}  // namespace raftperf::cli
