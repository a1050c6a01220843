// SPDX-License-Identifier: Apache-2.0
#include "cli/make_variables.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>

#include "base/collections.h"
#include "base/nearest.h"
#include "cli/command.h"
#include "cli/hint.h"
#include "cli/variables.h"
#include "config/system_descriptor.h"
#include "plan/option_values.h"
#include "record/options.h"

namespace raftperf::cli {
namespace {

constexpr std::string_view kSetFlag = "--set";
/// .env may hold settings of other programs, so only these knobs are taken from there.
constexpr std::array kKnobsInDotenv{"PIPELINE", "APPOINTED_LEADER", "SPIN_IDLE"};

struct MakeVariable {
  std::string name;
  std::string value;
  bool is_optional = false;  ///< It is from .env.

  explicit MakeVariable(const std::string& word) {
    const std::size_t equals = std::min(word.find('='), word.size());
    is_optional = equals > 0 && word[equals - 1] == '?';
    name = word.substr(0, equals - (is_optional ? 1 : 0));
    value = word.substr(std::min(equals + 1, word.size()));
  }

  [[nodiscard]] std::string key() const {
    std::string lower = name;
    std::ranges::transform(lower, lower.begin(),
                           [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    return lower;
  }

  [[nodiscard]] std::string flag() const {
    std::string dashed = key();
    std::ranges::replace(dashed, '_', '-');
    const record::OptionSpec* spec = record::find_option(record::option_key(dashed));
    return fmt::format("--{}", spec != nullptr ? spec->name : dashed);  // P99_9 is --p99.9.
  }
};

/// Converts the variables of one command into its flags.
class VariableReader {
 public:
  VariableReader(const Arguments& app, std::vector<std::string>& words, bool is_chain)
      : app_(app), command_(app.named_by(words)), words_(words), is_chain_(is_chain) {
    const std::filesystem::path root = Place::find().root;
    for (const std::string& word : words) {
      if (const auto system = cluster::find_system(root, word)) {
        append(knobs_, keys_of(system->knobs));
      }
    }
  }

  Result<void> take(const MakeVariable& variable) {
    const std::string flag = variable.flag();
    if (variable.is_optional && is_meant_for_another_program(variable.name, variable.value)) {
      if (command_.has_option(flag)) {
        say(stderr,
            "raftperf: warning: {0} in .env is ignored, since other programs use that name; for "
            "{1} write RAFTPERF_{0}\n",
            variable.name, flag);
      }
      return {};
    }
    if (command_.has_option(flag) && flag == kSetFlag) {
      given_settings_ = variable.value;
    } else if (command_.has_option(flag)) {
      words_.push_back(flag + "=" + variable.value);
    } else if (!app_.has_option_below(flag) && is_knob(variable)) {
      return take_knob(variable);
    } else if (variable.is_optional) {
      return app_.has_option_below(flag) ? Result<void>()
                                         : check_dotenv_name(variable.name, command_);
    } else if (!is_chain_ || !app_.has_option_below(flag)) {
      return reject(variable);
    }
    return {};
  }

  /// Adds --set, with the knobs after what SET or the environment gave, which they override.
  void finish() {
    const char* inherited = std::getenv("RAFTPERF_SET");
    if (!given_settings_ && !settings_.empty() && inherited != nullptr) {
      given_settings_ = inherited;
    }
    if (given_settings_ && (settings_.empty() || !given_settings_->empty())) {
      settings_.insert(settings_.begin(), *given_settings_);
    }
    if (!settings_.empty()) {
      words_.push_back(fmt::format("{}={}", kSetFlag, fmt::join(settings_, ",")));
    }
  }

 private:
  static std::string knob_of(const MakeVariable& variable) {
    return variable.name == "SPIN_IDLE" ? "idle" : variable.key();
  }

  [[nodiscard]] bool is_knob(const MakeVariable& variable) const {
    return contains(knobs_, knob_of(variable)) &&
           (!variable.is_optional || contains(kKnobsInDotenv, variable.name));
  }

  Result<void> take_knob(const MakeVariable& variable) {
    std::string value = variable.value;
    if (variable.name == "SPIN_IDLE") {
      const auto is_one_of = [&value](std::initializer_list<std::string_view> words) {
        return contains(words, value);
      };
      if (!is_one_of({"1", "true", "yes", "on", "0", "false", "no", "off", ""})) {
        return Error::invalid("SPIN_IDLE={}: 1 or 0", value).advise("example: SPIN_IDLE=1");
      }
      value = is_one_of({"1", "true", "yes", "on"}) ? "spin" : "backoff";
    }
    if (command_.has_option(std::string(kSetFlag)) && !value.empty()) {
      settings_.push_back(knob_of(variable) + "=" + value);
    } else if (!variable.is_optional && !is_chain_) {
      note_ignored(variable);
    }
    return {};
  }

  void note_ignored(const MakeVariable& variable) const {
    say(stderr, "raftperf: note: {} is ignored: it does not apply to `{}`\n", variable.name,
        command_.name());
  }

  /// Handles a variable on Make's command line that the command does not have.
  [[nodiscard]] Result<void> reject(const MakeVariable& variable) const {
    const std::string flag = variable.flag();
    // Scripts pass one set of variables to every target of a system's Makefile.
    const bool manages_cluster =
        !words_.empty() && (words_[0] == "cluster" || words_[0] == "fleet");
    if (manages_cluster && app_.named_by({"run"}).has_option(flag)) {
      note_ignored(variable);
    } else if (const std::string meant = hint(flag, command_, app_); !meant.empty()) {
      return Error::invalid("{} on make's command line: unknown option '{}'{}", variable.name, flag,
                            meant);
    } else {
      auto names = to_vector<std::string>(knobs_, run::upper_case_name);
      say(stderr,
          "raftperf: warning: {} has no effect: it is no option, and no knob of this system{}\n",
          one_line(variable.name), did_you_mean(variable.name, names));
    }
    return {};
  }

  const Arguments& app_;
  const Arguments command_;
  std::vector<std::string>& words_;
  const bool is_chain_;
  std::vector<std::string> knobs_;  ///< The knobs of the systems that the command names.
  std::optional<std::string> given_settings_;
  std::vector<std::string> settings_;
};

}  // namespace

Result<void> take_make_variables(const Arguments& app, std::vector<std::string>& words) {
  const auto marker = std::ranges::find_if(
      words, [](const std::string& word) { return word == "--make" || word == "--make-chain"; });
  if (marker == words.end()) {
    return {};
  }
  const bool is_chain = *marker == "--make-chain";
  const std::vector<std::string> variables(marker + 1, words.end());
  words.erase(marker, words.end());
  VariableReader reader(app, words, is_chain);
  for (const std::string& variable : variables) {
    TRY(reader.take(MakeVariable(variable)));
  }
  reader.finish();
  return {};
}

}  // namespace raftperf::cli
