// SPDX-License-Identifier: Apache-2.0
#include "tests/e2e/replica_set.h"

#include <poll.h>

#include "net/socket.h"

namespace raftperf::e2e {

ReplicaSet::ReplicaSet(Hooks hooks) : hooks_(std::move(hooks)) {
  while (listeners_.size() < replicas_.size()) {
    listeners_.push_back(net::listen_on("127.0.0.1", 0).value());
  }
  thread_ = std::jthread([this](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      serve_once();
    }
  });
}

bool ReplicaSet::apply_to_all(const Bytes& payload, Replicas& replicas) {
  for (wire::State& replica : replicas) {
    replica.append(payload);
  }
  return true;
}

std::string ReplicaSet::nodes() const {
  std::vector<net::Endpoint> endpoints;
  endpoints.reserve(listeners_.size());
  for (const FileDescriptor& listener : listeners_) {
    endpoints.push_back({.host = "127.0.0.1", .port = net::bound_port(listener.get())});
  }
  return net::to_string(endpoints);
}

void ReplicaSet::serve_once() {
  std::vector<pollfd> watched;
  for (std::size_t node = 0; node < listeners_.size(); ++node) {
    FileDescriptor socket(::accept4(listeners_[node].get(), nullptr, nullptr, SOCK_CLOEXEC));
    if (socket.valid()) {
      net::set_no_delay(socket.get());
      const wire::HelloReply hello{.version = node == 2 ? hooks_.version : wire::kLedgerVersion,
                                   .node = static_cast<std::int32_t>(node)};
      clients_.push_back({std::move(socket), node, wire::ServerSession(hello)});
    }
    watched.push_back({listeners_[node].get(), POLLIN, 0});
  }
  clients_.remove_if([this](Client& client) { return receive(client); });
  for (const Client& client : clients_) {
    watched.push_back({client.socket.get(), POLLIN, 0});
  }
  ::poll(watched.data(), watched.size(), 20);
}

bool ReplicaSet::receive(Client& client) {
  std::array<std::byte, 4096> buffer{};
  const ssize_t size = ::recv(client.socket.get(), buffer.data(), buffer.size(), MSG_DONTWAIT);
  if (size <= 0) {
    return size == 0 || errno != EAGAIN;
  }
  client.input.insert(client.input.end(), buffer.begin(), buffer.begin() + size);
  Bytes out;
  const auto consumed = client.session.consume(
      client.input, out, [&](const wire::Frame& request) { answer(client.node, request, out); });
  client.input.erase(client.input.begin(),
                     client.input.begin() + static_cast<std::ptrdiff_t>(consumed.bytes));
  return ::send(client.socket.get(), out.data(), out.size(), MSG_NOSIGNAL) < 0 || consumed.close;
}

void ReplicaSet::answer(std::size_t node, const wire::Frame& request, Bytes& out) {
  const wire::State& replica = replicas_.at(node);
  if (request.kind == wire::Kind::kStatus) {
    wire::NodeStatus status{.node = static_cast<std::int32_t>(node),
                            .role = node == 0 ? wire::Role::kLeader : wire::Role::kFollower,
                            .leader = 0,
                            .term = 1,
                            .commit_index = appends_,
                            .applied_index = appends_,
                            .operation_count = replica.operation_count(),
                            .checksum = replica.checksum()};
    hooks_.status(status);
    wire::append_node_status(out, request.correlation_id, status);
  } else if (request.kind == wire::Kind::kAppliedWrites) {
    wire::append_applied_writes(out, request.correlation_id, replica.ledger().page(request.body));
    if (node == 2) {
      hooks_.page(out);
    }
  } else if (node != 0) {
    wire::append_not_leader(out, wire::reply_to(request), 0);
  } else if (hooks_.append(++appends_, {request.body.begin(), request.body.end()}, replicas_)) {
    wire::append_value(out, wire::reply_to(request), appends_);
  } else {
    wire::append_busy(out, wire::reply_to(request));
  }
}

}  // namespace raftperf::e2e
