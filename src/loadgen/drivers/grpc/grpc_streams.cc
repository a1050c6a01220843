// SPDX-License-Identifier: Apache-2.0
#include "drivers/grpc/grpc_streams.h"

#include <array>
#include <utility>

#include "base/check.h"
#include "net/http2.h"

namespace raftperf::drivers {
namespace {

using net::http2::kGrpcPrefixSize;

// Wide, so that the server never waits for this client's permission.
constexpr std::uint32_t kWindowOfStream = 16U << 20U;
constexpr std::int32_t kWindowOfConnection = (1U << 31U) - 1;
constexpr std::size_t kStreamedMessageMax = std::size_t{1} << 30U;

std::string_view chars_of(const std::uint8_t* data, std::size_t size) {
  return {reinterpret_cast<const char*>(data), size};
}

}  // namespace

/// nghttp2's side; `user_data` is the GrpcStreams.
struct GrpcStreams::Callbacks {
  /// Null once it is cancelled.
  static Stream* stream_of(nghttp2_session* session, std::int32_t id) {
    auto* stream = static_cast<Stream*>(nghttp2_session_get_stream_user_data(session, id));
    return stream != nullptr && stream->id == id ? stream : nullptr;
  }

  static int on_header(nghttp2_session* session, const nghttp2_frame* frame,
                       const std::uint8_t* name, std::size_t name_size, const std::uint8_t* value,
                       std::size_t value_size, std::uint8_t /*flags*/, void* /*user_data*/) {
    if (Stream* stream = stream_of(session, frame->hd.stream_id);
        stream != nullptr && chars_of(name, name_size) == "grpc-message") {
      stream->status = percent_decoded(chars_of(value, value_size));
    }
    return 0;
  }

  static int on_data(nghttp2_session* session, std::uint8_t /*flags*/, std::int32_t id,
                     const std::uint8_t* data, std::size_t size, void* user_data) {
    if (Stream* stream = stream_of(session, id)) {
      static_cast<GrpcStreams*>(user_data)->take(*stream, chars_of(data, size));
    }
    return 0;
  }

  static int on_frame(nghttp2_session* session, const nghttp2_frame* frame, void* user_data) {
    const nghttp2_frame_hd& head = frame->hd;
    const bool ends = head.type == NGHTTP2_RST_STREAM ||
                      ((head.type == NGHTTP2_HEADERS || head.type == NGHTTP2_DATA) &&
                       (head.flags & NGHTTP2_FLAG_END_STREAM) != 0);
    std::string& problem = static_cast<GrpcStreams*>(user_data)->problem_;
    if (head.type == NGHTTP2_GOAWAY) {
      problem = "the server is closing the connection";
    } else if (const Stream* stream = ends ? stream_of(session, head.stream_id) : nullptr) {
      problem = stream->status.empty() ? "the server ended the stream" : stream->status;
    }
    return 0;
  }

  static ssize_t read(nghttp2_session* session, std::int32_t id, std::uint8_t* buffer,
                      std::size_t size, std::uint32_t* /*flags*/, nghttp2_data_source* /*source*/,
                      void* /*user_data*/) {
    Stream* stream = stream_of(session, id);
    if (stream == nullptr || stream->unsent.empty()) {
      return NGHTTP2_ERR_DEFERRED;
    }
    const std::size_t count = stream->unsent.copy(reinterpret_cast<char*>(buffer), size);
    stream->unsent.erase(0, count);
    return static_cast<ssize_t>(count);
  }
};

GrpcStreams::GrpcStreams(const std::string& path, GrpcHeaders headers, OnMessage on_message)
    : headers_(std::move(headers)), on_message_(std::move(on_message)) {
  headers_.emplace(headers_.begin(), ":path", path);
  nghttp2_session_callbacks* callbacks = nullptr;
  CHECK_EQ(nghttp2_session_callbacks_new(&callbacks), 0);
  nghttp2_session_callbacks_set_on_header_callback(callbacks, Callbacks::on_header);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, Callbacks::on_data);
  nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, Callbacks::on_frame);
  nghttp2_session* session = nullptr;
  CHECK_EQ(nghttp2_session_client_new(&session, callbacks, this), 0);
  nghttp2_session_callbacks_del(callbacks);
  session_.reset(session);
  constexpr std::array<nghttp2_settings_entry, 2> kSettings{
      {{NGHTTP2_SETTINGS_ENABLE_PUSH, 0}, {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, kWindowOfStream}}};
  CHECK_EQ(nghttp2_submit_settings(session, NGHTTP2_FLAG_NONE, kSettings.data(), kSettings.size()),
           0);
  CHECK_EQ(
      nghttp2_session_set_local_window_size(session, NGHTTP2_FLAG_NONE, 0, kWindowOfConnection), 0);
}

void GrpcStreams::open(std::uint32_t stream) {
  Stream& opened = streams_[stream];
  if (opened.id > 0) {
    nghttp2_submit_rst_stream(session_.get(), NGHTTP2_FLAG_NONE, opened.id, NGHTTP2_CANCEL);
  }
  std::vector<nghttp2_nv> fields;
  for (auto& [name, value] : headers_) {
    fields.push_back({.name = reinterpret_cast<std::uint8_t*>(name.data()),
                      .value = reinterpret_cast<std::uint8_t*>(value.data()),
                      .namelen = name.size(),
                      .valuelen = value.size(),
                      .flags = NGHTTP2_NV_FLAG_NONE});
  }
  const nghttp2_data_provider provider{.source = {.ptr = nullptr},
                                       .read_callback = Callbacks::read};
  opened = {.number = stream,
            .id = nghttp2_submit_request(session_.get(), nullptr, fields.data(), fields.size(),
                                         &provider, &opened)};
  if (opened.id < 0) {
    problem_ = nghttp2_strerror(opened.id);
  }
}

void GrpcStreams::send(std::uint32_t stream, std::string_view message) {
  Stream& to = streams_.at(stream);
  to.unsent += '\0';  // Not compressed.
  for (const unsigned shift : {24U, 16U, 8U, 0U}) {
    to.unsent += static_cast<char>(message.size() >> shift);
  }
  to.unsent += message;
  (void)nghttp2_session_resume_data(session_.get(), to.id);  // Fails unless it was waiting.
}

void GrpcStreams::take(Stream& stream, std::string_view data) {
  const bool continues = !stream.partial.empty();
  if (continues) {
    data = stream.partial.append(data);
  }
  while (data.size() >= kGrpcPrefixSize && problem_.empty()) {
    std::size_t size = 0;
    for (const char byte : data.substr(1, kGrpcPrefixSize - 1)) {
      size = size << 8U | static_cast<unsigned char>(byte);
    }
    if (data.front() != '\0' || size > kStreamedMessageMax) {
      problem_ = "a message is compressed, or larger than 1 GiB";
    } else if (data.size() - kGrpcPrefixSize < size) {
      break;
    } else {
      on_message_(stream.number, data.substr(kGrpcPrefixSize, size));
      data.remove_prefix(kGrpcPrefixSize + size);
    }
  }
  if (continues) {
    stream.partial.erase(0, stream.partial.size() - data.size());
  } else {
    stream.partial = data;
  }
}

std::vector<std::byte> GrpcStreams::output() {
  std::vector<std::byte> all;
  const std::uint8_t* data = nullptr;
  for (ssize_t size = 0; (size = nghttp2_session_mem_send(session_.get(), &data)) > 0;) {
    const auto* bytes = reinterpret_cast<const std::byte*>(data);
    all.insert(all.end(), bytes, bytes + size);
  }
  if (problem_.empty() && nghttp2_session_want_read(session_.get()) == 0) {
    problem_ = "the server broke the rules of HTTP/2";
  }
  return all;
}

void GrpcStreams::receive(std::span<const std::byte> bytes) {
  const ssize_t used = nghttp2_session_mem_recv(
      session_.get(), reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
  if (used < 0) {
    problem_ = nghttp2_strerror(static_cast<int>(used));
  }
}

}  // namespace raftperf::drivers
