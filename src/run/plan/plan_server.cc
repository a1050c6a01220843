// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_server.h"

#include "base/prefixed.h"
#include "config/server_choice.h"
#include "record/options.h"

namespace raftperf::run {
namespace {

std::string started_with(const cluster::Json& started, std::string_view option) {
  return started.is_object() ? started.value(record::option_key(option), "") : "";
}

}  // namespace

bool is_server_choice(const OptionSpec& spec) {
  return spec.name == "executable" || spec.name == "server-flags";
}

Result<void> choose_server(const Options& options, const std::filesystem::path& build,
                           cluster::SystemDescriptor& system) {
  if (options.has_value("executable")) {
    TRY(prefixed("--executable ", cluster::choose_executable(system, options.text("executable"))));
  } else if (const auto own = cluster::find_executable(system, build);
             system.has_own_build && own.built) {
    TRY_ASSIGN(system.choice.checksum, cluster::checksum_of_program(own.executable));
  }
  return prefixed("--server-flags: ",
                  cluster::add_server_flags(system, options.text("server-flags")));
}

Result<void> adopt_server(Options& options, const cluster::Json& started) {
  for (const OptionSpec& spec : record::all_options()) {
    if (!is_server_choice(spec)) {
      continue;
    }
    const std::string runs = started_with(started, spec.name);
    std::string asked = options.text(spec.name);
    if (spec.name == "executable" && !asked.empty()) {
      const auto program = cluster::find_own_build(asked);
      asked = program ? program->string() : asked;
    }
    if (options.given(spec.name) && options.source(spec.name) != "environment" && asked != runs) {
      return Error::invalid("--{}: cannot change a cluster that is running", spec.name)
          .advise("omit it, or start the cluster with it");
    }
    options.reset(spec.name);
    if (!runs.empty()) {
      options.set_default(spec.name, runs, "cluster");
    }
  }
  return {};
}

void describe_started_server(const cluster::Json& started, cluster::SystemDescriptor& system) {
  system.choice.checksum = started_with(started, record::kChecksumOption);
  // The flags were checked at the start, perhaps against a system definition with other ports.
  (void)cluster::add_server_flags(system, started_with(started, "server-flags"));
}

}  // namespace raftperf::run
