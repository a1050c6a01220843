// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/operation_kind.h"
#include "drivers/addresses.h"
#include "drivers/status_probe.h"

namespace raftperf::drivers {

struct DriverFactory;
class ObjectStore;

/// A `--set` setting that gives access to a running cluster.
struct AccessSetting {
  const char* name;
  const char* unit;
  const char* description;
};

/// The no-op server against which a driver's baseline is measured.
struct Baseline {
  std::string program;  ///< File name in the build directory; empty: there is none.
  std::vector<std::string> arguments;
};
inline Baseline no_baseline(const SettingMap& /*request*/) { return {}; }
/// The baseline of a protocol that the stub recognises by its first bytes.
inline Baseline stub_baseline(const SettingMap& /*request*/) {
  return {.program = "raftperf-stub"};
}

/// The syntax of a protocol whose requests are templates in the system definition.
struct RequestSyntax {
  std::string_view write_key;  ///< Required.
  std::string_view read_key;   ///< Present in a profile that can read.
  /// Validates one key independently of the others, so that all mistakes can be reported at once.
  Result<void> (*check)(const std::string& key, const std::string& value, OperationKind operation);
};

/// Whether a protocol's probes list and change the membership.
enum class MemberControl : std::uint8_t {
  kNone,
  /// Only the leader takes a change. The list names nodes, so it shows no member that others add.
  kAtLeader,
  /// Any member takes a change, and promotes no learner that lags. The list has addresses.
  kAnywhere,
};

/// All that the rest of raftperf knows about a protocol. Each is defined in its own directory and
/// listed in protocols.inc.
struct Protocol {
  std::string_view name;
  const DriverFactory* driver = nullptr;  ///< Null: a plug-in, or a status protocol only.
  Result<cluster::Probes> (*make_probes)(const cluster::StatusSource&,
                                         const cluster::Endpoints&) = nullptr;
  Baseline (*baseline)(const SettingMap& request) = no_baseline;
  Result<Addresses> (*parse_addresses)(std::string_view list) = parse_host_ports;
  std::span<const AccessSetting> access;
  const RequestSyntax* requests = nullptr;
  /// Whether a refusal, in the driver's words, is about credentials or permissions.
  bool (*denies_access)(std::string_view words) = nullptr;
  /// The smallest value that carries a write's identity to a server's ledger; 0: none does.
  std::uint32_t identity_size = 0;
  /// The first word of an append that servers with `keeps_ballast` keep; 0: there is none.
  std::uint64_t ballast_tag = 0;
  /// Its compare-and-set compares values, and a get reads them linearizably.
  bool has_registers = false;
  /// It exists only for measuring, so its servers hold no data of their users.
  bool is_for_measuring = false;
  /// The CPU time of a saturated worker for one operation (docs/VALIDATION.md); 0: unknown.
  double client_cpu_us = 0;

  // The remaining members apply where this protocol is the status source.

  /// Moves the driver's keys below `prefix` and returns the prefix as the servers spell it. Returns
  /// "" and changes nothing if these requests do not allow it.
  std::string (*confine_keys)(const std::string& prefix, SettingMap& driver) = nullptr;
  /// Creates the store that mixes and watches use; null: the protocol has neither.
  Result<std::unique_ptr<ObjectStore>> (*make_store)(const cluster::StatusSource&,
                                                     const net::Endpoint& member) = nullptr;
  MemberControl member_control = MemberControl::kNone;
  bool delays_apply = false;          ///< Its probe implements `StatusProbe::delay_apply`.
  bool has_groups = false;            ///< Its probe implements `StatusProbe::groups`.
  bool counts_by_prefix = false;      ///< Its operation count covers the run's prefix only.
  bool reads_own_copy = false;        ///< Each member answers a read from its own copy.
  bool always_reports_state = false;  ///< Every server of this protocol responds to the probe.
  /// Keys of `[leader]` that configure the probe, and the validation of one of them.
  std::span<const std::string_view> leader_keys;
  Result<void> (*check_leader_key)(const cluster::StatusSource&, std::string_view key) = nullptr;

  [[nodiscard]] bool is_templated() const noexcept { return requests != nullptr; }
};

std::span<const Protocol* const> all_protocols();
/// The defaults for a name that is not registered, such as that of a third-party plug-in.
const Protocol& protocol_named(std::string_view name);
/// The names of the protocols that have a status probe.
std::vector<std::string> status_protocols();

}  // namespace raftperf::drivers
