// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>

#include "base/enum_name.h"
#include "base/json_text.h"
#include "base/table.h"
#include "cli/live_numbers.h"
#include "cli/measure.h"
#include "experiment/verify/checks.h"

namespace raftperf::cli {
namespace {

using verify::Check;
using verify::Measured;
using verify::Step;

std::string_view word(Check::Outcome outcome) {
  return enum_name(outcome, {"pass", "FAIL", "undecided"});
}

std::size_t count(const std::vector<Check>& checks, Check::Outcome outcome) {
  return static_cast<std::size_t>(std::count_if(
      checks.begin(), checks.end(), [=](const Check& check) { return check.outcome == outcome; }));
}

/// Does the runs of one verification.
class Runs {
 public:
  Runs(std::string system, std::vector<std::string> common, std::filesystem::path out,
       const Place& place, Output output)
      : system_(std::move(system)),
        common_(std::move(common)),
        out_(std::move(out)),
        place_(place),
        interrupts_(signals_),
        progress_(output),
        measurer_(place, signals_) {}

  ProgressLine& progress() noexcept { return progress_; }

  /// What `raftperf run` would do with the common options and these.
  [[nodiscard]] Result<Plan> plan(std::vector<std::string> words) const {
    words.insert(words.end(), common_.begin(), common_.end());
    return plan_words(system_, words, place_);
  }

  Result<Measured> run(const Step& step) {
    auto plan = this->plan(step.words);
    if (!plan) {
      status_ = kUsage;
      return Error{plan.error()};
    }
    plan->out = out_ / step.name;
    plan->idle_p50 = idle_p50_;
    progress_.notice(fmt::format("{}: {}", step.name, fmt::join(step.words, " ")));
    run::SessionCallbacks callbacks = progress_.callbacks(*plan);
    callbacks.notice = cluster::kNobody;  // a cluster's start and end is no news the tenth time
    run::SessionResult result = measurer_.measure(*plan, callbacks);
    progress_.close();
    if (result.record.safety.status == SafetyStatus::kViolated) {
      violations_.push_back({.name = "safety",
                             .expected = "ok",
                             .measured = "violated",
                             .published = "",
                             .outcome = Check::Outcome::kFailed,
                             .remark = fmt::format("{}; see {}", result.record.safety.detail,
                                                   result.folder.string())});
    }
    if (signals_.stopping()) {
      status_ = kInterrupted;
      return Error{"interrupted"};
    }
    if (result.error) {
      status_ = result.error->kind == run::SessionFailure::kUsage ? kUsage : kNoCluster;
      return Error{result.error->message};
    }
    auto seconds = verify::read_seconds(result.folder);
    if (!result.trouble.empty() || !seconds) {
      status_ = kInvalid;
      return Error{result.trouble.empty() ? seconds.error() : result.trouble};
    }
    if (idle_p50_.count() == 0) {
      idle_p50_ = load::Duration{result.record.cluster.idle_p50_ns.value_or(0)};
    }
    return Measured{.record = std::move(result.record),
                    .folder = std::move(result.folder),
                    .seconds = *std::move(seconds),
                    .core_of_its_own = plan->plan.core_of_its_own};
  }

  /// A failed check for each run that violated safety.
  [[nodiscard]] const std::vector<Check>& violations() const noexcept { return violations_; }

  /// Why a run could not be done.
  [[nodiscard]] int status() const noexcept { return status_; }

 private:
  std::string system_;
  std::vector<std::string> common_;
  std::filesystem::path out_;
  const Place& place_;
  run::Signals signals_;
  Interrupts interrupts_;
  ProgressLine progress_;
  Measurer measurer_;
  load::Duration idle_p50_{0};  ///< Of a cluster that runs already, before the first run.
  int status_ = kDone;
  std::vector<Check> violations_;
};

/// The stopped leader; undecided where nobody can stop it.
Result<std::vector<Check>> check_stall(const std::string& system,
                                       const verify::Published& published, const Runs& runs,
                                       const verify::Runner& runner) {
  const auto plan = runs.plan({"--fault", "stop-leader@1s+1s"});
  return plan || !runs.plan({})
             ? verify::check_stall(system, published, runner)
             : std::vector{verify::decided(
                   {.name = "stall", .expected = "a stopped leader", .measured = "-"}, false,
                   "no leader could be stopped: " + plan.error())};
}

/// The checks of one group, or of both if `only` is empty.
Result<std::vector<Check>> check(const std::string& system, const std::string& only,
                                 const Place& place, Runs& runs) {
  const verify::Published published(place.root / "sweep" / "published");
  const verify::Runner runner = [&runs](const Step& step) { return runs.run(step); };
  std::vector<Check> checks;
  if (only != "modes") {
    TRY_ASSIGN(checks, check_stall(system, published, runs, runner));
  }
  if (only != "stall") {
    const auto modes = verify::check_modes(system, published, runner);
    if (!modes && (checks.empty() || runs.status() == kInterrupted)) {
      return Error{modes.error()};
    }
    if (!modes) {  // what the other group has found stands
      checks.push_back(
          verify::decided({.name = "all the other checks", .expected = "runs", .measured = "-"},
                          false, modes.error()));
      return checks;
    }
    checks.insert(checks.end(), modes->checks.begin(), modes->checks.end());
    checks.push_back(verify::check_percentiles(modes->open, place.build / "java"));
  }
  return checks;
}

void print(const std::vector<Check>& checks) {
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
  say(stdout, "{}", to_text(table));
  for (const Check& check : checks) {
    if (!check.remark.empty()) {
      const std::string line =
          fmt::format("{}: {}: {}", word(check.outcome), check.name, check.remark);
      say(stdout, "{}\n", report::wrapped(line, 2));
    }
  }
  say(stdout, "{} passed, {} failed, {} undecided\n", count(checks, Check::Outcome::kPassed),
      count(checks, Check::Outcome::kFailed), count(checks, Check::Outcome::kUndecided));
}

void print_json(const std::string& system, const std::vector<Check>& checks,
                const std::string& folder) {
  record::Json list = record::Json::array();
  for (const Check& check : checks) {
    list.push_back({{"name", check.name},
                    {"expected", check.expected},
                    {"measured", check.measured},
                    {"published", check.published},
                    {"outcome", word(check.outcome)},
                    {"remark", check.remark}});
  }
  const record::Json json = {{"system", system}, {"checks", list}, {"folder", folder}};
  say(stdout, "{}\n", json_text(json));
}

/// `raftperf verify SYSTEM`: does the load generator measure this system, through this driver, as
/// it claims to? The original's checks, with what they gave there.
class VerifyCommand final : public Command {
 public:
  explicit VerifyCommand(const Arguments& root)
      : Command(root, "verify", "Check that a system is measured as claimed; takes minutes"),
        options_([](const OptionSpec& spec) {
          return spec.suits_many_loads() && spec.scope != OptionSpec::Scope::kLoad &&
                 !is_target(spec);
        }) {
    arguments().add_option("system", system_, "a folder of systems/").required();
    arguments()
        .add_option("--only", only_, "checks: stall (a stopped leader) or modes (all others)")
        .one_of({"stall", "modes"});
    arguments().add_flag("--json", json_, "print JSON");
    options_.add_to(arguments());
  }

  Result<int> execute(const Place& place) override {
    TRY(options_.resolve());
    const std::string out = out_of(options_, system_ + "-verify");
    const auto common = options_.words([](const OptionSpec& spec) { return spec.concerns_run(); });
    Runs runs(system_, common, out, place, json_ ? Output::kJson : Output::kText);
    TRY(runs.progress().set_up(options_));
    const auto checked = check(system_, only_, place, runs);
    std::vector<Check> checks = runs.violations();
    if (checked) {
      checks.insert(checks.end(), checked->begin(), checked->end());
    } else if (const int status = refused(checked.error(), runs.status()); checks.empty()) {
      return status;
    }
    if (json_) {
      print_json(system_, checks, out);
    } else {
      print(checks);
      say(stdout, "{}\n", out);
    }
    return count(checks, Check::Outcome::kPassed) == checks.size() ? kDone : kInvalid;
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
