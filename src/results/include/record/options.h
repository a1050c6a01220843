// SPDX-License-Identifier: Apache-2.0
//
// The table of options. The command line and its help, files, Make, sweeps, searches, fleets,
// series and comparisons all ask this table: no other list of options exists.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "base/units.h"

namespace raftperf::record {

/// One option, under one name everywhere: flag `--max-inflight`, TOML key and record field
/// `max_inflight`, variable MAX_INFLIGHT for Make.
struct OptionSpec {
  /// The kind of loop in which the option means something.
  enum class Loop : std::uint8_t { kBoth, kOpen, kClosed };

  /// Whom the option concerns.
  enum class Scope : std::uint8_t {
    kLoad,            ///< The load generator, whatever it measures.
    kCluster,         ///< What a run asks of a cluster, or does to it.
    kServers,         ///< The servers, from their start on.
    kLocalCluster,    ///< A cluster that is started on this machine.
    kRunningCluster,  ///< Where a cluster is that is not started on this machine.
    kOutput,          ///< The files of one run.
    kTarget,          ///< Nobody: results are held against it, and it can be changed afterwards.
  };

  /// What another value of the option means for the results.
  enum class Role : std::uint8_t {
    kPlace,   ///< Nothing, as for targets, files and nodes. A resumed sweep may change it.
    kMethod,  ///< The same thing is measured in another way. All runs of a sweep have one value.
    kLoad,    ///< How much load: a series has a point for each value. A sweep may vary it.
    kColumn,  ///< Another series, and tables have a column for it. A sweep may vary it.
    kSeries,  ///< Another series, which has the value in its name. A sweep may vary it.
  };

  std::string_view name;        ///< With dashes: "max-inflight", "p99.9".
  std::string_view value;       ///< What stands for the value in the help.
  std::string_view standard{};  ///< The default, as text; "" where it depends, or there is none.
  std::string_view depends{};   ///< On what the default depends, in words.
  std::string_view help;        ///< Begins with the noun that the option sets.
  ValueType type;
  Loop loop = Loop::kBoth;
  Scope scope = Scope::kLoad;
  Role role = Role::kSeries;     ///< Two lines too many can be joined, two mixed ones never parted.
  std::string_view elsewhere{};  ///< Flags of other tools that mean the same: "--duration -d".
  bool advanced = false;         ///< Most people never need it.
  bool workload = false;         ///< Systems measured with different values did different work.

  /// False for what a run is measured without: where its files go, and targets.
  [[nodiscard]] bool concerns_run() const noexcept {
    return scope != Scope::kOutput && scope != Scope::kTarget;
  }
  [[nodiscard]] bool may_vary() const noexcept { return role >= Role::kLoad; }
  /// False for what a command decides itself that measures many loads, and for what is planned
  /// for one run only.
  [[nodiscard]] bool suits_many_loads() const noexcept {
    return name != "mode" && name != "rate" && name != "fault" && is_of_many_runs();
  }
  /// False for what only one run can have.
  [[nodiscard]] bool is_of_many_runs() const noexcept {
    return name != "hdr-out" && name != "progress";
  }
};

/// The entry of a record's `options` that tells apart two builds at one path.
inline constexpr std::string_view kChecksumOption = "executable_checksum";

/// The headings of the help, in their order.
enum class OptionGroup : std::uint8_t { kLoad, kTarget, kCluster, kOutput, kAdvanced };
std::string_view to_string(OptionGroup group) noexcept;
OptionGroup group_of(const OptionSpec& spec) noexcept;

/// All options of a run, in the order of the help.
std::span<const OptionSpec> all_options() noexcept;

/// The option of this name, with dashes or with underscores instead; null if there is none.
const OptionSpec* find_option(std::string_view name) noexcept;

/// Refuses a value by which the load changes during a run, such as "1k..20k" for the rate. Commands
/// that measure many loads compare runs by the one rate of each.
Result<void> check_one_load(const OptionSpec& spec, const std::string& value);

/// Whether the option of this name says how much load there is.
bool is_load(std::string_view name) noexcept;

/// An option's name as key of a TOML file or of a record: with underscores.
std::string option_key(std::string_view name);

}  // namespace raftperf::record
