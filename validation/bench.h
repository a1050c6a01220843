// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/result.h"
#include "cluster/cluster.h"
#include "drivers/driver.h"

namespace raftperf::bench {

/// Answers everything at the next poll and touches no system: what is left is the load generator.
class NullDriver final : public drivers::Driver {
 public:
  Result<void> connect(load::CompletionSink& sink) override {
    sink_ = &sink;
    taken_.reserve(load::OperationId::kSlotsMax);
    return {};
  }
  std::size_t submit(std::span<const load::Operation> operations) noexcept override {
    for (const load::Operation& operation : operations) {
      taken_.push_back(operation.id);
    }
    return operations.size();
  }
  void poll() noexcept override {
    if (taken_.empty()) {
      return;
    }
    const load::Arrival arrival = sink_->arrived();
    for (const load::OperationId id : taken_) {
      sink_->complete({.id = id}, arrival);
    }
    taken_.clear();
  }
  void reconnect(std::uint32_t) noexcept override {}
  [[nodiscard]] int wait_descriptor() const noexcept override { return -1; }
  [[nodiscard]] drivers::TransportStats transport() const override { return {}; }
  [[nodiscard]] std::uint32_t request_bytes(const load::Operation&) const noexcept override {
    return 0;
  }
  [[nodiscard]] std::string_view name() const noexcept override { return "null"; }

 private:
  load::CompletionSink* sink_ = nullptr;
  std::vector<load::OperationId> taken_;
};

/// etcd's Put, which the stub accepts like any gRPC call.
inline std::map<std::string, std::string> grpc_put_settings() {
  return {{"method", "etcdserverpb.KV/Put"}, {"request", R"(1: "raftperf/{key}" 2: "{value}")"}};
}

/// Runs the wire driver against the stub in another process, with the load generator around it, and
/// prints what it measured beside its goals. Judges nothing: a number depends on what
/// else the machine does, a ratio of two rows of one run much less. Returns whether the
/// stub could be started.
bool print_wire_table();

/// Two rates, each offered by 1, 2 and 4 workers, and by as many clients: what sharing a load
/// costs. Returns whether the stub could be started.
bool print_scale_table();

/// What real-time priority does to servers on the same cores, a stub and three nodes of libraft:
/// rates answered with it and without it, and their ratio. Takes two to three minutes.
bool print_pace_table();

/// Counts the instructions of one operation on the null path, wire, HTTP and gRPC, and compares
/// them with validation/instructions.txt, or rewrites it. Needs valgrind. The exit status: 1 if one
/// is more than 5 % above.
int check_instructions(bool rewrite);

/// What `check_instructions` starts under valgrind: one of the paths, against a stub at `endpoint`.
bool run_counted(const std::string& path, const std::string& endpoint);

/// The closed loop at the full rate alone, against a stub at `endpoint`.
bool run_profile_row(const std::string& endpoint);

/// A minute at the full rate: the resident size after 10 s and at the end.
bool print_memory_table();

/// Measures the load generator with its http driver beside wrk, h2load, oha and vegeta, as far as
/// they are in PATH, on the stub: the highest rate, the processor time of a request, how evenly
/// requests arrive at a fixed rate, and what each says of a server that stood still for 500 ms.
/// Tools in turn, five times; prints medians. Judges nothing. Returns whether it could begin.
bool print_http_peers();

/// The same beside etcd's own `benchmark`, on three nodes of etcd here that keep their logs in
/// memory.
bool print_etcd_peers();

/// Prints the Markdown tables of docs/VALIDATION.md: "protocols", "http" or "witness", or the first
/// two if `only` is empty.
bool print_cost_tables(const std::string& only);

/// Three nodes on this machine, which end with this process or by `stop`. Borrows `system`.
Result<cluster::Cluster> start_cluster(const cluster::SystemDescriptor& system,
                                       const std::string& durability);

}  // namespace raftperf::bench
