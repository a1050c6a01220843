// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "fault/relay.h"
#include "fault/round_trips.h"
#include "host/namespaces.h"

namespace raftperf::fault {

/// A network namespace for each node and one for the client, with a link between every two. The
/// client is as far from each node as node 0 is. Nothing connects it to the host's network.
/// Thread-safe.
class EmulatedNetwork {
 public:
  static constexpr int kNodesMax = 9;  ///< The number of links grows with its square.

  struct Options {
    int nodes = 3;
    RoundTrips round_trips;  ///< The round trip of every pair of nodes.
    bool adjustable =
        false;  ///< Allows `add_delay`. Otherwise links without delay are plain veths.
  };

  /// An Error names the missing privilege or program. See `acquire_namespace_privilege`.
  static Result<void> check();
  static Result<std::unique_ptr<EmulatedNetwork>> create(const Options& options);

  /// Runs `work` in the client's namespace, with the threads and processes that it starts.
  Result<void> run_as_client(const std::function<void()>& work);

  static std::string address(int node);
  [[nodiscard]] const cluster::NetworkNamespace& space(int node) const;

  /// Changes the round trips of all pairs, and the client's with them. An Error if a link that was
  /// created without a delay would get one.
  Result<void> set_round_trips(const RoundTrips& round_trips);
  /// Lengthens a round trip, or shortens it again.
  Result<void> add_delay(Link link, std::chrono::nanoseconds delay);

  /// The median of `count` actual round trips.
  [[nodiscard]] Result<std::chrono::nanoseconds> measure(Link link, int count) const;
  /// Measures every link between nodes.
  [[nodiscard]] Result<record::NetworkRecord> measure() const;

  /// Null where netem does the work, or nothing is delayed.
  [[nodiscard]] Relay* relay() const { return relay_.get(); }

 private:
  struct Delayed {
    std::chrono::nanoseconds round_trip{0};
    std::size_t relay_pair = 0;
  };

  Result<void> choose_mechanism();
  Result<void> connect(Link link);
  Result<void> assign_addresses(int member) const;

  Options options_;
  std::vector<cluster::NetworkNamespace> spaces_;  ///< The nodes, then the client.
  std::optional<cluster::NetworkNamespace> relay_space_;
  std::unique_ptr<Relay> relay_;
  std::mutex mutex_;
  std::map<Link, Delayed> delayed_;  // The values are GUARDED_BY mutex_.
};

}  // namespace raftperf::fault
