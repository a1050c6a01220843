// SPDX-License-Identifier: Apache-2.0
#include "drivers/grpc/grpc_session.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstring>

#include "base/check.h"
#include "base/units.h"

namespace raftperf::drivers {
namespace {

constexpr std::size_t kPrefixSize = 5;  // compressed or not, and the message's length
constexpr std::size_t kFrameHeaderSize = 9;
constexpr std::size_t kFrameMax = 16384;  // a server may allow more, and etcd does not
constexpr std::uint32_t kStreamWindow = 4U << 20U;
constexpr std::int32_t kConnectionWindow = (1U << 31U) - 1;  // answers are small: never in the way
constexpr std::size_t kMessageMax = 1024;
constexpr std::size_t kBodyMax = 256U << 20U;
constexpr int kOk = 200;

enum Status : int { kUnknown = 2, kResourceExhausted = 8, kInternal = 13, kUnavailable = 14 };

std::string_view view(const std::uint8_t* data, std::size_t size) noexcept {
  return {reinterpret_cast<const char*>(data), size};
}

std::uint8_t* bytes_of(const std::string& text) noexcept {
  return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));  // not written to
}

nghttp2_nv view_of(const std::string& name, const std::string& value) noexcept {
  return {.name = bytes_of(name),
          .value = bytes_of(value),
          .namelen = name.size(),
          .valuelen = value.size(),
          .flags = NGHTTP2_NV_FLAG_NO_COPY_NAME | NGHTTP2_NV_FLAG_NO_COPY_VALUE};
}

/// The first one is the path, which `set_path` gives its value.
std::vector<nghttp2_nv> views_of(const GrpcHeaders& headers) {
  static const GrpcHeaders path{{":path", ""}};
  std::vector<nghttp2_nv> fields{view_of(path.front().first, path.front().second)};
  for (const auto& [name, value] : headers) {
    fields.push_back(view_of(name, value));
  }
  return fields;
}

void set_path(std::vector<nghttp2_nv>& fields, const std::string& path) noexcept {
  fields.front().value = bytes_of(path);
  fields.front().valuelen = path.size();
}

/// https://github.com/grpc/grpc/blob/master/doc/http-grpc-status-mapping.md
int status_of_http(int status) noexcept {
  switch (status) {
    case 400:
      return kInternal;
    case 401:
      return 16;  // UNAUTHENTICATED
    case 403:
      return 7;  // PERMISSION_DENIED
    case 404:
      return 12;  // UNIMPLEMENTED
    case 429:
    case 502:
    case 503:
    case 504:
      return kUnavailable;
    default:
      return kUnknown;
  }
}

}  // namespace

/// nghttp2's side; `user_data` is the session.
struct GrpcSession::Callbacks {
  static GrpcSession& of(void* user_data) { return *static_cast<GrpcSession*>(user_data); }
  static Call* call_of(nghttp2_session* session, std::int32_t stream) {
    return static_cast<Call*>(nghttp2_session_get_stream_user_data(session, stream));
  }

  static int on_header(nghttp2_session* session, const nghttp2_frame* frame,
                       const std::uint8_t* name, std::size_t name_size, const std::uint8_t* value,
                       std::size_t value_size, std::uint8_t /*flags*/, void* /*user_data*/) {
    Call* call = call_of(session, frame->hd.stream_id);
    if (call == nullptr) {
      return 0;
    }
    const std::string_view field = view(name, name_size);
    if (field == ":status") {
      call->http_status = parse_digits<int>(view(value, value_size)).value_or(0);
    } else if (field == "grpc-status") {
      call->status = parse_digits<int>(view(value, value_size)).value_or(kUnknown);
    } else if (field == "grpc-message") {
      call->message.assign(view(value, std::min(value_size, kMessageMax)));
    }
    return 0;
  }

  static int on_data(nghttp2_session* session, std::uint8_t /*flags*/, std::int32_t stream,
                     const std::uint8_t* data, std::size_t size, void* /*user_data*/) {
    Call* call = call_of(session, stream);
    if (call != nullptr && call->body.size() <= kBodyMax) {
      const auto* bytes = reinterpret_cast<const std::byte*>(data);
      if (call->body.empty() && size >= kPrefixSize) {
        // Growing a body of many megabytes by copying would hold up the schedule.
        const std::size_t length = std::size_t{data[1]} << 24U | std::size_t{data[2]} << 16U |
                                   std::size_t{data[3]} << 8U | data[4];
        call->body.reserve(kPrefixSize + std::min(length, kBodyMax));
      }
      call->body.insert(call->body.end(), bytes, bytes + size);
    }
    return 0;
  }

  static int on_frame(nghttp2_session* session, const nghttp2_frame* frame, void* user_data) {
    GrpcSession& self = of(user_data);
    const bool ends = (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0;
    switch (frame->hd.type) {
      case NGHTTP2_SETTINGS:
        self.greeted_ = true;
        self.open_max_ =
            nghttp2_session_get_remote_settings(session, NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS);
        break;
      case NGHTTP2_GOAWAY:
        self.leaving_ = true;
        break;
      case NGHTTP2_HEADERS:
      case NGHTTP2_DATA:
        if (Call* call = call_of(session, frame->hd.stream_id); ends && call != nullptr) {
          self.end(*call, NGHTTP2_NO_ERROR);
          // An answer before its request was over: the server will not read the rest.
          if (nghttp2_session_get_stream_local_close(session, frame->hd.stream_id) == 0) {
            nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, frame->hd.stream_id,
                                      NGHTTP2_CANCEL);
          }
        }
        break;
      default:
        break;
    }
    return 0;
  }

  static int on_close(nghttp2_session* session, std::int32_t stream, std::uint32_t error_code,
                      void* user_data) {
    if (Call* call = call_of(session, stream); call != nullptr) {
      GrpcSession& self = of(user_data);
      self.end(*call, error_code);
      self.release(*call);
    }
    return 0;
  }

  static int on_sent(nghttp2_session* /*session*/, const nghttp2_frame* frame, void* user_data) {
    if (frame->hd.type == NGHTTP2_GOAWAY && frame->goaway.error_code != NGHTTP2_NO_ERROR) {
      of(user_data).problem_ =
          frame->goaway.opaque_data_len > 0
              ? view(frame->goaway.opaque_data, frame->goaway.opaque_data_len)
              : std::string_view(nghttp2_http2_strerror(frame->goaway.error_code));
    }
    return 0;
  }

  /// Copies what fits of the request that is being sent: prefix, then message.
  static ssize_t read(nghttp2_session* /*session*/, std::int32_t /*stream*/, std::uint8_t* buffer,
                      std::size_t size, std::uint32_t* flags, nghttp2_data_source* /*source*/,
                      void* user_data) {
    GrpcSession& self = of(user_data);
    std::size_t written = 0;
    for (; self.prefix_left_ > 0 && written < size; --self.prefix_left_) {
      buffer[written++] =
          self.prefix_left_ > 4
              ? 0  // not compressed
              : static_cast<std::uint8_t>(self.message_size_ >> (8 * (self.prefix_left_ - 1)));
    }
    const std::size_t count = std::min(size - written, self.message_.size());
    std::copy_n(reinterpret_cast<const std::uint8_t*>(self.message_.data()), count,
                buffer + written);
    self.message_ = self.message_.subspan(count);
    if (self.is_whole()) {
      *flags |= NGHTTP2_DATA_FLAG_EOF;
    }
    return static_cast<ssize_t>(written + count);
  }

  static const nghttp2_session_callbacks* all() {
    static nghttp2_session_callbacks* const callbacks = [] {
      nghttp2_session_callbacks* made = nullptr;
      CHECK_EQ(nghttp2_session_callbacks_new(&made), 0);
      nghttp2_session_callbacks_set_on_header_callback(made, on_header);
      nghttp2_session_callbacks_set_on_data_chunk_recv_callback(made, on_data);
      nghttp2_session_callbacks_set_on_frame_recv_callback(made, on_frame);
      nghttp2_session_callbacks_set_on_stream_close_callback(made, on_close);
      nghttp2_session_callbacks_set_on_frame_send_callback(made, on_sent);
      return made;
    }();
    return callbacks;
  }
};

GrpcSession::GrpcSession(GrpcHeaders headers, OnReply on_reply)
    : headers_(std::move(headers)), fields_(views_of(headers_)), on_reply_(std::move(on_reply)) {
  nghttp2_session* session = nullptr;
  CHECK_EQ(nghttp2_session_client_new(&session, Callbacks::all(), this), 0);
  session_.reset(session);
  constexpr std::array<nghttp2_settings_entry, 2> kSettings{
      {{NGHTTP2_SETTINGS_ENABLE_PUSH, 0}, {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, kStreamWindow}}};
  CHECK_EQ(nghttp2_submit_settings(session, NGHTTP2_FLAG_NONE, kSettings.data(), kSettings.size()),
           0);
  CHECK_EQ(nghttp2_session_set_local_window_size(session, NGHTTP2_FLAG_NONE, 0, kConnectionWindow),
           0);
}

GrpcSession::~GrpcSession() = default;

void GrpcSession::set_headers(GrpcHeaders headers) {
  headers_ = std::move(headers);
  fields_ = views_of(headers_);
}

bool GrpcSession::submit(load::OperationId id, const GrpcMethod& method,
                         std::span<const std::byte> message) noexcept {
  if (open_ >= open_max_) [[unlikely]] {
    cancel_earlier(id.slot());
    return false;
  }
  Call& call = take_call();
  call.id = id;
  call.method = &method;
  message_ = message;
  message_size_ = message.size();
  prefix_left_ = kPrefixSize;
  set_path(fields_, method.path);
  const nghttp2_data_provider provider{.source = {.ptr = nullptr},
                                       .read_callback = Callbacks::read};
  call.stream = nghttp2_submit_request(session_.get(), nullptr, fields_.data(), fields_.size(),
                                       &provider, &call);
  ++open_;
  sending_ = &call;
  if (call.stream < 0) {  // after 2^30 calls there is no number for another
    release(call);
    leaving_ = true;
    return false;
  }
  return true;
}

GrpcSession::Call& GrpcSession::take_call() {
  if (free_.empty()) {
    calls_.push_back(std::make_unique<Call>());
    free_.push_back(calls_.back().get());
  }
  Call& call = *free_.back();
  free_.pop_back();
  call.ended = false;
  call.http_status = 0;
  call.status = -1;
  call.message.clear();
  call.body.clear();
  return call;
}

/// The load generator has given up the slot's earlier operation: its stream is free for another.
void GrpcSession::cancel_earlier(std::uint32_t slot) noexcept {
  for (const auto& call : calls_) {
    if (call->stream != 0 && !call->ended && call->id.slot() == slot) {
      call->ended = true;
      nghttp2_submit_rst_stream(session_.get(), NGHTTP2_FLAG_NONE, call->stream, NGHTTP2_CANCEL);
    }
  }
}

void GrpcSession::end(Call& call, std::uint32_t error_code) noexcept {
  if (call.ended) {
    return;
  }
  call.ended = true;
  GrpcReply reply{.id = call.id, .method = call.method, .message = {}, .body = {}};
  std::string words;
  if (call.body.size() > kBodyMax) [[unlikely]] {
    reply.status = kResourceExhausted;
    words = "the response is larger than 256 MiB";
  } else if (call.status == 0 && error_code == NGHTTP2_NO_ERROR) [[likely]] {
    if (call.body.size() >= kPrefixSize && call.body.front() == std::byte{0}) {
      reply.body = std::span<const std::byte>(call.body).subspan(kPrefixSize);
    } else {
      reply.status = kInternal;
      words = call.body.size() < kPrefixSize ? "a response without a message"
                                             : "a compressed response, which was not asked for";
    }
  } else if (error_code != NGHTTP2_NO_ERROR) {
    reply.processed = error_code != NGHTTP2_REFUSED_STREAM;
    reply.status = reply.processed ? kInternal : kUnavailable;
    words = fmt::format("the server reset the stream: {}", nghttp2_http2_strerror(error_code));
  } else if (call.status > 0) {
    reply.status = call.status;
    words = percent_decoded(call.message);
  } else {
    reply.status = status_of_http(call.http_status);
    words = call.http_status == kOk ? "a response without grpc-status"
                                    : fmt::format("HTTP {}", call.http_status);
  }
  reply.message = words;
  on_reply_(reply);
}

void GrpcSession::release(Call& call) noexcept {
  if (sending_ == &call) {  // what is left of its request will not be asked for
    message_ = {};
    prefix_left_ = 0;
    sending_ = nullptr;
  }
  call.stream = 0;
  free_.push_back(&call);
  --open_;
}

std::span<const std::byte> GrpcSession::output() noexcept {
  const std::uint8_t* data = nullptr;
  const ssize_t size = nghttp2_session_mem_send(session_.get(), &data);
  if (size < 0) {
    problem_ = nghttp2_strerror(static_cast<int>(size));
    return {};
  }
  return {reinterpret_cast<const std::byte*>(data), static_cast<std::size_t>(size)};
}

void GrpcSession::receive(std::span<const std::byte> bytes) noexcept {
  const ssize_t used = nghttp2_session_mem_recv(
      session_.get(), reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
  if (used < 0) {
    problem_ = nghttp2_strerror(static_cast<int>(used));
  }
}

GrpcHeaders grpc_headers(const net::Endpoint& node, const char* scheme, const std::string& token) {
  GrpcHeaders headers{{":method", "POST"},
                      {":scheme", scheme},
                      {":authority", net::to_string(node)},
                      {"te", "trailers"},
                      {"content-type", "application/grpc"}};
  if (!token.empty()) {
    headers.emplace_back("authorization", token);
  }
  return headers;
}

std::size_t grpc_request_size(const std::string& path, const GrpcHeaders& headers,
                              std::size_t message_size) {
  std::vector<nghttp2_nv> fields = views_of(headers);
  set_path(fields, path);
  nghttp2_hd_deflater* deflater = nullptr;
  CHECK_EQ(nghttp2_hd_deflate_new(&deflater, NGHTTP2_DEFAULT_HEADER_TABLE_SIZE), 0);
  std::vector<std::uint8_t> block(nghttp2_hd_deflate_bound(deflater, fields.data(), fields.size()));
  ssize_t size = 0;
  for (int i = 0; i < 2; ++i) {
    size =
        nghttp2_hd_deflate_hd(deflater, block.data(), block.size(), fields.data(), fields.size());
  }
  nghttp2_hd_deflate_del(deflater);
  const std::size_t whole = kPrefixSize + message_size;
  const std::size_t frames = 1 + (whole + kFrameMax - 1) / kFrameMax;
  return frames * kFrameHeaderSize + static_cast<std::size_t>(std::max<ssize_t>(size, 0)) + whole;
}

std::string percent_decoded(std::string_view text) {
  std::string decoded;
  while (!text.empty()) {
    const auto byte = text.front() == '%' && text.size() > 2
                          ? parse_digits<std::uint8_t>(text.substr(1, 2), 16)
                          : std::nullopt;
    decoded += byte ? static_cast<char>(*byte) : text.front();
    text.remove_prefix(byte ? 3 : 1);
  }
  return decoded;
}

}  // namespace raftperf::drivers
