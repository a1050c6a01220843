// SPDX-License-Identifier: Apache-2.0
#include "cli/variables.h"

#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <vector>

#include "base/nearest.h"
#include "cli/command.h"
#include "plan/option_values.h"
#include "record/options.h"

namespace raftperf::cli {
namespace {

using run::upper_case_name;

constexpr std::string_view kPrefix = run::kVariablePrefix;
/// Shorter names are one keystroke from ordinary words: DATE and RATE, MODEL and MODE.
constexpr std::size_t kDistinctiveLength = 6;

}  // namespace

void warn_of_unknown_variables() {
  std::vector<std::string> known{"ENV",     "ROOT",         "STATE_DIR",
                                 "PROGRAM", "TEST_SERVERS", "RUN_TOKEN"};
  for (const record::OptionSpec& spec : record::all_options()) {
    known.push_back(upper_case_name(spec.name));
  }
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string_view setting = *entry;
    if (!setting.starts_with(kPrefix)) {
      continue;
    }
    const std::string name(setting.substr(0, setting.find('=')).substr(kPrefix.size()));
    if (const std::string meant = nearest(name, known); meant != name) {
      say(stderr, "raftperf: warning: unknown variable {}{} is ignored{}\n", kPrefix,
          one_line(name), meant.empty() ? "" : fmt::format("; did you mean {}{}?", kPrefix, meant));
    }
  }
}

void export_dotenv_variables(std::vector<std::string>& words) {
  auto word = std::ranges::find_if(
      words, [](const std::string& each) { return each == "--make" || each == "--make-chain"; });
  while (word != words.end()) {
    const std::size_t mark = word->find("?=");
    if (word->starts_with(kPrefix) && mark < word->find('=')) {
      ::setenv(word->substr(0, mark).c_str(), word->substr(mark + 2).c_str(), 1);
      word = words.erase(word);
    } else {
      ++word;
    }
  }
}

bool is_meant_for_another_program(std::string_view name, const std::string& value) {
  if (name == "CHECK") {
    return !check_value(record::find_option("check")->type, value);
  }
  return name == "USER" || name == "KEY" || name == "CERT" || name == "CACERT" ||
         name == "PASSWORD_FILE" || name == "EXECUTABLE" || name == "SERVER_FLAGS";
}

Result<void> check_dotenv_name(const std::string& name, const Arguments& command) {
  std::vector<std::string> known{"SYSTEMS", "TOPOLOGY"};
  for (const std::string& word : command.known_words()) {
    if (word.starts_with("--")) {
      known.push_back(upper_case_name(word.substr(2)));
    }
  }
  const std::string meant = nearest(name, known);
  if (meant.empty()) {
    return {};
  }
  const std::string message =
      fmt::format("{} in .env: unknown setting; did you mean {}?", name, meant);
  if (meant.size() >= kDistinctiveLength && edit_distance(name, meant) <= 1) {
    return Error::invalid(message);
  }
  say(stderr, "raftperf: warning: {}\n", message);
  return {};
}

}  // namespace raftperf::cli
