// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/arguments.h"
#include "base/prefixed.h"
#include "base/result.h"
#include "record/options.h"
#include "record/run_record.h"

namespace raftperf::run {

using record::OptionSpec;

inline constexpr std::string_view kVariablePrefix = "RAFTPERF_";

/// MAX_INFLIGHT for "max-inflight".
std::string upper_case_name(std::string_view option);
/// RAFTPERF_MAX_INFLIGHT for "max-inflight".
std::string environment_variable(std::string_view option);

/// The options of a command: each has its value as text, and where that came from. A flag wins
/// over the environment, that over a file, a file over the system, and that over the default.
class Options {
 public:
  using Filter = bool (*)(const OptionSpec& spec);

  /// Only what `offered` picks from the table can be given; everything else has its default.
  explicit Options(Filter offered = [](const OptionSpec&) { return true; });

  /// Adds the flags to a subcommand. This object must outlive the parsing.
  void add_to(const Arguments& arguments);

  /// After parsing: takes the flags given and the file, if one is named, and checks every value.
  /// The error names option, value, range and an example.
  Result<void> resolve(const std::string& config_file = {});

  /// Between parsing and `resolve`: if the option was given as a percentage, returns that text and
  /// treats the option as not given. Otherwise empty.
  std::string take_percentage(std::string_view name);

  /// The options for one run of an experiment: those that `wanted` picks and that were given or
  /// have a command's own default, as if they were flags; those of the environment keep their
  /// source. All others have the table's default.
  [[nodiscard]] Options select(Filter wanted) const;

  /// Checks and sets a value as a flag does. REQUIRES: an option of the table.
  Result<void> give(std::string_view name, const std::string& text);

  /// Returns an option to the table's default.
  void reset(std::string_view name);

  /// A default that comes from the system under test or from another option; used where
  /// nothing else gave a value.
  void set_default(std::string_view name, std::string value, std::string_view source);

  /// Another value from the same source; before `add_to` a default that this command has instead of
  /// the table's.
  void replace(std::string_view name, std::string value);

  /// A value from a file that was read elsewhere. It wins over everything but a flag.
  Result<void> set(std::string_view name, const std::string& text);

  [[nodiscard]] const std::string& text(std::string_view name) const { return value(name).text; }
  /// flag, environment, file, system or default.
  [[nodiscard]] const std::string& source(std::string_view name) const {
    return value(name).source;
  }
  [[nodiscard]] bool given(std::string_view name) const {
    return source(name) == "flag" || source(name) == "environment" || source(name) == "file";
  }
  [[nodiscard]] bool has_value(std::string_view name) const { return !text(name).empty(); }
  /// The first option that was given and that `unwanted` picks; null if there is none.
  [[nodiscard]] const OptionSpec* first_given(Filter unwanted) const;
  /// The same for options that have no meaning `where`, as "in an open loop". The environment also
  /// serves other runs, so a value from there is reset instead, with one warning per process.
  const OptionSpec* first_stray(Filter unwanted, std::string_view where);
  // REQUIRES: a time, or a count or a size.
  [[nodiscard]] std::chrono::nanoseconds duration(std::string_view name) const;
  [[nodiscard]] std::uint64_t count(std::string_view name) const;

  [[nodiscard]] std::vector<record::OptionRecord> records() const;

 private:
  struct Value {
    std::string text;
    std::string source;
  };
  struct Flag {
    std::string text;                  ///< The parser writes here.
    std::optional<Argument> argument;  ///< Knows whether it did.
    bool is_taken = false;             ///< By `take_percentage`.
  };

  [[nodiscard]] const Value& value(std::string_view name) const;
  Result<void> take(const OptionSpec& spec, const std::string& text, std::string_view source);
  Result<void> read_file(const std::string& path);

  Filter offered_;
  std::map<std::string, Flag, std::less<>> flags_;  ///< Of what is offered.
  std::map<std::string, Value, std::less<>> values_;
};

}  // namespace raftperf::run
