// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <memory>

#include "load/completion.h"
#include "load/write_numbers.h"
#include "workload/arrival_schedule.h"
#include "workload/time.h"
#include "workload/workload.h"

namespace raftperf::load {

enum class NoLeaderPolicy : std::uint8_t {
  kHold,  ///< A due operation takes a slot and waits, its clock running.
  kDrop,  ///< It is dropped at once, which hides the outage from the latencies.
};

enum class SendStamp : std::uint8_t {
  kOperation,  ///< One clock read for the first attempt of each operation.
  kBatch,      ///< One for all that are handed to the driver together.
};

enum class SendTo : std::uint8_t {
  kLeader,
  kAll,    ///< To the nodes in turn. What a follower redirects goes to the leader.
  kGiven,  ///< To the addresses in turn. A redirect is a rejection.
};

constexpr std::string_view to_string(SendTo send_to) noexcept {
  return enum_name(send_to, {"leader", "all", "given"});
}

class OperationHook;

struct WorkerOptions {
  LoadMode mode = LoadMode::kOpen;
  Stripe stripe;
  std::uint32_t slots = 1;  ///< This worker's share of MAX_INFLIGHT, or of the chains.
  Window window;
  WorkloadOptions workload;
  Duration timeout = std::chrono::seconds{5};  ///< From the first actual send.
  Duration drain = std::chrono::seconds{5};    ///< Never below `timeout`.
  NoLeaderPolicy no_leader = NoLeaderPolicy::kHold;
  SendStamp send_stamp = SendStamp::kOperation;
  std::uint32_t nodes = 1;
  int leader = kNoNode;  ///< Who leads at the start, if it is known.
  SendTo send_to = SendTo::kLeader;
  bool reads_on_every_node = false;  ///< With SendTo::kLeader: followers get some of the reads.
  std::shared_ptr<OperationHook> hook{};  ///< For this worker alone; may be null.
  /// Each operation in flight has its own connection, so responses never share a timestamp.
  bool connection_per_slot = false;
  std::uint32_t spare_nodes = 0;  ///< The last of `nodes`: for members that join during the run.
  /// Compare-and-sets are followed as chains instead. REQUIRES: none if the workload has reads.
  WriteNumbering numbering{};

  /// The longest latency that can occur when nothing goes wrong, doubled, since a client
  /// that is stopped for a while must still find its values recorded.
  [[nodiscard]] Duration range_max() const noexcept;
};

}  // namespace raftperf::load
