// SPDX-License-Identifier: Apache-2.0
//
// The commands that say what this machine is good for: systems and selftest.
#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "base/enum_name.h"
#include "base/json_text.h"
#include "base/table.h"
#include "cli/command.h"
#include "config/system_descriptor.h"
#include "drivers/driver.h"
#include "experiment/selftest.h"

namespace raftperf::cli {
namespace {

record::Json to_json(const cluster::SystemDescriptor& system,
                     const cluster::Availability& available) {
  record::Json durability = record::Json::array();
  for (const auto& each : system.durability) {
    durability.push_back(each.first);
  }
  record::Json profiles = record::Json::array();
  for (const auto& each : system.profiles) {
    profiles.push_back(each.first);
  }
  return {{"name", system.name},
          {"title", system.title},
          {"version", system.version},
          {"licence", system.licence},
          {"upstream", system.upstream},
          {"protocol", system.protocol},
          {"durability", durability},
          {"profiles", profiles},
          {"packages", system.packages},
          {"built", available.built},
          {"executable", available.executable.string()},
          {"remedy", available.remedy}};
}

/// `raftperf systems`: what can be measured here, what is missing, how to get it.
class SystemsCommand final : public Command {
 public:
  explicit SystemsCommand(const Arguments& root)
      : Command(root, "systems", "What can be measured here, and how to get the rest") {
    arguments().add_flag("--json", json_, "print JSON");
  }

  Result<int> execute(const Place& place) override {
    TRY_ASSIGN(const auto catalogue, cluster::SystemCatalogue::scan(place.root));
    record::Json json = record::Json::array();
    Table table{.columns = {{"system", Align::kText},
                            {"state", Align::kText},
                            {"what it is", Align::kText}}};
    std::string remedies;
    for (const auto& system : catalogue.systems) {
      const auto available = cluster::find_executable(system, place.build);
      json.push_back(to_json(system, available));
      table.rows.push_back({system.name, available.built ? "built" : "missing",
                            fmt::format("{} {}", system.title, system.version)});
      if (!available.built) {
        remedies +=
            report::wrapped(fmt::format("- {}: {}", system.name, available.remedy), 2) + "\n";
      }
    }
    if (json_) {
      say(stdout, "{}\n", json_text(json));
    } else {
      table.rows.push_back({"sim", "built", "a simulated server in this process"});
      say(stdout, "{}{}\ndrivers: {}\n", to_text(table), remedies.empty() ? "" : "\n" + remedies,
          fmt::join(drivers::known_protocols(place.build), ", "));
    }
    for (const Error& broken : catalogue.broken) {
      say(stderr, "raftperf: {}\n", broken.message);
    }
    return catalogue.broken.empty() ? kDone : kInvalid;
  }

 private:
  bool json_ = false;
};

using run::Check;

std::string_view word(Check::Outcome outcome) {
  return enum_name(outcome, {"ok", "FAILED", "noted"});
}

void print(const std::vector<Check>& checks) {
  for (const Check& check : checks) {
    say(stdout, "{:<7}{}\n", word(check.outcome), check.name);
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
    say(stdout, "simulated time, against closed-form answers\n");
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
  record::Json json = record::Json::array();
  for (const Check& check : checks) {
    failed += check.outcome == Check::Outcome::kFailed ? 1U : 0U;
    noted += check.outcome == Check::Outcome::kNoted ? 1U : 0U;
    json.push_back({{"name", check.name},
                    {"expected", check.expected},
                    {"measured", check.measured},
                    {"outcome", std::string(word(check.outcome))}});
  }
  if (output == Output::kJson) {
    say(stdout, "{}\n", json_text(json));
  } else if (failed > 0 || text) {
    if (!text) {
      print(checks);
    }
    say(stdout, "\nselftest: {} of {} checks failed, {} notes on this machine\n", failed,
        checks.size() - noted, noted);
  }
  return failed == 0 ? kDone : kInvalid;
}

std::unique_ptr<Command> make_systems_command(const Arguments& root) {
  return std::make_unique<SystemsCommand>(root);
}

std::unique_ptr<Command> make_selftest_command(const Arguments& root) {
  return std::make_unique<SelftestCommand>(root);
}

}  // namespace raftperf::cli
