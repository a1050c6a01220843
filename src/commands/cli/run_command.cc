// SPDX-License-Identifier: Apache-2.0
#include "cli/run_command.h"

#include <fmt/format.h>

#include <cerrno>
#include <cstring>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "base/json_text.h"
#include "base/numbers.h"
#include "cli/progress_line.h"
#include "cli/report_page.h"
#include "config/toml_reader.h"
#include "experiment/random/server_copy.h"
#include "kubernetes/plan/plan_model.h"
#include "measure/measurer.h"
#include "plan/make_plan.h"
#include "plan/plan_load.h"
#include "report/client_line.h"
#include "report/run_conclusion.h"

namespace raftperf::cli {
namespace {

conclude::Statements statements_of(const run::SessionResult& result) {
  conclude::Statements statements;
  if (result.record.window.interrupted) {
    statements.push_back(conclude::statement("command_interrupted"));
  }
  if (!result.trouble.empty()) {
    statements.push_back(
        conclude::statement("not_written", "The results could not all be written"));
  }
  return statements;
}

/// Prints; a full output must not pass for success.
/// After `--progress json` nothing but JSON stands on standard output, an object a line.
bool print_result(const run::SessionResult& result, const Options& options,
                  const analysis::Target& target, Output output, report::Detail detail,
                  bool with_client_line) {
  const bool after_lines = options.text("progress") == "json";
  if (output == Output::kJson) {
    record::Json json = record::to_json(result.record);
    json["folder"] = result.folder.string();
    report::add_conclusion(result.record, target, statements_of(result), json);
    say(stdout, "{}\n", json_text(json, after_lines ? -1 : 2));
  } else {
    say(after_lines ? stderr : stdout, "\n{}{}{:<12}{}{}\n",
        report::run_summary(result.record, target, detail, statements_of(result)),
        with_client_line ? report::client_line(result.record) : "", "record",
        result.folder.string(), result.trouble.empty() ? "" : ": " + result.trouble);
  }
  if (is_output_lost()) {
    say(stderr, "raftperf: standard output: {}; the record is in {}\n", std::strerror(errno),
        result.folder.string());
    return false;
  }
  return true;
}

void write_failure_page(const Place& place, const std::filesystem::path& folder,
                        const analysis::Target& target, std::FILE* news) {
  const std::filesystem::path page = folder / "report.html";
  const auto written =
      write_report(place, {folder}, page, [&target](auto /*rows*/) { return target; });
  say(news, "{:<12}{}\n", "page", written ? page.string() : "not written: " + written.error());
}

/// `raftperf run SYSTEM`: one run, from options to verdict.
class RunCommand final : public Command {
 public:
  explicit RunCommand(const Arguments& root)
      : Command(root, "run", "Measure one system once, and validate the measurement") {
    arguments().add_option("system", system_, "system name, description file, or sim (simulated)");
    arguments()
        .add_option("--config", config_file_, "TOML file with the system and options as keys")
        .type_name("FILE");
    arguments().add_flag("--json", json_, "print the record as JSON");
    arguments().add_flag("--verbose", verbose_, "also print cost, set-up and all diagnostics");
    options_.add_to(arguments());
    arguments().set_main_options({"--rate", "--threads", "--reads", "--measure", "--workload",
                                  "--p99", "--durability", "--deployment", "--fault", "--nodes",
                                  "--executable", "--set", "--out", "--json", "--verbose"});
    arguments().add_examples(
        {"raftperf run libraft --rate 5000             # 5,000 operations a second",
         "raftperf run libraft --threads 100           # as fast as 100 clients can",
         "raftperf run libraft --rate 1k,5k,20k        # in steps; which fails first?",
         "raftperf run libraft --rate 20k --p99 5ms    # status 5 if p99 is higher",
         "raftperf run libraft --progress json | jq    # a line of JSON each second"});
  }

  Result<int> execute(const Place& place) override {
    TRY(options_.resolve(config_file_));
    if (system_.empty() && !config_file_.empty()) {
      TRY_ASSIGN(const toml::table table, read_toml(config_file_, "--config " + config_file_));
      system_ = experiment::original_or_copy(table["system"].value_or(""), config_file_);
    }
    if (!config_file_.empty() && options_.has_value("executable")) {
      const std::string executable = options_.text("executable");
      const std::string found = experiment::original_or_copy(executable, config_file_);
      TRY(found == executable ? Result<void>() : options_.give("executable", found));
    }
    if (system_.empty()) {
      return Error::invalid("system is required (see: raftperf run --help)");
    }
    run::warm_up_a_jvm(options_, system_, place);
    return run_once(options_, system_, place, json_ ? Output::kJson : Output::kText,
                    report::detail_of(verbose_));
  }

 private:
  Options options_;
  std::string system_;
  std::string config_file_;
  bool json_ = false;
  bool verbose_ = false;
};

}  // namespace

Result<int> run_once(Options& options, const std::string& system, const Place& place, Output output,
                     report::Detail detail, AsClient client) {
  TRY_ASSIGN(const auto session, make_plan(options, system, place));
  ProgressLine progress(output);
  TRY(progress.set_up(options));
  run::Signals signals;
  const Interrupts interrupts(signals);
  const run::SessionResult result =
      run::make_measurer(place, signals)->measure(session, progress.callbacks(session));
  progress.close();
  if (result.error) {
    say(stderr, "raftperf: {}\n", result.error->message);
    const run::RunOutcome outcome = outcome_of(result, signals.stopping());
    const char* code = outcome == run::RunOutcome::kInterrupted  ? "command_interrupted"
                       : outcome == run::RunOutcome::kWrongUsage ? "bad_options"
                                                                 : "no_cluster";
    return conclude::conclusion_of({conclude::statement(code)}).status;
  }
  conclude::Statements statements = statements_of(result);
  if (!print_result(result, options, session.target, output, detail, client.with_line)) {
    statements.push_back(conclude::statement("not_written"));
  }
  if (analysis::sweep_row(result.record).is_alarming() && result.trouble.empty()) {
    write_failure_page(
        place, result.folder, session.target,
        output == Output::kJson || options.text("progress") == "json" ? stderr : stdout);
  }
  const conclude::Conclusion conclusion =
      report::run_conclusion(result.record, session.target, statements);
  return client.accepts_doubtful && conclusion.has_only_caveats ? kDone : conclusion.status;
}

std::unique_ptr<Command> make_run_command(const Arguments& root) {
  return std::make_unique<RunCommand>(root);
}

}  // namespace raftperf::cli
