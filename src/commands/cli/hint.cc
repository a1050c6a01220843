// SPDX-License-Identifier: Apache-2.0
#include "cli/hint.h"

#include <fmt/format.h>

#include "base/nearest.h"
#include "record/options.h"

namespace raftperf::cli {

std::string hint(const std::string& word, const Arguments& command, const Arguments& all) {
  // Some tools write long names with one dash: -duration.
  const bool is_long = word.size() > 2 && word[0] == '-' && word[1] != '-';
  const std::string typed = is_long ? "-" + word : word;
  for (const record::OptionSpec& spec : record::all_options()) {
    const std::string flag = fmt::format("--{}", spec.name);
    const std::string names = fmt::format(" {} {} ", spec.elsewhere, is_long ? flag : "");
    if (names.find(" " + typed + " ") != std::string::npos && command.has_option(flag)) {
      return fmt::format("; here it is {}: {}", flag, spec.help);
    }
  }
  if (all.has_option_below(word)) {
    return "; only other commands have it";
  }
  if (const std::string other = all.command_below(word); !other.empty()) {
    return fmt::format("; there is `{}`", other);
  }
  return did_you_mean(word, command.known_words());
}

}  // namespace raftperf::cli
