// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <iterator>
#include <string>
#include <string_view>

#include "drivers/driver_factory.h"
#include "drivers/status_probe.h"

namespace raftperf::run {

/// Validates `--key-root`: names separated by slashes.
Result<void> check_key_root(std::string_view root);

/// The source whose probes create and delete a run's keys.
cluster::StatusSource key_source(cluster::StatusSource status, const std::string& client_protocol);

/// Whether the keys below a prefix can be deleted through this protocol, with these requests.
bool can_delete_keys(std::string_view protocol, const drivers::DriverConfig& driver);

/// Moves the driver's keys below a new random prefix under `root`, and returns that prefix with
/// its final slash. Returns "" and changes nothing if raftperf cannot choose the keys of
/// this system. REQUIRES: `root` passes `check_key_root`.
std::string assign_key_prefix(std::string_view protocol, std::string_view root,
                              drivers::DriverConfig& driver);

/// Creates and deletes one run's prefix, through the first node that responds. Blocks.
class RunKeys {
 public:
  /// REQUIRES: `probes` were made with the run's prefix.
  explicit RunKeys(cluster::Probes probes) : probes_(std::move(probes)) {}

  /// Adds the probes of members that have joined.
  void add(cluster::Probes probes) { std::ranges::move(probes, std::back_inserter(probes_)); }
  Result<void> prepare();
  Result<void> remove();

 private:
  using Request = Result<void> (cluster::StatusProbe::*)(cluster::StatusProbe::Timeout);
  Result<void> ask_any_node(Request request);

  cluster::Probes probes_;
  std::size_t node_ = 0;  ///< The last that responded.
};

}  // namespace raftperf::run
