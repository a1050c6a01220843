// SPDX-License-Identifier: Apache-2.0
//
// Watches as Kubernetes opens them: a stream each, with previous values and progress notifications.
#include "drivers/etcd/etcd_watch.h"

#include <map>
#include <protozero/pbf_writer.hpp>
#include <utility>

#include "base/reply_text.h"
#include "drivers/etcd/etcd_names.h"
#include "drivers/grpc/grpc_streams.h"
#include "drivers/tcp/blocking_stream.h"
#include "net/protobuf.h"

namespace raftperf::drivers {
namespace {

using Notice = load::WatchNotice;
using net::protobuf::find_field;

// Field numbers of rpc.proto and kv.proto.
namespace watch_request {
enum : std::uint32_t { kCreate = 1, kProgress = 3 };
enum : std::uint32_t { kKey = 1, kEnd = 2, kStart = 3, kNotify = 4, kPrevious = 6 };
}  // namespace watch_request
namespace watch_response {
enum : std::uint32_t { kHeader = 1, kCreated = 3, kCanceled = 4, kCompacted = 5, kReason = 6 };
enum : std::uint32_t { kEvent = 11, kEventEntry = 2, kEntryKey = 1, kRevision = 3 };
}  // namespace watch_response

constexpr std::size_t kFeedBufferBytes = 256U << 10U;

GrpcHeaders watch_headers(const net::Endpoint& member, bool is_secure, const std::string& token) {
  GrpcHeaders headers = grpc_headers(member, is_secure ? "https" : "http", token);
  headers.emplace_back("hasleader", "true");  // A member without a leader ends the stream.
  return headers;
}

class EtcdFeed final : public WatchFeed {
 public:
  EtcdFeed(const net::Endpoint& member, std::shared_ptr<const TlsClient> tls,
           const std::string& token, std::string prefix)
      : tls_(std::move(tls)),
        prefix_(std::move(prefix)),
        streams_(
            "/etcdserverpb.Watch/Watch", watch_headers(member, tls_ != nullptr, token),
            [this](std::uint32_t watcher, std::string_view message) { read(watcher, message); }) {}

  Result<void> connect(const net::Endpoint& member, load::TimePoint deadline) {
    TRY(socket_.open(member, tls_.get(), deadline));
    socket_.stamp_arrivals();
    return {};
  }

  Result<void> watch(const Request& request, load::TimePoint deadline) override {
    using namespace watch_request;
    const std::string prefix = etcd::group_prefix(prefix_, request.group);
    std::string message;
    {
      protozero::pbf_writer writer(message);
      protozero::pbf_writer create(writer, kCreate);
      create.add_bytes(kKey, prefix);
      create.add_bytes(kEnd, etcd::end_of(prefix));
      create.add_uint64(kStart, request.from);
      create.add_bool(kNotify, true);
      create.add_bool(kPrevious, true);
    }
    streams_.open(request.watcher);
    streams_.send(request.watcher, message);
    unconfirmed_[request.watcher] = request.asks_for_progress;
    return flush(deadline);
  }

  [[nodiscard]] bool is_established() const override { return unconfirmed_.empty(); }

  void wait(std::chrono::milliseconds timeout) override {
    if (!may_have_more_) {
      socket_.await_input(timeout);
    }
  }

  Result<load::Duration> receive(std::vector<Notice>& notices, load::TimePoint deadline) override {
    TRY_ASSIGN(const std::size_t size, socket_.receive_available(buffer_));
    may_have_more_ = size > 0 && tls_ != nullptr;  // TLS may hold what the socket has given it.
    notices_ = &notices;
    streams_.receive(std::span(buffer_).first(size));
    TRY(flush(deadline));
    return socket_.last_stamp();
  }

 private:
  Result<void> flush(load::TimePoint deadline) {
    const std::vector<std::byte> output = streams_.output();
    if (const std::string& problem = refusal_.empty() ? streams_.problem() : refusal_;
        !problem.empty()) {
      return Error{cluster::printable(problem)};
    }
    return socket_.send(output, deadline);
  }

  void read(std::uint32_t watcher, std::string_view message) {
    using namespace watch_response;
    const std::size_t before = notices_->size();
    auto rest = std::as_bytes(std::span(message));
    for (net::protobuf::Field field; net::protobuf::take_field(rest, field);) {
      if (field.number() == kEvent) {
        const std::string_view entry = find_field(field.text(), kEventEntry).text();
        notices_->push_back({.watcher = watcher,
                             .revision = find_field(entry, kRevision).value,
                             .key = etcd::number_of_key(find_field(entry, kEntryKey).text())});
      }
    }
    if (notices_->size() > before) {
      return;
    }
    if (const std::uint64_t oldest = find_field(message, kCompacted).value; oldest != 0) {
      notices_->push_back({Notice::Kind::kCompacted, watcher, oldest});
    } else if (find_field(message, kCanceled).value != 0) {
      refusal_ = "the watch was cancelled: " + std::string(find_field(message, kReason).text());
    } else if (find_field(message, kCreated).value == 0) {
      notices_->push_back({Notice::Kind::kProgress, watcher,
                           find_field(find_field(message, kHeader).text(), kRevision).value});
    } else if (const auto asks = unconfirmed_.extract(watcher); asks && asks.mapped()) {
      std::string request;
      protozero::pbf_writer(request).add_string(watch_request::kProgress, "");
      streams_.send(watcher, request);
    }
  }

  std::shared_ptr<const TlsClient> tls_;
  std::string prefix_;
  BlockingStream socket_;
  GrpcStreams streams_;
  std::map<std::uint32_t, bool> unconfirmed_;  ///< By watcher: whether it asks for progress then.
  std::vector<std::byte> buffer_ = std::vector<std::byte>(kFeedBufferBytes);
  std::vector<Notice>* notices_ = nullptr;  ///< During `receive`.
  std::string refusal_;
  bool may_have_more_ = false;
};

}  // namespace

Result<std::unique_ptr<WatchFeed>> open_etcd_feed(const net::Endpoint& member,
                                                  std::shared_ptr<const TlsClient> tls,
                                                  const std::string& token, std::string prefix,
                                                  load::TimePoint deadline) {
  auto feed = std::make_unique<EtcdFeed>(member, std::move(tls), token, std::move(prefix));
  TRY(feed->connect(member, deadline));
  return std::unique_ptr<WatchFeed>(std::move(feed));
}

}  // namespace raftperf::drivers
