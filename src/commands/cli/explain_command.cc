// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "base/files.h"
#include "base/json_text.h"
#include "base/prefixed.h"
#include "base/units.h"
#include "cli/console.h"
#include "cli/options.h"
#include "cli/report_page.h"
#include "experiment/explain/explain.h"
#include "host/shell_text.h"
#include "report/explanation.h"
#include "report/printed.h"

namespace raftperf::cli {
namespace {

/// The command chooses the delays and the loop itself, and starts its clusters here. `--rtt` and
/// `--sync-time` only ask for a prediction.
bool suits_explain(const OptionSpec& spec) {
  constexpr std::array<std::string_view, 18> kNames{
      "rate",         "reads",   "warmup",       "measure",      "keys",      "key-size",
      "value-size",   "profile", "max-inflight", "cluster-size", "port-base", "executable",
      "server-flags", "set",     "seed",         "out",          "rtt",       "sync-time"};
  return std::ranges::count(kNames, spec.name) > 0;
}

Result<std::optional<double>> delay_to_predict(const Options& options, const char* name) {
  if (!options.has_value(name)) {
    return std::optional<double>();
  }
  const auto time = parse_duration(options.text(name));
  if (!time || *time > std::chrono::milliseconds(400)) {
    return Error::invalid("--{} {}: expected one time from 0 to 400ms", name,
                          in_quotes(options.text(name)))
        .advise("example: 2ms");
  }
  return std::optional(std::chrono::duration<double, std::milli>(*time).count());
}

/// `raftperf explain SYSTEM...`: the round trips and syncs that an operation waits for.
class ExplainCommand final : public Command {
 public:
  explicit ExplainCommand(const Arguments& root)
      : Command(root, "explain", "Count the round trips and syncs that an operation waits for") {
    arguments().add_option("systems", systems_, "system names or description files").required();
    arguments().add_flag("--json", json_, "print JSON");
    arguments().add_flag("--markdown", markdown_, "print the result for a pull request");
    options_.replace("rate", "1000");
    options_.replace("warmup", "1s");
    options_.replace("measure", "1500ms");
    options_.add_to(arguments());
    arguments().set_main_options({"--rtt", "--sync-time", "--rate", "--reads", "--profile",
                                  "--value-size", "--cluster-size", "--executable", "--set",
                                  "--out", "--json", "--markdown"});
    arguments().add_examples(
        {"raftperf explain hashicorp-raft raft-rs   # why is one slower?",
         "raftperf explain etcd --reads 100%        # what does a read cost?",
         "raftperf explain etcd --rtt 2ms --sync-time 6ms   # p50 on my machines?"});
  }

  Result<int> execute(const Place& place) override {
    TRY(options_.resolve());
    TRY(prefixed("--rate ", check_one_load(*record::find_option("rate"), options_.text("rate"))));
    TRY_ASSIGN(const auto rtt_ms, delay_to_predict(options_, "rtt"));
    TRY_ASSIGN(const auto sync_ms, delay_to_predict(options_, "sync-time"));
    TRY_ASSIGN(const auto plan, experiment::plan_explain(systems_, options_, place));
    const Output output = output_of(json_, markdown_);
    Console console(place, output, Console::Shows::kProblems);
    TRY(console.set_up(options_));
    const std::filesystem::path out = out_of(options_, "explain");
    TRY(make_empty_directory(out));
    auto [systems, statements] =
        run_explain(plan, out, console.start(),
                    [&console](const std::string& text) { console.step("runs", text); });
    console.finish();
    const std::int64_t reads =
        options_.has_value("reads")
            ? number_of(ValueType::Kind::kPercent, options_.text("reads")).value()
            : 0;
    report::Explained explained{
        .systems = std::move(systems),
        .statements = std::move(statements),
        .operation = reads == 0     ? "write"
                     : reads == 100 ? "read"
                                    : "request",
        .rate_per_s = static_cast<double>(parse_rate(options_.text("rate")).value()) / 1e6,
        .why_no_network = plan.why_no_network,
        .rtt_ms = rtt_ms,
        .sync_ms = sync_ms};
    const auto stored = store(explained, out, place);
    if (!stored) {
      explained.statements.push_back(conclude::statement("not_written", stored.error()));
    }
    const report::Document document = explanation_document(explained);
    say(stdout, "{}",
        json_ ? json_text(explanation_json(explained)) + "\n"
              : printed(document, markdown_ ? report::Format::kMarkdown : report::Format::kText));
    if (stored && !explained.systems.empty()) {
      say(news_of(output), "\n{}",
          printed(report::field("report", {(out / "report.html").string()})));
    }
    return document.status;
  }

 private:
  [[nodiscard]] Result<void> store(const report::Explained& explained,
                                   const std::filesystem::path& out, const Place& place) const {
    TRY(write_file(out / "explain.json", json_text(explanation_json(explained)) + "\n"));
    report::Document document = explanation_document(explained);
    document.directory = out;
    std::vector<std::string> words{"raftperf", "explain"};
    words.insert(words.end(), systems_.begin(), systems_.end());
    document.command = cluster::command_line(words);
    TRY_ASSIGN(const auto page, report::html_page(document, page_folder(place)));
    return write_file(out / "report.html", page);
  }

  std::vector<std::string> systems_;
  Options options_{suits_explain};
  bool json_ = false;
  bool markdown_ = false;
};

}  // namespace

std::unique_ptr<Command> make_explain_command(const Arguments& root) {
  return std::make_unique<ExplainCommand>(root);
}

}  // namespace raftperf::cli
