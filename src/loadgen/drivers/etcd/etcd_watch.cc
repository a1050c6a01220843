// SPDX-License-Identifier: Apache-2.0
//
// Watches as Kubernetes opens them: a stream each, with previous values and progress notifications.
#include "drivers/etcd/etcd_watch.h"

#include <algorithm>
#include <map>
#include <optional>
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
enum : std::uint32_t { kKey = 1, kEnd = 2, kStart = 3, kNotify = 4, kFilter = 5, kPrevious = 6 };
constexpr int kNoPuts = 0;
}  // namespace watch_request
namespace watch_response {
enum : std::uint32_t { kHeader = 1, kCreated = 3, kCanceled = 4, kCompacted = 5, kReason = 6 };
enum : std::uint32_t { kEvent = 11, kRevision = 3 };
}  // namespace watch_response
namespace watch_event {
enum : std::uint32_t { kType = 1, kEntry = 2, kPreviousEntry = 3 };
enum : std::uint32_t { kEntryKey = 1, kCreateRevision = 2, kModRevision = 3 };
}  // namespace watch_event

constexpr std::size_t kFeedBufferBytes = 256U << 10U;

GrpcHeaders watch_headers(const net::Endpoint& member, bool is_secure, const std::string& token) {
  GrpcHeaders headers = grpc_headers(member, is_secure ? "https" : "http", token);
  headers.emplace_back("hasleader", "true");  // A member without a leader ends the stream.
  return headers;
}

class EtcdFeed final : public WatchFeed {
 public:
  EtcdFeed(const net::Endpoint& member, std::shared_ptr<const TlsClient> tls,
           const std::string& token, WatchedKeys keys)
      : tls_(std::move(tls)),
        keys_(std::move(keys)),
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
    const std::string& prefix = prefixes_[request.watcher] =
        etcd::group_prefix(keys_.prefix, request.group);
    std::string message;
    {
      protozero::pbf_writer writer(message);
      protozero::pbf_writer create(writer, kCreate);
      create.add_bytes(kKey, prefix);
      create.add_bytes(kEnd, etcd::end_of(prefix));
      create.add_uint64(kStart, request.from);
      create.add_bool(kNotify, true);
      create.add_bool(kPrevious, !request.only_deletions);
      if (request.only_deletions) {
        create.add_enum(kFilter, kNoPuts);
      }
    }
    streams_.open(request.watcher);
    streams_.send(request.watcher, message);
    unconfirmed_[request.watcher] = request.asks_for_progress;
    return flush(deadline);
  }

  Result<void> ask_for_progress(std::uint32_t watcher, load::TimePoint deadline) override {
    send_progress_request(watcher);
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
      return Error::unavailable(cluster::printable(problem));
    }
    return socket_.send(output, deadline);
  }

  void send_progress_request(std::uint32_t watcher) {
    std::string request;
    protozero::pbf_writer(request).add_string(watch_request::kProgress, "");
    streams_.send(watcher, request);
  }

  [[nodiscard]] std::optional<std::uint16_t> group_of(std::string_view key) const {
    key.remove_prefix(key.starts_with(keys_.prefix) ? keys_.prefix.size() : key.size());
    const auto found =
        std::ranges::find(keys_.groups, key.substr(0, key.find('/')), &load::Group::name);
    return found == keys_.groups.end()
               ? std::nullopt
               : std::optional(static_cast<std::uint16_t>(found - keys_.groups.begin()));
  }

  [[nodiscard]] Notice event_of(std::uint32_t watcher, std::string_view event) const {
    using namespace watch_event;
    using load::KeyChange;
    const std::string_view entry = find_field(event, kEntry).text();
    const std::string_view key = find_field(entry, kEntryKey).text();
    const std::uint64_t revision = find_field(entry, kModRevision).value;
    return {.watcher = watcher,
            .revision = revision,
            .key = etcd::number_of_key(key),
            .change = find_field(event, kType).value != 0                    ? KeyChange::kDeletion
                      : find_field(entry, kCreateRevision).value == revision ? KeyChange::kCreation
                                                                             : KeyChange::kUpdate,
            .group = group_of(key),
            .has_previous =
                find_field(find_field(event, kPreviousEntry).text(), kEntryKey).text() == key,
            .is_outside = !key.starts_with(prefixes_.at(watcher))};
  }

  void read(std::uint32_t watcher, std::string_view message) {
    using namespace watch_response;
    const std::size_t before = notices_->size();
    auto rest = std::as_bytes(std::span(message));
    for (net::protobuf::Field field; net::protobuf::take_field(rest, field);) {
      if (field.number() == kEvent) {
        notices_->push_back(event_of(watcher, field.text()));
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
      send_progress_request(watcher);
    }
  }

  std::shared_ptr<const TlsClient> tls_;
  WatchedKeys keys_;
  std::map<std::uint32_t, std::string> prefixes_;  ///< The key prefix of each watcher.
  BlockingStream socket_;
  GrpcStreams streams_;
  /// The watchers that the server has yet to confirm, and whether each then asks for progress.
  std::map<std::uint32_t, bool> unconfirmed_;
  std::vector<std::byte> buffer_ = std::vector<std::byte>(kFeedBufferBytes);
  std::vector<Notice>* notices_ = nullptr;  ///< During `receive`.
  std::string refusal_;
  bool may_have_more_ = false;
};

}  // namespace

Result<std::unique_ptr<WatchFeed>> open_etcd_feed(const net::Endpoint& member,
                                                  std::shared_ptr<const TlsClient> tls,
                                                  const std::string& token, WatchedKeys keys,
                                                  load::TimePoint deadline) {
  auto feed = std::make_unique<EtcdFeed>(member, std::move(tls), token, std::move(keys));
  TRY(feed->connect(member, deadline));
  return std::unique_ptr<WatchFeed>(std::move(feed));
}

}  // namespace raftperf::drivers
