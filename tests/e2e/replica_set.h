// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <functional>
#include <list>
#include <string>
#include <thread>
#include <vector>

#include "base/files.h"
#include "wire/cpp/server_session.h"
#include "wire/cpp/state.h"

namespace raftperf::e2e {

/// Three replicas of the C++ adapter library's state on loopback ports, into which a test plants
/// defects. node0 leads. The hooks run on the set's own thread.
class ReplicaSet {
 public:
  using Bytes = std::vector<std::byte>;
  using Replicas = std::array<wire::State, 3>;

  struct Hooks {
    /// Applies append number `n`, counted from 1, and returns whether it is acknowledged.
    std::function<bool(std::uint64_t n, const Bytes& payload, Replicas& replicas)> append =
        [](std::uint64_t /*n*/, const Bytes& payload, Replicas& replicas) {
          return apply_to_all(payload, replicas);
        };
    /// May change a node's status. Every node claims to have applied the whole log.
    std::function<void(wire::NodeStatus& status)> status = [](wire::NodeStatus&) {};
    /// May change node2's frame with a page of its ledger.
    std::function<void(Bytes& frame)> page = [](Bytes&) {};
    std::uint16_t version = wire::kLedgerVersion;  ///< The version that node2 reports.
  };

  explicit ReplicaSet(Hooks hooks);

  static bool apply_to_all(const Bytes& payload, Replicas& replicas);
  /// The value for --nodes.
  [[nodiscard]] std::string nodes() const;

 private:
  struct Client {
    FileDescriptor socket;
    std::size_t node = 0;
    wire::ServerSession session;
    Bytes input{};
  };

  void serve_once();
  /// Returns whether the client is gone.
  bool receive(Client& client);
  void answer(std::size_t node, const wire::Frame& request, Bytes& out);

  Hooks hooks_;
  Replicas replicas_;
  std::uint64_t appends_ = 0;
  std::vector<FileDescriptor> listeners_;
  std::list<Client> clients_;
  std::jthread thread_;
};

}  // namespace raftperf::e2e
