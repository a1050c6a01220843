// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <utility>

#include "base/collections.h"
#include "base/nearest.h"
#include "base/number_lists.h"
#include "base/say.h"
#include "base/units.h"
#include "config/server_choice.h"
#include "config/toml_reader.h"
#include "experiment/sweep/extended_plan.h"
#include "record/options.h"
#include "record/secrets.h"

namespace raftperf::sweep {
namespace {

using record::option_key;
using record::OptionSpec;

constexpr std::uint64_t kRepeatsMax = 1000;
constexpr std::size_t kSystemsMax = 100;
constexpr std::size_t kValuesMax = 1000;
constexpr std::string_view kSystemsExample = "example: systems = [\"libraft\"], or \"built\"";

const std::map<std::string, Order> kOrders{{"shuffled", Order::kShuffled},
                                           {"up", Order::kUp},
                                           {"down", Order::kDown},
                                           {"up-down", Order::kUpDown}};

bool is_target(const OptionSpec& spec) { return spec.scope == OptionSpec::Scope::kTarget; }

class PlanReader {
 public:
  PlanReader(const std::string& file, const Vocabulary& vocabulary)
      : file_(file), vocabulary_(vocabulary) {}

  Result<Plan> read(const toml::table& table) {
    Plan plan;
    TRY(read_base(table, plan));
    if (const toml::node* systems = table.get("systems")) {
      TRY(read_systems(*systems));  // First: tables are named after them.
    }
    for (const auto& [key, node] : table) {
      TRY(read_key(key.str(), node, plan));
    }
    if (!systems_) {
      return Error::invalid("{}: systems: is missing", file_).advise(kSystemsExample);
    }
    const auto lacks_groups = [this](const std::string& system) {
      return !contains(vocabulary_.with_groups, system);
    };
    if (table["systems"].value_exact<std::string>() == "built" && table.contains("groups") &&
        !std::ranges::all_of(*systems_, lacks_groups)) {
      std::erase_if(*systems_, lacks_groups);
    }
    for (const std::string& system : *systems_) {
      plan.systems.push_back({.system = system,
                              .settings = settings_of(system),
                              .description = descriptions_[system]});
    }
    return plan;
  }

 private:
  using Settings = std::vector<Setting>;

  /// Leaves in `plan` what the extended plan says about the whole sweep.
  Result<void> read_base(const toml::table& table, Plan& plan) {
    const toml::node* node = table.get("extends");
    const std::string name = node == nullptr ? "" : node->value_exact<std::string>().value_or("");
    if (node != nullptr && (name.empty() || !vocabulary_.base)) {
      return mistake(*node, "extends",
                     "must name one plan, which extends no other; example: \"original.toml\"");
    }
    const auto base = vocabulary_.base ? vocabulary_.base(name) : PlanText();
    if (!base) {
      return node == nullptr ? base.failure() : mistake(*node, "extends", base.error());
    }
    if (base->file.empty()) {
      return {};
    }
    Vocabulary own = vocabulary_;
    own.base = nullptr;
    TRY_ASSIGN(plan, parse_plan(base->text, base->file, own));
    systems_.emplace();
    for (SystemPlan& system : std::exchange(plan.systems, {})) {
      systems_->push_back(system.system);
      if (!system.description.empty()) {
        descriptions_[system.system] = system.description;
      }
      inherited_[system.system] = std::move(system.settings);
    }
    return {};
  }

  Result<void> read_key(std::string_view key, const toml::node& node, Plan& plan) {
    if (key == "systems" || key == "extends") {
      return {};
    }
    if (key == "stop_at_client_limit" || key == "stop_at_group_limit") {
      (key == "stop_at_group_limit" ? plan.stops_at_group_limit : plan.stops_at_client_limit) =
          node.value_or(false);
      return node.is_boolean() ? Result<void>() : mistake(node, key, "true or false");
    }
    if (key == "repeats") {
      const auto repeats = node.value_exact<std::int64_t>();
      if (!repeats || *repeats < 1 || *repeats > static_cast<std::int64_t>(kRepeatsMax)) {
        return mistake(node, key,
                       fmt::format("a whole number from 1 to {}{}; example: 3", kRepeatsMax,
                                   node.is_string() ? ", without quotes" : ""));
      }
      plan.repeats = static_cast<std::uint64_t>(*repeats);
      return {};
    }
    if (key == "order") {
      return read_order(node, plan);
    }
    if (const toml::table* table = node.as_table()) {
      return read_system_table(key, *table);
    }
    return read_setting(key, node, common_);
  }

  Result<void> read_systems(const toml::node& node) {
    systems_.emplace();
    if (node.value_exact<std::string>() == "built") {
      *systems_ = vocabulary_.built;
      return systems_->empty() ? mistake(node, "systems", "none is built here; see: make build")
                               : Result<void>();
    }
    const toml::array* names = node.as_array();
    if (names == nullptr || names->empty() || names->size() > kSystemsMax) {
      return mistake(node, "systems", fmt::format("a list of names; {}", kSystemsExample));
    }
    for (const toml::node& each : *names) {
      auto name = each.value_exact<std::string>();
      if (!name) {
        return mistake(each, "systems", fmt::format("names in quotes; {}", kSystemsExample));
      }
      if (is_path(*name) && vocabulary_.describe) {
        const auto described = vocabulary_.describe(*name);
        if (!described) {
          return mistake(each, "systems", described.error());
        }
        name = described->system;
        descriptions_[*name] = described->description;
      }
      if (!is_system(*name)) {
        return mistake(each, "systems",
                       fmt::format("{}: one of {}; {}", in_quotes(*name), systems_for(*name),
                                   kSystemsExample));
      }
      if (std::ranges::find(*systems_, *name) != systems_->end()) {
        return mistake(
            each, "systems",
            fmt::format(
                "{} is listed twice{}", *name,
                descriptions_.contains(*name) ? "; give each description its own `name`" : ""));
      }
      systems_->push_back(*name);
    }
    return {};
  }

  [[nodiscard]] bool is_system(std::string_view name) const {
    return descriptions_.contains(name) ||
           std::ranges::find(vocabulary_.systems, name) != vocabulary_.systems.end();
  }

  /// The systems that are known, and which of them may be meant.
  [[nodiscard]] std::string systems_for(std::string_view name) const {
    return fmt::format("{}{}", fmt::join(vocabulary_.systems, ", "),
                       did_you_mean(name, vocabulary_.systems));
  }

  Result<void> read_order(const toml::node& node, Plan& plan) const {
    const auto found = kOrders.find(node.value_exact<std::string>().value_or(""));
    if (found == kOrders.end()) {
      return mistake(node, "order", "one of shuffled, up, down, up-down; example: \"shuffled\"");
    }
    plan.order = found->second;
    return {};
  }

  /// `[libraft]`: what holds for that system only.
  Result<void> read_system_table(std::string_view name, const toml::table& table) {
    if (!is_system(name)) {
      return mistake(table, name, "a table is named after a system: " + systems_for(name));
    }
    auto& own = own_[std::string(name)];
    for (const auto& [key, node] : table) {
      if (const OptionSpec* spec = find(key.str()); spec != nullptr && is_target(*spec)) {
        return mistake(node, key.str(),
                       "a target holds for all systems; move it above the first table");
      }
      TRY(read_setting(key.str(), node, own));
    }
    return {};
  }

  Result<void> read_setting(std::string_view key, const toml::node& node, Settings& settings) {
    const OptionSpec* spec = find(key);
    if (spec == nullptr) {
      std::vector<std::string> known{
          "systems", "repeats", "order", "extends", "stop_at_client_limit", "stop_at_group_limit"};
      for (const OptionSpec& each : record::all_options()) {
        if (each.scope != OptionSpec::Scope::kOutput) {
          known.push_back(option_key(each.name));
        }
      }
      return mistake(node, key,
                     fmt::format("is not known{}; a plan has systems, repeats, order, and the "
                                 "options of `raftperf run`; example: rate = [1000, 2000]",
                                 did_you_mean(key, known)));
    }
    if (spec->scope == OptionSpec::Scope::kOutput) {
      return mistake(
          node, key,
          spec->name == "progress"
              ? "only `raftperf run` has this option; remove it"
              : fmt::format("is not part of a plan; pass --{} on the command line", spec->name));
    }
    Setting setting{.option = std::string(spec->name), .line = node.source().begin.line};
    const toml::array* list = node.as_array();
    if (list == nullptr) {
      TRY(read_value(*spec, node, setting));
      settings.push_back(std::move(setting));
      return {};
    }
    setting.varies = true;
    if (!spec->may_vary()) {
      return mistake(node, key, "one value for the whole sweep, no list");
    }
    if (list->empty() || list->size() > kValuesMax) {
      return mistake(node, key, fmt::format("a list has 1 to {} values", kValuesMax));
    }
    for (const toml::node& each : *list) {
      TRY(read_value(*spec, each, setting));
    }
    warn_of_thousands(key, *list);
    settings.push_back(std::move(setting));
    return {};
  }

  /// [12,500] has two values. Integers that only a comma separates may have been meant as one.
  void warn_of_thousands(std::string_view key, const toml::array& list) const {
    std::string joined;
    for (std::size_t i = 0; i < list.size(); ++i) {
      const toml::source_position end = list[i].source().end;
      joined += toml_text(list[i]).value_or("");
      if (i + 1 < list.size() && list[i].is_integer() && list[i + 1].is_integer() &&
          list[i + 1].source().begin == toml::source_position{end.line, end.column + 1}) {
        joined += ',';
      } else if (const auto single = as_one_number(joined); single && list[i].is_integer()) {
        const Error warning = mistake(list[i], key,
                                      fmt::format("{0} is read as separate values; for one value "
                                                  "write {1}, else put a space after the comma",
                                                  joined, *single));
        say(stderr, "raftperf: warning: {}\n", warning.message);
      }
      if (!joined.ends_with(',')) {
        joined.clear();
      }
    }
  }

  Result<void> read_value(const OptionSpec& spec, const toml::node& node, Setting& setting) const {
    const std::string key = option_key(spec.name);
    const auto text = toml_text(node);
    if (!text) {
      return mistake(node, key, "must be a string, a number or a boolean");
    }
    if (const auto checked = check_value(spec.type, *text); !checked) {
      return mistake(node, key, checked.error());
    }
    if (is_target(spec) && std::isdigit(static_cast<unsigned char>(text->back())) != 0) {
      return mistake(node, key, fmt::format("needs a unit; example: {} = \"{}ms\"", key, *text));
    }
    if (const auto checked = record::check_one_load(spec, *text); !checked) {
      return mistake(node, key, checked.error());
    }
    const std::string value = plain_value(spec.type, *text);
    if (std::ranges::find(setting.values, value) != setting.values.end()) {
      return mistake(node, key,
                     fmt::format("{} is listed twice; to measure points again: repeats = 2",
                                 in_quotes(record::redact_option(spec.name, value))));
    }
    setting.values.push_back(value);
    return {};
  }

  /// The system's own where it has any, else what holds for all.
  [[nodiscard]] Settings settings_of(const std::string& system) const {
    Settings settings;
    const auto own = own_.find(system);
    for (const OptionSpec& spec : record::all_options()) {
      const Setting* found = own == own_.end() ? nullptr : find(own->second, spec.name);
      found = found == nullptr ? find(common_, spec.name) : found;
      if (found != nullptr) {
        settings.push_back(*found);
      }
    }
    const auto inherited = inherited_.find(system);
    return inherited == inherited_.end() ? settings : extended(inherited->second, settings);
  }

  static const Setting* find(const Settings& settings, std::string_view option) {
    const auto found = std::ranges::find(settings, option, &Setting::option);
    return found == settings.end() ? nullptr : &*found;
  }

  static const OptionSpec* find(std::string_view key) {
    const OptionSpec* spec = record::find_option(key);
    const bool known = spec != nullptr && option_key(spec->name) == key;
    return known ? spec : nullptr;
  }

  [[nodiscard]] Error mistake(const toml::node& node, std::string_view key,
                              const std::string& what) const {
    return toml_mistake(file_, node, key, what);
  }

  const std::string& file_;
  const Vocabulary& vocabulary_;
  std::optional<std::vector<std::string>> systems_;
  std::map<std::string, std::string, std::less<>> descriptions_;
  Settings common_;
  std::map<std::string, Settings, std::less<>> own_;
  std::map<std::string, Settings, std::less<>> inherited_;
};

}  // namespace

bool is_path(std::string_view system) {
  return system.ends_with(".toml") || system.find('/') != std::string_view::npos;
}

Result<Plan> parse_plan(std::string_view text, const std::string& file,
                        const Vocabulary& vocabulary) {
  TRY_ASSIGN(const toml::table table, parse_toml(text, file));
  return PlanReader(file, vocabulary).read(table);
}

void override_option(SystemPlan& system, const std::string& option, const std::string& value) {
  const OptionSpec* spec = record::find_option(option);
  std::erase_if(system.settings, [&](const Setting& each) { return each.option == option; });
  const auto after = std::ranges::find_if(system.settings, [&](const Setting& each) {
    return record::find_option(each.option) > spec;
  });
  system.settings.insert(after, {.option = option, .values = {plain_value(spec->type, value)}});
}

void override_option(Plan& plan, const std::string& option, const std::string& value) {
  for (SystemPlan& system : plan.systems) {
    override_option(system, option, value);
  }
}

namespace {

using record::is_load;

constexpr std::size_t kNameMax = 200;  // a file system takes 255 bytes
constexpr std::uint64_t kPointsMax = 10'000;

/// Fisher and Yates: std::shuffle gives another order with every standard library.
template <typename T>
void shuffle(std::vector<T>& items, std::mt19937_64& random) {
  for (std::size_t left = items.size(); left > 1; --left) {
    std::swap(items[left - 1], items[random() % left]);
  }
}

std::string in_a_file_name(std::string text) {
  const auto is_strange = [](unsigned char c) {
    return std::isalnum(c) == 0 && c != '.' && c != '=' && c != '-';
  };
  std::ranges::replace_if(text, is_strange, '_');
  return text;
}

/// A value as it enters the name of a point. A path or a command line may be too long for that.
std::string text_in_name(const Point& point, const Point::Value& value) {
  constexpr std::size_t kKept = 40;
  if (value.option != "executable" && value.option != "server-flags") {
    return value.option == "set" ? point.redacted_set : value.text;
  }
  const std::string& text = value.option == "executable" ? value.text : point.redacted_flags;
  return text.size() <= kKept ? text
                              : text.substr(text.size() - kKept) + "-" + cluster::checksum_of(text);
}

/// The load first, as the folder of a single run has it.
std::string conditions_of(const Point& point, const std::vector<Setting>& settings) {
  std::string load;
  std::string others;
  for (std::size_t i = 0; i < settings.size(); ++i) {
    const std::string text = in_a_file_name(text_in_name(point, point.values[i]));
    if (is_load(settings[i].option)) {
      load += (settings[i].option == "rate" ? "-open-" : "-closed-") + text;
    } else if (settings[i].varies) {
      others += fmt::format("-{}-{}", record::option_key(settings[i].option), text);
    }
  }
  return point.system + load + others;
}

/// The load at the end, where it varies fastest, and its values rising.
std::vector<Setting> with_load_last(std::vector<Setting> settings) {
  std::stable_partition(settings.begin(), settings.end(),
                        [](const Setting& each) { return !is_load(each.option); });
  if (!settings.empty() && is_load(settings.back().option)) {
    auto& values = settings.back().values;
    std::ranges::sort(values, {}, [](const std::string& text) { return *parse_rate(text); });
  }
  return settings;
}

using Ramp = std::vector<Point>;

/// One ramp of rising load for each combination of the other options' values.
std::vector<Ramp> ramps_of(const SystemPlan& plan) {
  const std::vector<Setting> settings = with_load_last(plan.settings);
  std::vector<Point> points{Point{.system = plan.system}};
  for (const Setting& setting : settings) {
    const auto shown = record::redact_apart(setting.values, [&](std::string_view value) {
      return record::redact_option(setting.option, value, plan.public_knobs);
    });
    std::vector<Point> product;
    for (const Point& point : points) {
      for (std::size_t i = 0; i < setting.values.size(); ++i) {
        product.push_back(point);
        product.back().values.push_back(
            {.option = setting.option, .text = setting.values[i], .line = setting.line});
        if (setting.option == "set") {
          product.back().redacted_set = shown[i];
        } else if (setting.option == "server-flags") {
          product.back().redacted_flags = shown[i];
        }
      }
    }
    points = std::move(product);
  }
  const bool climbs = !settings.empty() && is_load(settings.back().option);
  const std::size_t length = climbs ? settings.back().values.size() : 1;
  std::vector<Ramp> ramps(points.size() / length);
  for (std::size_t i = 0; i < points.size(); ++i) {
    points[i].conditions = conditions_of(points[i], settings);
    ramps[i / length].push_back(std::move(points[i]));
  }
  return ramps;
}

/// The points of one system and repeat, in order.
std::vector<Point> block_of(const SystemPlan& plan, Order order, std::uint64_t repeat,
                            std::mt19937_64& random) {
  std::vector<Point> block;
  const auto add = [&](const auto& begin, const auto& end, const char* direction) {
    for (auto point = begin; point != end; ++point) {
      block.push_back(*point);
      block.back().repeat = repeat;
      block.back().direction = direction;
    }
  };
  for (const Ramp& ramp : ramps_of(plan)) {
    if (order == Order::kShuffled) {
      add(ramp.begin(), ramp.end(), "");
    }
    if (order == Order::kUp || order == Order::kUpDown) {
      add(ramp.begin(), ramp.end(), "up");
    }
    if (order == Order::kDown || order == Order::kUpDown) {
      add(ramp.rbegin(), ramp.rend(), "down");
    }
  }
  if (order == Order::kShuffled) {
    shuffle(block, random);
  }
  return block;
}

/// Before there are any: lists multiply.
Result<void> check_count(const Plan& plan) {
  std::uint64_t count = 0;
  for (const SystemPlan& system : plan.systems) {
    std::uint64_t combinations = plan.repeats;
    for (const Setting& setting : system.settings) {
      combinations = std::min(combinations * setting.values.size(), kPointsMax + 1);
    }
    count += combinations;
  }
  return count <= kPointsMax
             ? Result<void>()
             : Error::invalid("more than {} points", kPointsMax).advise("shorten its lists");
}

Result<void> check_names(const std::vector<Point>& points) {
  std::set<std::string> names;
  for (const Point& point : points) {
    const std::string name = point.name();
    if (name.size() > kNameMax) {
      return Error::invalid("{:.40}...: its directory name would be too long", name)
          .advise("write what does not vary as one value instead of a list");
    }
    if (!names.insert(name).second) {
      return Error::invalid(
          "two points would be called {}: they differ only in characters "
          "that a file name cannot contain",
          name);
    }
  }
  return {};
}

}  // namespace

std::string Point::name() const {
  return fmt::format("{}-r{}{}{}", conditions, repeat, direction.empty() ? "" : "-", direction);
}

Result<std::vector<Point>> points_in_order(const Plan& plan, std::uint64_t seed) {
  TRY(check_count(plan));
  std::mt19937_64 random(seed);
  std::vector<Point> points;
  for (std::uint64_t repeat = 1; repeat <= plan.repeats; ++repeat) {
    std::vector<SystemPlan> systems = plan.systems;
    shuffle(systems, random);
    for (const SystemPlan& system : systems) {
      std::vector<Point> block = block_of(system, plan.order, repeat, random);
      std::move(block.begin(), block.end(), std::back_inserter(points));
    }
  }
  if (points.size() > 1 && !plan.stops_at_group_limit &&
      points.front().conditions != points.back().conditions) {
    Point again = points.front();
    again.repeat = plan.repeats + 1;
    again.direction.clear();
    again.checks_drift = true;
    points.push_back(std::move(again));
  }
  for (Point& point : points) {
    point.stops_at_client_limit = plan.stops_at_client_limit;
    point.stops_at_group_limit = plan.stops_at_group_limit;
  }
  TRY(check_names(points));
  return points;
}

}  // namespace raftperf::sweep
