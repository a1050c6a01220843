// SPDX-License-Identifier: Apache-2.0
#include "drivers/status_probe.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/enum_name.h"
#include "base/nearest.h"
#include "drivers/protocol.h"
#include "net/socket.h"

namespace raftperf::cluster {
namespace {

using Role = NodeStatus::Role;

/// The probe for servers that do not tell their state: knows whether a port is served.
class PortProbe final : public StatusProbe {
 public:
  explicit PortProbe(net::Endpoint endpoint) : endpoint_(std::move(endpoint)) {}

  Result<NodeStatus> status(Timeout timeout) override {
    TRY(net::connect_to(endpoint_, timeout));
    return NodeStatus{.role = Role::kUntold};
  }
  /// Writes nothing: a client's request is all that these servers know.
  Result<void> write(Timeout /*timeout*/) override { return {}; }
  Result<void> transfer_leader(int /*node*/, Timeout /*timeout*/) override {
    return Error::unsupported("{} does not report its leader", net::to_string(endpoint_));
  }

 private:
  net::Endpoint endpoint_;
};

}  // namespace

std::string_view to_string(Role role) noexcept {
  return enum_name(role, {"follower", "candidate", "leader", "unavailable", "untold"});
}

std::vector<std::string> voter_addresses(const std::vector<Member>& members) {
  std::vector<std::string> addresses;
  for (const Member& member : members) {
    if (!member.is_learner) {
      addresses.push_back(member.address.empty() ? "(not started)" : member.address);
    }
  }
  return addresses;
}

std::string describe(const NodeStatus& status) {
  if (status.role == Role::kUntold) {
    return "accepts connections; status unknown";
  }
  const auto reported = [](std::uint64_t number) {
    return number > 0 ? std::to_string(number) : "-";
  };
  std::string text = fmt::format("{}, term {}, applied {}", to_string(status.role),
                                 reported(status.term), reported(status.applied_index));
  if (!status.version.empty()) {
    text += "; " + status.version;
  }
  if (status.database_bytes > 0) {
    text += fmt::format(", database {:.1f} MiB",
                        static_cast<double>(status.database_bytes) / (1U << 20U));
  }
  return text;
}

Result<Probes> make_probes(const StatusSource& source, const Endpoints& endpoints) {
  if (source.is_unreported()) {
    return make_each<PortProbe>(endpoints);
  }
  if (const auto make = drivers::protocol_named(source.protocol).make_probes) {
    return make(source, endpoints);
  }
  const std::vector<std::string> known = drivers::status_protocols();
  return Error::unsupported("protocol '{}' has no status probe", source.protocol)
      .advise("allowed: {}{}", fmt::join(known, ", "), did_you_mean(source.protocol, known));
}

}  // namespace raftperf::cluster
