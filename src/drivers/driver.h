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
#include "load/completion_sink.h"
#include "load/counters.h"
#include "net/socket.h"
#include "workload/operation.h"
#include "workload/workload.h"

namespace raftperf::drivers {

/// What a driver is made from. One driver per worker.
struct DriverConfig {
  std::vector<net::Endpoint> nodes;  ///< By node index; what `Operation::node` means.
  std::uint32_t connections = 1;     ///< Per node, where the protocol shares connections.
  std::uint32_t in_flight_max = 1;   ///< Slots of the worker; ids name slots below it.
  load::OperationKind operation = load::OperationKind::kAppend;  ///< What will be submitted.
  /// Gets will be submitted as well, of keys that `operation` writes. A driver that has none
  /// refuses to be made. A get must be linearizable unless the settings say otherwise: its answer
  /// has every write that was acknowledged before it was submitted.
  bool reads = false;
  std::uint32_t value_size = 64;                    ///< Bytes of the operation's payload.
  std::chrono::milliseconds connect_timeout{5000};  ///< For each attempt, greeting included.
  std::map<std::string, std::string> settings;  ///< Of this protocol, from system.toml and --set.
  /// Bytes of each key, including the prefix that the driver knows; 0: the driver's natural size.
  std::uint32_t key_size = 0;
  std::uint64_t key_max = 0;  ///< The highest key number; it must fit `key_size`.
  /// Each get must report the `Operation::value` of the write that it saw, and a compare-and-set
  /// must compare such values. A driver that cannot do so refuses to be created.
  bool read_values = false;
  /// Each get reports `digest_of` the first `value_size` bytes of the value instead.
  bool digests_values = false;

  // Set only where the protocol has an ObjectStore.
  bool revisions = false;             ///< A write's `Completion::value` must be its revision.
  std::string key_prefix{};           ///< Of the run.
  std::vector<std::string> groups{};  ///< Of a mix.
  std::uint32_t page_size = 0;        ///< Of its lists, as the next: see `load::Mix`.
  std::uint32_t page_bytes_max = 0;
  std::chrono::seconds lease_ttl{0};
};

/// What the transport did so far. Counts of the driver's own I/O, not of operations.
struct TransportStats {
  std::uint32_t connections_asked = 0;
  std::uint32_t connections_live = 0;
  std::uint64_t frames_sent = 0;
  std::uint64_t sends = 0;  ///< System calls, or the protocol's equivalent.
  std::uint64_t frames_received = 0;
  std::uint64_t receives = 0;
  std::uint64_t protocol_errors = 0;  ///< Connections closed because of what the server sent.
  /// What the client library's own runtime cost this process since the driver connected, by
  /// name and unit, e.g. gc_ms; for the record.
  std::map<std::string, std::int64_t> runtime;
  /// Why connections are missing, as one line for a person; empty if none is.
  std::string trouble;
};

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

using DriverPtr = std::unique_ptr<Driver>;

/// Raised when Driver, DriverConfig or anything they contain changes.
inline constexpr int kPluginAbi = 10;

/// How many connections a worker has to each node.
enum class Connections : std::uint8_t {
  kAsAsked,     ///< `--connections`: each carries any number of outstanding operations.
  kOnePerSlot,  ///< As many as operations may be in flight: each carries one.
  kOwn,         ///< The driver's own affair.
};

/// What a plug-in `raftperf-driver-<protocol>.so` exports, and what a built-in driver
/// registers: how to make one driver for one worker.
struct DriverFactory {
  int abi = kPluginAbi;
  const char* protocol = "";
  Result<DriverPtr> (*create)(const DriverConfig& config) = nullptr;
  Connections connections = Connections::kAsAsked;
  /// Accepts any key in any slot, reports missing keys, and honours `key_size` and `read_values`.
  bool key_value = false;
  /// Accepts nodes without an address, and implements `locate`.
  bool follows_members = false;
};

/// The built-in drivers.
extern const DriverFactory kBaiduDriver;
extern const DriverFactory kGrpcDriver;
extern const DriverFactory kHttpDriver;
extern const DriverFactory kSimDriver;
extern const DriverFactory kWireDriver;

/// The one symbol that a plug-in exports.
inline constexpr const char* kPluginSymbol = "raftperf_driver";

/// The driver of a protocol: built in, or loaded from a plug-in in `plugin_dir`. The
/// error of a missing or unfit plug-in says what to do.
Result<const DriverFactory*> find_driver(const std::string& protocol,
                                         const std::filesystem::path& plugin_dir);

/// Protocols that `find_driver` knows: the built-in ones and the plug-ins present.
std::vector<std::string> known_protocols(const std::filesystem::path& plugin_dir);

}  // namespace raftperf::drivers

/// What a plug-in defines, and nothing else does.
extern "C" const raftperf::drivers::DriverFactory* raftperf_driver();
