// SPDX-License-Identifier: Apache-2.0
#include "cli/selftest_command.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/enum_name.h"
#include "base/json_text.h"
#include "base/say.h"
#include "conclude/conclusion.h"
#include "experiment/selftest/selftest.h"

namespace raftperf::cli {
namespace {

using run::Check;

std::string_view word(Check::Outcome outcome) {
  return enum_name(outcome, {"ok", "FAILED", "noted"});
}

std::string_view attempt_word(const Check::Attempt& attempt) {
  return enum_name(attempt.outcome, {"ok", "FAILED", "inconclusive"});
}

bool was_repeated(const Check& check) { return check.attempts.size() > 1; }

void print(const std::vector<Check>& checks, std::FILE* stream = stdout) {
  for (const Check& check : checks) {
    say(stream, "{:<7}{}\n", word(check.outcome), check.name);
    say(stream, "{:<7}  {}; expected {}\n", "", check.measured, check.expected);
    for (std::size_t i = 0; was_repeated(check) && i < check.attempts.size(); ++i) {
      say(stream, "{:<7}  {} {}: {}\n", "", i + 1, attempt_word(check.attempts[i]),
          check.attempts[i].measured);
    }
  }
  std::fflush(stream);
}

record::Json to_json(const Check& check) {
  record::Json log = record::Json::array();
  for (const Check::Attempt& attempt : check.attempts) {
    log.push_back(
        {{"outcome", std::string(attempt_word(attempt))}, {"measured", attempt.measured}});
  }
  if (log.empty()) {
    log.push_back({{"outcome", std::string(word(check.outcome))}, {"measured", check.measured}});
  }
  return {{"name", check.name},         {"expected", check.expected},
          {"measured", check.measured}, {"outcome", std::string(word(check.outcome))},
          {"attempts", log.size()},     {"attempt_log", log}};
}

/// `raftperf selftest`: does the load generator tell the truth, and what is this machine good for?
class SelftestCommand final : public Command {
 public:
  explicit SelftestCommand(const Arguments& root)
      : Command(root, "selftest", "Check the load generator against known results") {
    arguments().add_flag("--json", json_, "print JSON");
    arguments().add_examples({"raftperf selftest"});
  }

  Result<int> execute(const Place& place) override {
    return run_selftest(place, json_ ? Output::kJson : Output::kText);
  }

 private:
  bool json_ = false;
};

}  // namespace

int run_selftest(const Place& place, Output output, report::Detail detail) {
  const bool text = output == Output::kText && detail == report::Detail::kFull;
  if (text) {
    say(stdout, "simulated time, against closed-form results\n");
  }
  std::vector<Check> checks = run::check_against_theory();
  if (text) {
    print(checks);
    say(stdout, "\nreal time, against the stub in another process\n");
    std::fflush(stdout);
  }
  const auto real = run::check_against_stub(place.build / "raftperf-stub");
  if (text) {
    print(real);
  }
  checks.insert(checks.end(), real.begin(), real.end());
  std::size_t failed = 0;
  std::size_t noted = 0;
  std::vector<Check> repeated;
  record::Json json = record::Json::array();
  for (const Check& check : checks) {
    failed += check.outcome == Check::Outcome::kFailed ? 1U : 0U;
    noted += check.outcome == Check::Outcome::kUndecided ? 1U : 0U;
    if (was_repeated(check)) {
      repeated.push_back(check);
    }
    json.push_back(to_json(check));
  }
  if (output == Output::kJson) {
    say(stdout, "{}\n", json_text(json));
  } else if (failed > 0 || text) {
    if (!text) {
      print(checks);
    }
    say(stdout, "\nselftest: {} of {} checks failed, {} notes on this machine, {} repeated\n",
        failed, checks.size() - noted, noted, repeated.size());
  } else if (!repeated.empty()) {
    say(stderr, "raftperf: a check did not pass at its first attempt; is this machine busy?\n");
    print(repeated, stderr);
  }
  const auto statements = failed == 0 ? conclude::Statements()
                                      : conclude::Statements{conclude::statement("check_failed")};
  return conclude::conclusion_of(statements).status;
}

std::unique_ptr<Command> make_selftest_command(const Arguments& root) {
  return std::make_unique<SelftestCommand>(root);
}

}  // namespace raftperf::cli
