// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <nghttp2/nghttp2.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "drivers/grpc/grpc_message.h"

namespace raftperf::drivers {

/// The headers of every request on a connection, in order; all but its path.
using GrpcHeaders = std::vector<std::pair<std::string, std::string>>;

/// With `authorization` unless `token` is empty.
GrpcHeaders grpc_headers(const net::Endpoint& node, const char* scheme, const std::string& token);

/// The client's side of one HTTP/2 connection that carries unary calls of gRPC, without its
/// socket: any number of them at a time, answered in any order. One thread.
///
/// It holds one request at most whose bytes the server's windows do not allow yet; until they do
/// it takes no other, so what a server does not read stays with the load generator.
class GrpcSession {
 public:
  /// Called inside `receive`, once for each call that has ended.
  using OnReply = std::function<void(const GrpcReply& reply)>;

  GrpcSession(GrpcHeaders headers, OnReply on_reply);
  GrpcSession(const GrpcSession&) = delete;
  GrpcSession& operator=(const GrpcSession&) = delete;
  ~GrpcSession();

  /// Replaces the headers of all later calls. REQUIRES: those of earlier calls have been output.
  void set_headers(GrpcHeaders headers);
  void set_on_reply(OnReply on_reply) noexcept { on_reply_ = std::move(on_reply); }
  /// Whether `submit` may be called: the last request is whole in what `output` has returned.
  [[nodiscard]] bool takes_calls() const noexcept {
    return greeted_ && !leaving_ && is_whole() && problem_.empty();
  }
  /// Begins a call. Its message must stay as it is until `takes_calls`, the method until the reply.
  /// False if the server bears no further call now. REQUIRES: takes_calls().
  bool submit(load::OperationId id, const GrpcMethod& method,
              std::span<const std::byte> message) noexcept;
  /// What is to be sent next; empty if there is nothing. Valid until the next call of `output`.
  std::span<const std::byte> output() noexcept;

  /// Takes what the server sent, whatever pieces it comes in.
  void receive(std::span<const std::byte> bytes) noexcept;
  /// The server has greeted: calls may begin.
  [[nodiscard]] bool greeted() const noexcept { return greeted_; }
  /// It takes no more calls.
  [[nodiscard]] bool is_leaving() const noexcept { return leaving_; }
  /// It takes no more calls, and all that it took have ended: another connection is needed.
  [[nodiscard]] bool is_over() const noexcept { return leaving_ && open_ == 0; }
  /// What the server did against the protocol; empty if nothing. The connection must be closed.
  [[nodiscard]] const std::string& problem() const noexcept { return problem_; }

 private:
  struct Call {
    load::OperationId id;
    const GrpcMethod* method = nullptr;
    std::int32_t stream = 0;  ///< 0: no call.
    bool ended = false;       ///< Its reply has been reported.
    int http_status = 0;
    int status = -1;  ///< -1: none came.
    std::string message;
    std::vector<std::byte> body;  ///< With gRPC's prefix.
  };
  struct Callbacks;
  struct Delete {
    void operator()(nghttp2_session* session) const noexcept { nghttp2_session_del(session); }
  };

  [[nodiscard]] bool is_whole() const noexcept { return message_.empty() && prefix_left_ == 0; }
  [[nodiscard]] Call& take_call();
  void cancel_earlier(std::uint32_t slot) noexcept;
  void end(Call& call, std::uint32_t error_code) noexcept;
  void release(Call& call) noexcept;

  GrpcHeaders headers_;
  std::vector<nghttp2_nv> fields_;  ///< Views of the path and of `headers_`.
  OnReply on_reply_;
  std::unique_ptr<nghttp2_session, Delete> session_;
  std::vector<std::unique_ptr<Call>> calls_;
  std::vector<Call*> free_;
  std::uint32_t open_ = 0;
  std::uint32_t open_max_ = 0;
  const Call* sending_ = nullptr;
  std::span<const std::byte> message_;  ///< What is left of the request that is being sent.
  std::size_t prefix_left_ = 0;
  std::size_t message_size_ = 0;
  bool greeted_ = false;
  bool leaving_ = false;
  std::string problem_;
};

/// Bytes of a request whose message has `message_size` bytes, frames included. The first one of a
/// connection is longer, since it tells the server headers that the others refer to.
std::size_t grpc_request_size(const std::string& path, const GrpcHeaders& headers,
                              std::size_t message_size);

/// `%E2%82%AC` as gRPC writes texts in headers.
std::string percent_decoded(std::string_view text);

}  // namespace raftperf::drivers
