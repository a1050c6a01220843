// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <future>
#include <string>
#include <vector>

#include "cluster/cluster.h"

namespace raftperf::run {

/// Clusters of `raftperf cluster start` that run on this machine beside the one that is measured:
/// most likely forgotten, and in competition for its cores.
class Bystanders {
 public:
  /// Those of this user's state directory. `measured` are the run's nodes.
  explicit Bystanders(const std::vector<net::Endpoint>& measured);

  /// At both ends of the window. Does not wait for the answers.
  void read_usage();

  /// A line for each: what it is, the CPU time it took in the window, and how to end it.
  [[nodiscard]] std::vector<std::string> describe();

 private:
  struct Bystander {
    cluster::RunningNodes nodes;
    std::vector<std::future<cluster::NodeUsages>> readings;
  };

  std::vector<Bystander> all_;
};

}  // namespace raftperf::run
