// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "base/say.h"
#include "base/table.h"
#include "cli/command.h"
#include "config/built_version.h"
#include "config/system_descriptor.h"
#include "drivers/driver.h"
#include "report/terminal.h"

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
  record::Json knobs = record::Json::object();
  for (const auto& [name, knob] : system.knobs) {
    if (!knob.is_access) {
      knobs[name] = {{"default", knob.default_value},
                     {"tmpfs_default", knob.tmpfs_default},
                     {"unit", knob.unit}};
    }
  }
  record::Json limitations = record::Json::object();
  for (const auto& [name, each] : system.limitations) {
    limitations[name] = {
        {"reason", each.reason}, {"upstream", each.upstream}, {"outcome", each.outcome}};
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
          {"remedy", available.remedy},
          {"library", system.is_library},
          {"knobs", knobs},
          {"limitations", limitations}};
}

/// `raftperf systems`: what can be measured here, what is missing, how to get it.
class SystemsCommand final : public Command {
 public:
  explicit SystemsCommand(const Arguments& root)
      : Command(root, "systems", "List the systems, and how to build the missing ones") {
    arguments().add_flag("--json", json_, "print JSON");
    arguments().add_examples({"raftperf systems"});
  }

  Result<int> execute(const Place& place) override {
    TRY_ASSIGN(auto catalogue, cluster::SystemCatalogue::scan(place.root));
    record::Json json = record::Json::array();
    Table table{.columns = {{"system", Align::kText},
                            {"state", Align::kText},
                            {"description", Align::kText}}};
    std::string remedies;
    for (auto& system : catalogue.systems) {
      system.version = cluster::built_version(system, place.build);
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

}  // namespace

std::unique_ptr<Command> make_systems_command(const Arguments& root) {
  return std::make_unique<SystemsCommand>(root);
}

}  // namespace raftperf::cli
