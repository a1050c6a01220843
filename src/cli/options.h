// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "analysis/rates.h"
#include "base/arguments.h"
#include "base/result.h"
#include "config/options.h"
#include "record/run_record.h"

namespace raftperf::cluster {
struct RunningNodes;
struct SystemDescriptor;
}  // namespace raftperf::cluster

namespace raftperf::cli {

using record::OptionSpec;

/// The same result; before an error stands what it is about, such as "--nodes: ".
template <typename T>
Result<T> prefixed(const std::string& what, Result<T> result) {
  return result ? std::move(result) : Error{what + result.error()};
}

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

  /// Takes words instead of a parsed command line: `--rate 5000 --burst 10`.
  /// REQUIRES: options of the table, each with its value.
  Result<void> take_words(const std::vector<std::string>& words);

  /// The same words for another run, of all options that were given or have another default than
  /// the table's, and that `wanted` picks.
  [[nodiscard]] std::vector<std::string> words(Filter wanted) const;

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
  };

  [[nodiscard]] const Value& value(std::string_view name) const;
  Result<void> take(const OptionSpec& spec, const std::string& text, std::string_view source);
  Result<void> read_file(const std::string& path);

  Filter offered_;
  std::map<std::string, Flag, std::less<>> flags_;  ///< Of what is offered.
  std::map<std::string, Value, std::less<>> values_;
};

/// The value of `--limit`, in whole seconds; `otherwise` if that was not given.
Result<std::chrono::seconds> read_limit(const std::string& text, std::chrono::seconds otherwise);

/// Picks the options that say what results are held against.
bool is_target(const OptionSpec& spec);

/// What these options ask of the latencies. The default holds only where no other limit is given.
/// REQUIRES: resolved options.
Result<analysis::Target> target_of(const Options& options);

/// Where results go: what --out names, or results/UTC-`what`.
std::string out_of(const Options& options, const std::string& what);

/// Resolves the options of a command that measures nothing, and returns their target.
Result<analysis::Target> read_target(Options& options);

using Settings = std::map<std::string, std::string>;

/// The value of `--set`: "a=1,b=2s:1s+3s:1s" -> settings. Values are kept as typed.
Result<Settings> parse_settings(std::string_view text);
/// The same text again.
std::string to_text(const Settings& settings);

/// The servers' settings that `start` was given, checked before anything is started, as is its
/// durability class.
Result<Settings> start_settings(const Options& options, const cluster::SystemDescriptor& system);

/// Takes nodes, durability and the servers' settings from the cluster that runs; `--set` keeps
/// those of the driver. An Error where the options ask for other nodes than those.
Result<void> measure_started(Options& options, const cluster::SystemDescriptor& system,
                             const cluster::RunningNodes& started);

}  // namespace raftperf::cli
