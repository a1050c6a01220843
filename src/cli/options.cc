// SPDX-License-Identifier: Apache-2.0
#include "cli/options.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <nlohmann/json.hpp>

#include "base/check.h"
#include "base/nearest.h"
#include "base/toml_reader.h"
#include "base/units.h"
#include "cli/variables.h"
#include "cluster/cluster.h"
#include "config/knob_value.h"
#include "config/secrets.h"
#include "config/system_descriptor.h"

namespace raftperf::cli {

using record::all_options;
using record::option_key;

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
  }
}

Result<void> Options::take(const OptionSpec& spec, const std::string& text,
                           std::string_view source) {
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

Result<void> Options::take_words(const std::vector<std::string>& words) {
  for (std::size_t i = 0; i + 1 < words.size(); i += 2) {
    const OptionSpec* spec = record::find_option(std::string_view(words[i]).substr(2));
    CHECK(spec != nullptr);
    TRY(take(*spec, words[i + 1], "flag"));
  }
  return {};
}

std::vector<std::string> Options::words(Filter wanted) const {
  std::vector<std::string> words;
  for (const OptionSpec& spec : all_options()) {
    const bool is_own = source(spec.name) == "default" && text(spec.name) != spec.standard;
    if (wanted(spec) && has_value(spec.name) && (given(spec.name) || is_own)) {
      words.insert(words.end(), {fmt::format("--{}", spec.name), text(spec.name)});
    }
  }
  return words;
}

Result<void> Options::read_file(const std::string& path) {
  const std::string file = "--config " + path;
  TRY_ASSIGN(const toml::table table, read_toml(path, file));
  std::vector<std::string> known;
  for (const auto& [name, flag] : flags_) {
    known.push_back(option_key(name));
  }
  for (const auto& [key, node] : table) {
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

std::chrono::nanoseconds Options::duration(std::string_view name) const {
  return parse_duration(text(name)).value();
}

std::uint64_t Options::count(std::string_view name) const { return parse_size(text(name)).value(); }

Result<std::chrono::seconds> read_limit(const std::string& text, std::chrono::seconds otherwise) {
  if (text.empty()) {
    return otherwise;
  }
  const auto limit = parse_duration(text);
  if (!limit || *limit < std::chrono::seconds(1)) {
    return Error{fmt::format("--limit '{}': a time from 1s; example: 2h", text)};
  }
  return std::chrono::duration_cast<std::chrono::seconds>(*limit);
}

bool is_target(const OptionSpec& spec) { return spec.scope == OptionSpec::Scope::kTarget; }

Result<analysis::Target> target_of(const Options& options) {
  analysis::Target target;
  const bool chosen = options.first_given(is_target) != nullptr;
  for (const auto& [name, limit] : analysis::kTargetPercentiles) {
    const std::string& text = options.text(name);
    if (text.empty() || (chosen && !options.given(name))) {
      continue;
    }
    if (std::isdigit(static_cast<unsigned char>(text.back())) != 0) {
      return Error{fmt::format("--{0} {1}: seconds, or did you mean --{0} {1}ms?", name, text)};
    }
    target.*limit = parse_duration(text)->count();
  }
  return target;
}

std::string out_of(const Options& options, const std::string& what) {
  return options.has_value("out")
             ? options.text("out")
             : fmt::format("results/{:%Y%m%dT%H%M%SZ}-{}",
                           fmt::gmtime(std::chrono::system_clock::now()), what);
}

Result<analysis::Target> read_target(Options& options) {
  TRY(options.resolve());
  return target_of(options);
}

std::vector<record::OptionRecord> Options::records() const {
  std::vector<record::OptionRecord> records;
  for (const OptionSpec& spec : all_options()) {
    records.push_back(
        {.name = option_key(spec.name), .value = text(spec.name), .source = source(spec.name)});
  }
  return records;
}

Result<Settings> parse_settings(std::string_view text) {
  // A malformed item may be the rest of a secret that contains a comma.
  const bool has_secret = record::redact_settings(text) != text;
  Settings settings;
  while (!text.empty()) {
    const std::string_view one = text.substr(0, text.find(','));
    const std::size_t equals = one.find('=');
    if (equals == 0 || equals == std::string_view::npos) {
      return Error{
          fmt::format("--set '{}': KEY=VALUE, separated by commas; example: "
                      "election_timeout=500ms",
                      has_secret ? "[redacted]" : one)};
    }
    settings[std::string(one.substr(0, equals))] = one.substr(equals + 1);
    text.remove_prefix(std::min(text.size(), one.size() + 1));
  }
  return settings;
}

std::string to_text(const Settings& settings) {
  std::string text;
  for (auto [name, value] : settings) {
    std::replace(value.begin(), value.end(), ',', '+');
    text += fmt::format("{}{}={}", text.empty() ? "" : ",", name, value);
  }
  return text;
}

Result<Settings> start_settings(const Options& options, const cluster::SystemDescriptor& system) {
  TRY_ASSIGN(auto given, parse_settings(options.text("set")));
  TRY(cluster::resolve_durability(system, options.text("durability")));
  TRY(cluster::resolve_knobs(system, given));
  return given;
}

Result<void> measure_started(Options& options, const cluster::SystemDescriptor& system,
                             const cluster::RunningNodes& started) {
  constexpr const char* kOther = "{}: {} runs with {}; start it again with the other";
  const std::string durability = started.started.at("durability");
  const Settings knobs = started.started.at("knobs");
  if (options.given("durability") && options.text("durability") != durability) {
    return Error{
        fmt::format(kOther, "--durability " + options.text("durability"), system.name, durability)};
  }
  TRY_ASSIGN(auto settings, parse_settings(options.text("set")));
  for (const auto& [name, knob] : system.knobs) {
    const auto given = settings.find(name);
    if (given == settings.end() || knob.flag.empty()) {
      continue;
    }
    const auto runs = knobs.find(name);
    if (runs != knobs.end() && runs->second != cluster::knob_value(knob, given->second)) {
      return Error{fmt::format(
          kOther, fmt::format("--set {}={}", name, record::redact_setting(name, given->second)),
          system.name, record::redact_setting(name, runs->second))};
    }
    settings.erase(given);
  }
  options.replace("set", to_text(settings));
  options.set_default("nodes", net::to_string(started.clients), "system");
  options.set_default("durability", durability, "system");
  return {};
}

}  // namespace raftperf::cli
