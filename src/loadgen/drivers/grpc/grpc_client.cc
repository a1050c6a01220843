// SPDX-License-Identifier: Apache-2.0
#include "drivers/grpc/grpc_client.h"

#include <fmt/format.h>

#include <array>
#include <mutex>
#include <thread>

#include "base/reply_text.h"
#include "drivers/grpc/grpc_session.h"
#include "net/protobuf.h"

namespace raftperf::drivers {

struct GrpcClient::Connection {
  using Deadline = BlockingStream::Deadline;

  ~Connection() {
    if (idle_reader.joinable()) {
      stream.shut_down();
      idle_reader.join();
    }
  }

  /// A server that stops waits until its PING is answered and its connections are closed, so a
  /// connection that nobody reads between two calls would keep it from stopping.
  void read_while_idle() {
    for (bool is_open = true; is_open;) {
      stream.await_input();
      const std::scoped_lock lock(mutex);
      is_open = take_available() && !session.is_leaving();
    }
    stream.shut_down();
  }

  Result<void> take_available() {
    while (true) {
      TRY_ASSIGN(const std::size_t size, stream.receive_available(input));
      if (size == 0) {
        return send_pending(std::chrono::steady_clock::now());
      }
      session.receive(std::span(input).first(size));
    }
  }

  Result<Reply> call(const GrpcMethod& method, GrpcHeaders headers, std::string_view request,
                     Deadline deadline) {
    while (!session.greeted()) {
      TRY(exchange(deadline));
    }
    reply.reset();
    session.set_headers(std::move(headers));
    if (!session.takes_calls() || !session.submit({}, method, std::as_bytes(std::span(request)))) {
      return Error::unavailable(address + ": the server accepts no calls");
    }
    while (!reply) {
      TRY(exchange(deadline));
    }
    (void)send_pending(deadline);  // A PING may have come with the reply.
    return *std::move(reply);
  }

  Result<void> send_pending(Deadline deadline) {
    std::vector<std::byte> output;
    for (auto bytes = session.output(); !bytes.empty(); bytes = session.output()) {
      output.insert(output.end(), bytes.begin(), bytes.end());
    }
    if (!session.problem().empty()) {
      return Error::bad_response("{}: invalid gRPC response: {}", address, session.problem());
    }
    return stream.send(output, deadline);
  }

  /// Sends what is pending and receives once.
  Result<void> exchange(Deadline deadline) {
    TRY(send_pending(deadline));
    TRY_ASSIGN(const std::size_t size, stream.receive(input, deadline));
    session.receive(std::span(input).first(size));
    return {};
  }

  void on_reply(const GrpcReply& received) {
    was_processed = received.processed;
    reply = Reply{.status = received.status,
                  .error = fmt::format("{}: {}", grpc_status_name(received.status),
                                       cluster::printable(received.message)),
                  .body = std::string(net::protobuf::as_text(received.body))};
  }

  std::string address;
  BlockingStream stream;
  GrpcSession session{{}, [this](const GrpcReply& received) { on_reply(received); }};
  std::optional<Reply> reply;
  bool was_processed = true;
  std::array<std::byte, 65536> input{};
  std::mutex mutex;  ///< Guards all of the above.
  std::thread idle_reader;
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
  std::unique_lock lock(connection_->mutex);
  auto reply = opened ? connection_->call({.path = path},
                                          grpc_headers(endpoint_, tls_ ? "https" : "http", token),
                                          request, deadline)
                      : opened.failure();
  tls_failed_ = connection_->stream.tls_failed();
  const bool was_served = reply && connection_->was_processed;
  const bool is_usable = was_served && connection_->session.takes_calls();
  lock.unlock();
  if (!is_usable) {
    connection_.reset();
  } else if (is_new) {
    connection_->idle_reader = std::thread(&Connection::read_while_idle, connection_.get());
  }
  const auto left =
      std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
  // The server may have restarted, or closed the idle connection, since the last call.
  return !was_served && !is_new && left.count() > 0 ? call(path, request, token, left)
                                                    : std::move(reply);
}

}  // namespace raftperf::drivers
