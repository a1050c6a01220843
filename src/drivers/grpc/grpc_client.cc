// SPDX-License-Identifier: Apache-2.0
#include "drivers/grpc/grpc_client.h"

#include <fmt/format.h>

#include <array>

#include "base/reply_text.h"
#include "drivers/grpc/grpc_session.h"
#include "net/protobuf.h"

namespace raftperf::drivers {

struct GrpcClient::Connection {
  using Deadline = BlockingStream::Deadline;

  Result<Reply> call(const GrpcMethod& method, GrpcHeaders headers, std::string_view request,
                     Deadline deadline) {
    while (!session.greeted()) {
      TRY(exchange(deadline));
    }
    reply.reset();
    session.set_headers(std::move(headers));
    if (!session.takes_calls() || !session.submit({}, method, std::as_bytes(std::span(request)))) {
      return Error{address + ": the server accepts no calls"};
    }
    while (!reply) {
      TRY(exchange(deadline));
    }
    return *std::move(reply);
  }

  /// Sends what is pending and receives once.
  Result<void> exchange(Deadline deadline) {
    std::vector<std::byte> output;
    for (auto bytes = session.output(); !bytes.empty(); bytes = session.output()) {
      output.insert(output.end(), bytes.begin(), bytes.end());
    }
    if (!session.problem().empty()) {
      return Error{fmt::format("{}: invalid gRPC response: {}", address, session.problem())};
    }
    TRY(stream.send(output, deadline));
    TRY_ASSIGN(const std::size_t size, stream.receive(input, deadline));
    session.receive(std::span(input).first(size));
    return {};
  }

  void on_reply(const GrpcReply& received) {
    reply = Reply{.status = received.status,
                  .error = fmt::format("{}: {}", grpc_status_name(received.status),
                                       cluster::printable(received.message)),
                  .body = std::string(net::protobuf::as_text(received.body))};
  }

  std::string address;
  BlockingStream stream;
  GrpcSession session{{}, [this](const GrpcReply& received) { on_reply(received); }};
  std::optional<Reply> reply;
  std::array<std::byte, 65536> input{};
};

GrpcClient::GrpcClient(net::Endpoint endpoint, std::shared_ptr<const TlsClient> tls)
    : endpoint_(std::move(endpoint)), tls_(std::move(tls)) {}

GrpcClient::~GrpcClient() = default;

Result<GrpcClient::Reply> GrpcClient::call(const std::string& path, std::string_view request,
                                           const std::string& token,
                                           std::chrono::milliseconds timeout) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  const bool is_new = connection_ == nullptr;
  Result<void> opened;
  if (is_new) {
    connection_ = std::make_unique<Connection>();
    connection_->address = net::to_string(endpoint_);
    opened = connection_->stream.open(endpoint_, tls_.get(), deadline);
  }
  auto reply = opened ? connection_->call({.path = path},
                                          grpc_headers(endpoint_, tls_ ? "https" : "http", token),
                                          request, deadline)
                      : Error{opened.error()};
  tls_failed_ = connection_->stream.tls_failed();
  if (!reply || !connection_->session.takes_calls()) {
    connection_.reset();
  }
  const auto left =
      std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
  // The server may have restarted, or closed the idle connection, since the last call.
  return !reply && !is_new && left.count() > 0 ? call(path, request, token, left)
                                               : std::move(reply);
}

}  // namespace raftperf::drivers
