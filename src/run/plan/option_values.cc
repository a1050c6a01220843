// SPDX-License-Identifier: Apache-2.0
#include "plan/option_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <set>

#include "base/check.h"
#include "base/nearest.h"
#include "base/prefixed.h"
#include "base/say.h"
#include "base/units.h"
#include "config/toml_reader.h"

namespace raftperf::run {

using record::all_options;
using record::option_key;

std::string upper_case_name(std::string_view option) {
  std::string name = record::option_key(option);
  std::transform(name.begin(), name.end(), name.begin(),
                 [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
  return name;
}

std::string environment_variable(std::string_view option) {
  return std::string(kVariablePrefix) + upper_case_name(option);
}

Options::Options(Filter offered) : offered_(offered) {
  for (const OptionSpec& spec : all_options()) {
    values_[std::string(spec.name)] = {.text = std::string(spec.standard), .source = "default"};
  }
}

void Options::replace(std::string_view name, std::string value) {
  values_.find(name)->second.text = std::move(value);
}

void Options::add_to(const Arguments& arguments) {
  std::vector<const OptionSpec*> offered;
  for (const OptionSpec& spec : all_options()) {
    if (offered_(spec)) {
      offered.push_back(&spec);
    }
  }
  // The help has its groups in the order in which they first appear.
  std::stable_sort(offered.begin(), offered.end(),
                   [](const auto* a, const auto* b) { return group_of(*a) < group_of(*b); });
  for (const OptionSpec* each : offered) {
    const OptionSpec& spec = *each;
    const std::string name(spec.name);
    const std::string standard = has_value(name) ? text(name) : std::string(spec.depends);
    const std::string help =
        standard.empty() ? std::string(spec.help) : fmt::format("{} [{}]", spec.help, standard);
    Flag& flag = flags_[name];
    flag.argument = arguments.add_option("--" + name, flag.text, help)
                        .type_name(std::string(spec.value))
                        .group(std::string(to_string(group_of(spec))));
    if (spec.value.empty()) {
      flag.argument->expected(0);
    }
  }
}

Result<void> Options::take(const OptionSpec& spec, const std::string& text,
                           std::string_view source) {
  // An option without a value is a switch. The parser and TOML call its states true and false.
  if (spec.value.empty() && (text == "true" || text == "false")) {
    return take(spec, text == "true" ? "on" : "off", source);
  }
  TRY(prefixed(fmt::format("--{} ", spec.name), check_value(spec.type, text)));
  values_[std::string(spec.name)] = {.text = text, .source = std::string(source)};
  return {};
}

Result<void> Options::resolve(const std::string& config_file) {
  if (!config_file.empty()) {
    TRY(read_file(config_file));
  }
  // A command without it chooses the rates itself.
  const bool takes_rates = offered_(*record::find_option("rate"));
  // Given is given, even where the value is the default's: a flag always wins.
  for (const auto& [name, flag] : flags_) {
    const OptionSpec& spec = *record::find_option(name);
    const std::string variable = environment_variable(name);
    const char* inherited = std::getenv(variable.c_str());
    if (flag.is_taken) {
      continue;
    }
    if (flag.argument->given()) {
      TRY(take(spec, flag.text, "flag"));
    } else if (inherited != nullptr && *inherited != '\0') {
      TRY(prefixed(variable + ": ", take(spec, inherited, "environment")));
    } else {
      continue;
    }
    if (!takes_rates) {
      TRY(prefixed(fmt::format("--{} ", name), check_one_load(spec, text(name))));
    }
  }
  return {};
}

std::string Options::take_percentage(std::string_view name) {
  Flag& flag = flags_.find(name)->second;
  const char* inherited = std::getenv(environment_variable(name).c_str());
  const std::string text = flag.argument->given() || inherited == nullptr ? flag.text : inherited;
  flag.is_taken = text.ends_with('%');
  return flag.is_taken ? text : "";
}

Result<void> Options::read_file(const std::string& path) {
  const std::string file = "--config " + path;
  TRY_ASSIGN(const toml::table table, read_toml(path, file));
  std::vector<std::string> known;
  for (const auto& [name, flag] : flags_) {
    known.push_back(option_key(name));
  }
  for (const auto& [key, node] : table) {
    if (key.str() == "system" && node.is_string()) {
      continue;  // The command reads it.
    }
    if (std::find(known.begin(), known.end(), std::string(key.str())) == known.end()) {
      return toml_mistake(file, node, key.str(), "unknown option" + did_you_mean(key.str(), known));
    }
    const auto text = toml_text(node);
    if (!text) {
      return toml_mistake(file, node, key.str(), "must be a string, a number or a boolean");
    }
    if (const auto taken = take(*record::find_option(key.str()), *text, "file"); !taken) {
      return toml_mistake(file, node, key.str(), taken.error());
    }
  }
  return {};
}

void Options::set_default(std::string_view name, std::string value, std::string_view source) {
  if (this->source(name) == "default") {
    values_.find(name)->second = {.text = std::move(value), .source = std::string(source)};
  }
}

Result<void> Options::set(std::string_view name, const std::string& text) {
  const OptionSpec* spec = record::find_option(name);
  CHECK(spec != nullptr);
  return source(name) == "flag" ? Result<void>() : take(*spec, text, "file");
}

const Options::Value& Options::value(std::string_view name) const {
  const auto found = values_.find(name);
  CHECK(found != values_.end());
  return found->second;
}

const OptionSpec* Options::first_given(Filter unwanted) const {
  const auto options = all_options();
  const auto found = std::find_if(options.begin(), options.end(), [&](const OptionSpec& spec) {
    return given(spec.name) && unwanted(spec);
  });
  return found == options.end() ? nullptr : &*found;
}

const OptionSpec* Options::first_stray(Filter unwanted, std::string_view where) {
  static std::set<std::string> warned;  // A sweep plans many runs.
  for (const OptionSpec& spec : all_options()) {
    if (source(spec.name) != "environment" || !unwanted(spec)) {
      continue;
    }
    reset(spec.name);
    const std::string warning =
        fmt::format("{} is ignored {}", environment_variable(spec.name), where);
    if (warned.insert(warning).second) {
      say(stderr, "raftperf: warning: {}\n", warning);
    }
  }
  return first_given(unwanted);
}

std::chrono::nanoseconds Options::duration(std::string_view name) const {
  return parse_duration(text(name)).value();
}

std::uint64_t Options::count(std::string_view name) const { return parse_size(text(name)).value(); }

Options Options::select(Filter wanted) const {
  Options selected;
  for (const OptionSpec& spec : all_options()) {
    const bool is_own = source(spec.name) == "default" && text(spec.name) != spec.standard;
    if (wanted(spec) && has_value(spec.name) && (given(spec.name) || is_own)) {
      selected.values_[std::string(spec.name)] = {
          .text = text(spec.name),
          .source = source(spec.name) == "environment" ? "environment" : "flag"};
    }
  }
  return selected;
}

Result<void> Options::give(std::string_view name, const std::string& text) {
  const OptionSpec* spec = record::find_option(name);
  CHECK(spec != nullptr);
  return take(*spec, text, "flag");
}

void Options::reset(std::string_view name) {
  const OptionSpec* spec = record::find_option(name);
  CHECK(spec != nullptr);
  values_[std::string(spec->name)] = {.text = std::string(spec->standard), .source = "default"};
}

std::vector<record::OptionRecord> Options::records() const {
  std::vector<record::OptionRecord> records;
  for (const OptionSpec& spec : all_options()) {
    records.push_back(
        {.name = option_key(spec.name), .value = text(spec.name), .source = source(spec.name)});
  }
  return records;
}

}  // namespace raftperf::run
