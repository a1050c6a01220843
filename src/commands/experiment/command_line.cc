// SPDX-License-Identifier: Apache-2.0
#include "experiment/command_line.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "host/shell_text.h"
#include "record/options.h"
#include "record/secrets.h"

namespace raftperf::experiment {

std::string flag_text(std::string_view name, const std::string& text) {
  const std::string value = record::redact_option(name, text);
  const bool needs_equals = record::find_option(name)->value.empty() || value.starts_with('-');
  return fmt::format(" --{}{}{}", name, needs_equals ? "=" : " ", cluster::shell_word(value));
}

std::string system_words(const run::Plan& plan, const Options& options) {
  std::string system = cluster::shell_word(plan.servers ? plan.servers->argument : plan.system);
  if (plan.starts_nodes && !plan.servers->choice.executable.empty()) {
    system += " --executable " + cluster::shell_word(plan.servers->choice.executable);
  }
  // These come from the plan or the rows, or are for the next command to choose.
  constexpr std::array kApart{"executable", "on",  "cluster-size", "profile", "durability",
                              "nodes",      "out", "warmup",       "measure"};
  for (const OptionSpec& spec : record::all_options()) {
    if (options.source(spec.name) == "flag" && spec.suits_many_loads() &&
        std::ranges::count(kApart, spec.name) == 0) {
      system += flag_text(spec.name, options.text(spec.name));
    }
  }
  if (plan.fleet) {
    return system + " --on fleet";
  }
  const std::string size = std::to_string(plan.nodes());
  const bool is_usual =
      !plan.starts_here() || size == record::find_option("cluster-size")->standard;
  return is_usual ? system : system + " --cluster-size " + size;
}

}  // namespace raftperf::experiment
