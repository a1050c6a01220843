// SPDX-License-Identifier: Apache-2.0
#include "cli/selftest_command.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/enum_name.h"
#include "base/json_text.h"
#include "base/say.h"
#include "experiment/selftest.h"

namespace raftperf::cli {
namespace {

using run::Check;

std::string_view word(Check::Outcome outcome) {
  return enum_name(outcome, {"ok", "FAILED", "noted"});
}

void print(const std::vector<Check>& checks) {
  for (const Check& check : checks) {
    say(stdout, "{:<7}{}\n", word(check.outcome),
        check.attempts == 1 ? check.name
                            : fmt::format("{} ({} attempts)", check.name, check.attempts));
    say(stdout, "{:<7}  {}; expected {}\n", "", check.measured, check.expected);
  }
  std::fflush(stdout);
}

/// `raftperf selftest`: does the load generator tell the truth, and what is this machine good for?
class SelftestCommand final : public Command {
 public:
  explicit SelftestCommand(const Arguments& root)
      : Command(root, "selftest", "Check the load generator against known results") {
    arguments().add_flag("--json", json_, "print JSON");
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
  int attempts = 1;
  record::Json json = record::Json::array();
  for (const Check& check : checks) {
    failed += check.outcome == Check::Outcome::kFailed ? 1U : 0U;
    noted += check.outcome == Check::Outcome::kNoted ? 1U : 0U;
    attempts = std::max(attempts, check.attempts);
    json.push_back({{"name", check.name},
                    {"expected", check.expected},
                    {"measured", check.measured},
                    {"outcome", std::string(word(check.outcome))},
                    {"attempts", check.attempts}});
  }
  if (output == Output::kJson) {
    say(stdout, "{}\n", json_text(json));
  } else if (failed > 0 || text) {
    if (!text) {
      print(checks);
    }
    say(stdout, "\nselftest: {} of {} checks failed, {} notes on this machine, {} attempt{}\n",
        failed, checks.size() - noted, noted, attempts, attempts == 1 ? "" : "s");
  } else if (attempts > 1) {
    say(stderr, "raftperf: the selftest took {} attempts; is this machine busy?\n", attempts);
  }
  return failed == 0 ? kDone : kInvalid;
}

std::unique_ptr<Command> make_selftest_command(const Arguments& root) {
  return std::make_unique<SelftestCommand>(root);
}

}  // namespace raftperf::cli
