// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <nghttp2/nghttp2.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "drivers/grpc/grpc_session.h"

namespace raftperf::drivers {

/// The client's side of one HTTP/2 connection that carries bidirectional gRPC streams, without its
/// socket. The streams are meant to last, so the end of one is a `problem`. One thread.
class GrpcStreams {
 public:
  /// Called inside `receive` for each message. It may call `send`.
  using OnMessage = std::function<void(std::uint32_t stream, std::string_view message)>;

  GrpcStreams(const std::string& path, GrpcHeaders headers, OnMessage on_message);
  GrpcStreams(const GrpcStreams&) = delete;
  GrpcStreams& operator=(const GrpcStreams&) = delete;

  /// The caller chooses the number. An earlier stream of that number is cancelled.
  void open(std::uint32_t stream);
  /// REQUIRES: it was opened.
  void send(std::uint32_t stream, std::string_view message);

  /// All that is to be sent now.
  std::vector<std::byte> output();
  void receive(std::span<const std::byte> bytes);
  /// Why the connection must be closed; empty if it need not.
  [[nodiscard]] const std::string& problem() const noexcept { return problem_; }

 private:
  struct Stream {
    std::uint32_t number = 0;
    std::int32_t id = 0;
    std::string unsent{};
    std::string partial{};  ///< The beginning of a message.
    std::string status{};   ///< The server's words on why it ended.
  };
  struct Callbacks;

  void take(Stream& stream, std::string_view data);

  GrpcHeaders headers_;
  OnMessage on_message_;
  std::map<std::uint32_t, Stream> streams_;
  std::string problem_;
  std::unique_ptr<nghttp2_session, void (*)(nghttp2_session*)> session_{nullptr,
                                                                        nghttp2_session_del};
};

}  // namespace raftperf::drivers
