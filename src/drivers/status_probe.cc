// SPDX-License-Identifier: Apache-2.0
#include "drivers/status_probe.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "base/enum_name.h"
#include "base/nearest.h"
#include "net/socket.h"
#include "wire/cpp/client.h"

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
    return Error{fmt::format("{} does not tell who leads", net::to_string(endpoint_))};
  }

 private:
  net::Endpoint endpoint_;
};

/// The probe for servers of the wire protocol (wire/SPEC.md).
class WireProbe final : public StatusProbe {
 public:
  explicit WireProbe(net::Endpoint endpoint) : endpoint_(std::move(endpoint)) {}

  Result<NodeStatus> status(Timeout timeout) override {
    const auto deadline = std::chrono::steady_clock::now() + timeout;
    TRY(ensure_connected(timeout));
    const auto left = std::chrono::ceil<Timeout>(deadline - std::chrono::steady_clock::now());
    TRY_ASSIGN(const wire::Reply reply, client_->status(std::max(left, Timeout{1})));
    TRY(check_ok("status", reply));
    const wire::NodeStatus& status = reply.node_status;
    static_assert(static_cast<int>(Role::kUnavailable) ==
                  static_cast<int>(wire::Role::kUnavailable));
    return NodeStatus{.node = status.node,
                      .role = static_cast<Role>(status.role),  // The same, in the same order.
                      .leader = status.leader,
                      .term = status.term,
                      .commit_index = status.commit_index,
                      .applied_index = status.applied_index,
                      .operation_count = status.operation_count,
                      .checksum = status.checksum,
                      .run_token = status.run_token};
  }

  Result<void> write(Timeout timeout) override {
    constexpr std::array<std::byte, 8> kPayload{};
    TRY(ensure_connected(timeout));
    TRY_ASSIGN(const wire::Reply reply, client_->append(kPayload, timeout));
    return check_ok("append", reply);
  }

  Result<void> transfer_leader(int node, Timeout timeout) override {
    TRY(ensure_connected(timeout));
    TRY_ASSIGN(const wire::Reply reply, client_->transfer_leader(node, timeout));
    return check_ok("transfer_leader", reply);
  }

 private:
  Result<void> ensure_connected(Timeout timeout) {
    if (!client_ || !client_->is_open()) {
      client_.reset();
      TRY_ASSIGN(wire::Client connected, wire::Client::connect(endpoint_, timeout));
      client_.emplace(std::move(connected));
    }
    return {};
  }

  /// A refusal as one line: "127.0.0.1:8301: append was answered not_leader".
  [[nodiscard]] Result<void> check_ok(std::string_view request, const wire::Reply& reply) const {
    if (reply.status == wire::Status::kOk) {
      return {};
    }
    return Error{fmt::format("{}: {} was answered {}{}{}", net::to_string(endpoint_), request,
                             wire::to_string(reply.status), reply.error_text.empty() ? "" : ": ",
                             reply.error_text)};
  }

  net::Endpoint endpoint_;
  std::optional<wire::Client> client_;
};

}  // namespace

std::string_view to_string(Role role) noexcept {
  return enum_name(role, {"follower", "candidate", "leader", "unavailable", "untold"});
}

std::string describe(const NodeStatus& status) {
  if (status.role == Role::kUntold) {
    return "accepts connections; its state is not told";
  }
  std::string text = fmt::format("{}, term {}, applied {}", to_string(status.role), status.term,
                                 status.applied_index);
  if (!status.version.empty()) {
    text += "; " + status.version;
  }
  if (status.database_bytes > 0) {
    text += fmt::format(", database {:.1f} MiB",
                        static_cast<double>(status.database_bytes) / (1U << 20U));
  }
  return text;
}

Result<Probes> make_probes(std::string_view protocol, const Endpoints& endpoints) {
  const std::string name(protocol.substr(0, protocol.find('\n')));
  const Settings settings = read_settings(std::string(protocol));
  if (name == kUntoldState) {
    return make_each<PortProbe>(endpoints);
  }
  if (name == "wire") {
    return make_each<WireProbe>(endpoints);
  }
  if (name == "http" || name == "aeron" || name == "baidu") {
    return make_http_probes(endpoints, name == "baidu");
  }
  if (name == kEtcdState) {
    return make_etcd_probes(endpoints, settings);
  }
  if (name == "zookeeper") {
    return make_zookeeper_probes(endpoints, settings);
  }
  const std::vector<std::string> known{"aeron", "baidu", "etcd", "http", "wire", "zookeeper"};
  return Error{
      fmt::format("no way is known to ask a node of protocol '{}' for its state; allowed: {}{}",
                  name, fmt::join(known, ", "), did_you_mean(name, known))};
}

}  // namespace raftperf::cluster
