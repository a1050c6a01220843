// SPDX-License-Identifier: Apache-2.0
//
// The identity of a configuration. Series, comparisons, labels, resuming and the runner all use it.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "record/run_record.h"

namespace raftperf::analysis {

/// What is the same for all runs of a series. An empty member is unknown, or does not apply.
struct Conditions {
  std::string system;
  std::optional<std::uint64_t> burst;  ///< Open loop only.
  std::string profile;
  std::string durability;
  std::string placement;               ///< Where the servers run, seen from the client.
  std::optional<std::uint64_t> nodes;  ///< Size of the cluster.
  /// Addresses of a cluster that was running already, sorted, a blank between them. Empty if the
  /// servers were started for the run: then no other run could have used them.
  std::string cluster;
  std::string version;  ///< The version of the library under test, where it is known.
  std::string machine;  ///< The load generator's machine: "AMD EPYC, 2 cores, Linux 6.18.0".
  std::string build;    ///< The load generator's build: "GNU 12.2.0 Release".
  /// What else was chosen for a run and can change what it measures, as
  /// "max_inflight=400 set=pipeline=4"; empty if all of it was the default.
  std::string variant;
  std::optional<std::uint64_t> measurement_version;
  std::string topology{};       ///< A fleet's topology: "multi_az".
  std::string node_machines{};  ///< The kinds of machine of a fleet's nodes.
  std::string server{};         ///< As `record::ClusterRecord::server_checksum`.
  std::string description{};    ///< As `record::ClusterRecord::description_checksum`.
  std::string knobs{};          ///< All knobs in force, as "batch_max=300,pipeline=4".

  // NOLINTNEXTLINE(modernize-use-nullptr): clang-tidy 14 takes the 0 of a default <=> for a pointer
  friend auto operator<=>(const Conditions&, const Conditions&) = default;
};

Conditions conditions_of(const record::RunRecord& record);

/// The values of the options that set a series apart, whether they were typed or are defaults. It
/// leaves out the defaults that a run fits to its load and its machine.
std::map<std::string, std::string> options_in_force(
    const std::vector<record::OptionRecord>& options);

/// Something in which A and B differ.
struct Difference {
  std::string what;
  std::string a;
  std::string b;

  friend bool operator==(const Difference&, const Difference&) = default;
};

/// The conditions that are known for both and differ, apart from `variant`. It lists only the knobs
/// that differ.
std::vector<Difference> differences(const Conditions& a, const Conditions& b);

/// "a=1" and "b=2" of "a=1,b=2".
std::vector<std::string> knobs_in(const std::string& list);

}  // namespace raftperf::analysis
