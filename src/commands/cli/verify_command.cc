// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/enum_name.h"
#include "base/json_text.h"
#include "base/say.h"
#include "base/table.h"
#include "cli/console.h"
#include "experiment/verify/verify.h"
#include "plan/plan_faults.h"
#include "report/closed_loop.h"
#include "report/inputs.h"
#include "report/printed.h"
#include "report/terminal.h"

namespace raftperf::cli {
namespace {

using verify::Check;

std::string_view word(Check::Outcome outcome) {
  return enum_name(outcome, {"pass", "FAIL", "undecided"});
}

std::size_t count(const std::vector<Check>& checks, Check::Outcome outcome) {
  return static_cast<std::size_t>(std::count_if(
      checks.begin(), checks.end(), [=](const Check& check) { return check.outcome == outcome; }));
}

report::Section checks_section(const std::vector<Check>& checks) {
  Table table{.columns = {{"check", Align::kText},
                          {"expected", Align::kText},
                          {"measured", Align::kText},
                          {"published", Align::kText},
                          {"", Align::kText}},
              .rows = {}};
  for (const Check& check : checks) {
    table.rows.push_back({check.name, check.expected, check.measured,
                          check.published.empty() ? "-" : check.published,
                          std::string(word(check.outcome))});
  }
  if (std::ranges::all_of(checks, [](const Check& check) { return check.published.empty(); })) {
    constexpr std::ptrdiff_t kPublished = 3;
    table.columns.erase(table.columns.begin() + kPublished);
    for (auto& row : table.rows) {
      row.erase(row.begin() + kPublished);
    }
  }
  report::Notes remarks;
  for (const Check& check : checks) {
    if (!check.remark.empty()) {
      remarks.lines.push_back(
          fmt::format("{}: {}: {}", word(check.outcome), check.name, check.remark));
    }
  }
  const std::string totals = fmt::format(
      "{} passed, {} failed, {} undecided", count(checks, Check::Outcome::kPassed),
      count(checks, Check::Outcome::kFailed), count(checks, Check::Outcome::kUndecided));
  return {.blocks = {{std::move(table)}, {std::move(remarks)}, {totals}}};
}

report::Section modes_section(const std::string& folder) {
  const auto inputs = report::read_inputs({folder});
  return {.blocks = report::table_block(inputs ? report::modes_table(inputs->rows) : Table())};
}

void print_json(const std::string& system, const std::string& headline,
                const std::vector<Check>& checks, const std::string& folder) {
  record::Json list = record::Json::array();
  for (const Check& check : checks) {
    list.push_back({{"name", check.name},
                    {"expected", check.expected},
                    {"measured", check.measured},
                    {"published", check.published},
                    {"outcome", word(check.outcome)},
                    {"remark", check.remark}});
  }
  const record::Json json = {
      {"system", system}, {"checks", list}, {"folder", folder}, {"headline", headline}};
  say(stdout, "{}\n", json_text(json));
}

/// `raftperf verify SYSTEM`: does the load generator measure this system, through this driver, as
/// it claims to? The original's checks, with what they gave there, and the admission checks.
class VerifyCommand final : public Command {
 public:
  explicit VerifyCommand(const Arguments& root)
      : Command(root, "verify", "Check that a system is safe and measured fairly; takes minutes"),
        options_([](const OptionSpec& spec) {
          return spec.name == "threads" || spec.name == "warmup" ||
                 (spec.suits_many_loads() && spec.scope != OptionSpec::Scope::kLoad &&
                  !is_target(spec));
        }) {
    arguments().add_option("system", system_, "system name or description file").required();
    arguments()
        .add_option("--only", only_, "stall, modes, admission, or single admission checks")
        .type_name("CHECKS");
    arguments().add_flag("--json", json_, "print JSON");
    options_.add_to(arguments());
    arguments().set_main_options({"--only", "--profile", "--durability", "--nodes", "--on",
                                  "--executable", "--set", "--out", "--json"});
    arguments().add_examples(
        {"raftperf verify etcd-raft                # every check",
         "raftperf verify etcd-raft --only stall   # does a stall show in the latencies?"});
  }

  Result<int> execute(const Place& place) override {
    TRY(options_.resolve());
    const std::string name = experiment::name_of(system_, place);
    const std::string out = out_of(options_, name + "-verify");
    TRY_ASSIGN(const auto only, experiment::parse_verify_checks(only_));
    run::reserve_namespaces(options_);
    if (only.empty() || only.contains("round-trip")) {
      verify::reserve_conformance_namespaces(options_);
    }
    Console console(place, json_ ? Output::kJson : Output::kText, Console::Shows::kEverySecond);
    TRY(console.set_up(options_));
    const auto [checks, problem, status, headline] = experiment::run_verify(
        {.system = system_, .options = options_, .only = only, .out = out}, console.start());
    if (!problem.empty()) {
      console.notice(problem);
    }
    if (checks.empty()) {
      return status;
    }
    if (json_) {
      print_json(name, headline, checks, out);
    } else {
      say(stdout, "{}{}\n",
          printed(report::concluding({.headline = headline},
                                     {modes_section(out), checks_section(checks)})),
          out);
    }
    return status;
  }

 private:
  std::string system_;
  std::string only_;
  bool json_ = false;
  Options options_;  ///< Of all runs; the checks choose the load.
};

}  // namespace

std::unique_ptr<Command> make_verify_command(const Arguments& root) {
  return std::make_unique<VerifyCommand>(root);
}

}  // namespace raftperf::cli
