// SPDX-License-Identifier: Apache-2.0
//
// How a driver is found, configured and created. driver.h says what it must do.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/result.h"
#include "net/socket.h"
#include "workload/operation.h"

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

class Driver;
using DriverPtr = std::unique_ptr<Driver>;

/// Raised when Driver, DriverConfig or anything they contain changes.
inline constexpr int kPluginAbi = 11;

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
