// SPDX-License-Identifier: Apache-2.0
//
// The driver contract: what a client protocol has to offer to be driven by the load generator.
// Frozen by tests/conformance/conformance.h, a suite that every driver passes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "drivers/driver_factory.h"
#include "load/completion_sink.h"
#include "metrics/counters.h"
#include "net/socket.h"
#include "workload/operation.h"
#include "workload/workload.h"

namespace raftperf::drivers {

/// Speaks to one system under test on behalf of one worker.
///
/// A driver moves bytes. It does not read the clock, sleep, retry, count operations,
/// log per operation, follow a redirect, choose keys, or decide when to send: the load generator
/// does these for all drivers alike (docs/MEASUREMENT.md). It has no option of the load
/// generator's.
///
/// Every method is called on the worker's thread, and so is the sink; a client library
/// with threads of its own hands its answers over in `poll()`.
class Driver {
 public:
  virtual ~Driver() = default;

  /// Connects to every node and returns once it is known which of them answer; blocks up
  /// to the configured time-out. Nodes that cannot be reached are reported by
  /// `sink.link_down`; an error if none can be. Whether fewer connections than asked will
  /// do is the load generator's decision (engine/run.cc). `sink` outlives the driver.
  virtual Result<void> connect(load::CompletionSink& sink) = 0;

  /// Hands over operations in order, without blocking. Returns how many were taken; the
  /// load generator offers the rest again, and their clocks keep running. Nothing is completed
  /// inside. Operations of one lane and node go over one connection. What is taken counts as
  /// sent just before this is called: a driver that makes a system call for each operation takes
  /// one at a time, or the last of them would be timed from the first one's send.
  virtual std::size_t submit(std::span<const load::Operation> operations) noexcept = 0;

  /// Lets the driver make progress without blocking: read, write, call `sink.complete`.
  /// Completes every taken operation once, unless its answer never comes; what a lost
  /// connection had outstanding is completed as unknown, reason lost. An answer to an
  /// operation that is over is passed on as well: the sink counts it as late.
  virtual void poll() noexcept = 0;

  /// Starts to connect to a node again, where connections are missing, without blocking;
  /// the outcome is reported by `link_up`, `link_degraded` or `link_down` in a later
  /// `poll()`, within the connect time-out. The load generator decides when.
  virtual void reconnect(std::uint32_t node) noexcept = 0;

  /// A member has joined at a node that had no address; connects as `reconnect` does. Only with
  /// `DriverFactory::follows_members`.
  virtual void locate(std::uint32_t /*node*/, const net::Endpoint& /*address*/) noexcept {}

  /// A descriptor that is readable when an answer or the loss of a connection is there,
  /// so that the load generator can wait for it, and not readable after a `poll()` has taken them;
  /// -1 if there is none and the load generator must poll. The load generator only asks whether it
  /// is readable. It polls every 10 ms whatever it says: time-outs of connecting need no timer.
  [[nodiscard]] virtual int wait_descriptor() const noexcept = 0;

  /// Off the hot path.
  [[nodiscard]] virtual TransportStats transport() const = 0;

  /// Bytes of one request on the wire, headers of this protocol included.
  [[nodiscard]] virtual std::uint32_t request_bytes(
      const load::Operation& operation) const noexcept = 0;

  /// Name in reports, e.g. "wire".
  [[nodiscard]] virtual std::string_view name() const noexcept = 0;
};

}  // namespace raftperf::drivers

/// What a plug-in defines, and nothing else does.
extern "C" const raftperf::drivers::DriverFactory* raftperf_driver();
