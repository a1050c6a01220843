// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <string>
#include <utility>
#include <vector>

#include "drivers/driver.h"
#include "drivers/http/http_message.h"
#include "drivers/tcp/tcp_links.h"

namespace raftperf::drivers {
namespace {

using load::Operation;
using State = TcpLinks::State;

constexpr std::size_t kNone = static_cast<std::size_t>(-1);
constexpr std::size_t kInputSize = std::size_t{64} * 1024;
constexpr std::uint32_t kUsed = static_cast<std::uint32_t>(-1);
constexpr int kRequestTimeout = 408;
constexpr std::size_t kLargeResponse = 4096;  // Linux's smallest TCP receive buffer.

/// Speaks HTTP/1.1 with keep-alive to any service that `[profiles.NAME.http]` of a
/// system.toml describes (systems/README.md): one outstanding request on a connection, and
/// for each node as many connections as operations may be in flight.
///
/// A request takes the connection that was used last, which is the furthest from the server's idle
/// timeout. One that the server ends after a reply is made again at once. An operation that the
/// load generator has given up keeps its connection until its answer comes, or until the slot's
/// next one finds no other: HTTP/1.1 cannot take a request back but by closing.
class HttpDriver final : public TcpDriver {
 public:
  static Result<DriverPtr> create(const DriverConfig& config) {
    std::map<std::string, std::string> settings = config.settings;
    TRY_ASSIGN(auto tls, TlsClient::take(settings, "http/1.1"));
    TRY_ASSIGN(auto profile, HttpProfile::read(settings, config.operation));
    if (config.value_size > kValueSizeLimit) {
      return Error::invalid("value size {}: the http driver supports up to {} bytes",
                            config.value_size, kValueSizeLimit);
    }
    if (config.nodes.empty() || config.connections == 0) {
      return Error::invalid("the http driver needs a node's address and a connection")
          .advise("example: 127.0.0.1:80");
    }
    if (config.reads && profile.read_path.empty()) {
      return Error::invalid("http: reads need a read_path").advise("example: \"/read/{key}\"");
    }
    TRY(check_identifiable(config, kLettersPerValue));
    const KeyFormat keys = KeyFormat::of(config);
    std::vector<RequestTemplate> requests;
    std::vector<RequestTemplate> gets;
    for (const net::Endpoint& node : config.nodes) {
      TRY_ASSIGN(auto request, RequestTemplate::create(profile, node, config.operation, keys));
      requests.push_back(std::move(request));
      if (config.reads) {
        TRY_ASSIGN(auto get, RequestTemplate::create(profile.for_gets(), node,
                                                     load::OperationKind::kGet, keys));
        gets.push_back(std::move(get));
      }
    }
    std::unique_ptr<HttpDriver> driver(
        new HttpDriver(config, profile, std::move(requests), std::move(gets)));
    driver->links_.secure(std::move(tls));
    return DriverPtr(std::move(driver));
  }

  // One at a time, since each is a send of its own (driver.h).
  std::size_t submit(std::span<const Operation> operations) noexcept override {
    if (operations.empty()) {
      return 0;
    }
    const Operation& operation = operations.front();
    const std::size_t connection = choose(operation);
    if (connection == kNone) {
      return 0;
    }
    Exchange& exchange = exchanges_[connection];
    exchange.id = operation.id;
    exchange.is_get = operation.kind == load::OperationKind::kGet;
    exchange.busy = true;
    exchange.in_pieces = false;
    last_[operation.id.slot()] = connection + 1;
    distrusted_[operation.id.slot()] = 0;
    send(connection, {out_.data(), request_of(operation).write(operation, out_.data())});
    ++stats_.frames_sent;
    return 1;
  }

  void poll() noexcept override {
    for (const epoll_event& event : links_.wait()) {
      on_event(event.data.u64, event.events);
    }
    if (std::exchange(broken_, false)) [[unlikely]] {
      for (std::size_t i = 0; i < exchanges_.size(); ++i) {
        if (exchanges_[i].broken) {
          lose(i, "the connection was lost");
        }
      }
    }
    links_.settle();
  }

  [[nodiscard]] std::uint32_t request_bytes(const Operation& operation) const noexcept override {
    return static_cast<std::uint32_t>(request_of(operation).size(operation));
  }

  [[nodiscard]] std::string_view name() const noexcept override { return "http"; }

 private:
  enum class Close : std::uint8_t {
    kCrossed,  ///< The server closed before the request arrived.
    /// As after a reset, TCP's sign that data was left unread (RFC 9293, 3.6.1). An abort looks the
    /// same.
    kProbablyUnread,
    kOther,
  };

  /// What goes on on one connection.
  struct Exchange {
    load::OperationId id;
    bool is_get = false;
    bool busy = false;                   ///< The answer to `id` is awaited.
    bool queued = false;                 ///< In its node's queue.
    bool broken = false;                 ///< A send found the connection gone.
    bool in_pieces = false;              ///< The request needed more than one send.
    bool awaited = false;                ///< It is being made for an operation that waits.
    std::uint32_t unused_since = kUsed;  ///< The node's entry of `reloads_`, until its first reply.
    std::uint64_t number = 0;            ///< From 1, in the order in which connections were made.
    ReplyReader reader;
    std::string unsent;  ///< The end of a request that the kernel did not take.
  };

  /// The connections of a node that wait for a request: the last used first, unused ones last.
  class IdleQueue {
   public:
    explicit IdleQueue(std::size_t capacity) : ring_(capacity) {}
    [[nodiscard]] bool empty() const noexcept { return size_ == 0; }
    /// REQUIRES: each connection is in it at most once.
    void push(std::size_t connection) noexcept {
      ring_[(first_ + size_++) % ring_.size()] = connection;
    }
    void push_front(std::size_t connection) noexcept {
      first_ = (first_ == 0 ? ring_.size() : first_) - 1;
      ring_[first_] = connection;
      ++size_;
    }
    std::size_t pop() noexcept {
      const std::size_t connection = ring_[first_];
      first_ = first_ + 1 == ring_.size() ? 0 : first_ + 1;
      --size_;
      return connection;
    }

   private:
    std::vector<std::size_t> ring_;
    std::size_t first_ = 0;
    std::size_t size_ = 0;
  };

  HttpDriver(const DriverConfig& config, const HttpProfile& profile,
             std::vector<RequestTemplate> requests, std::vector<RequestTemplate> gets)
      : TcpDriver(config),
        requests_(std::move(requests)),
        gets_(std::move(gets)),
        meaning_(profile, config.nodes, config.digests_values ? config.value_size : 0),
        exchanges_(
            links_.size(),
            Exchange{.id = {}, .reader = ReplyReader(profile.method == "HEAD"), .unsent = {}}),
        idle_(config.nodes.size(), IdleQueue(config.connections)),
        reloads_(config.nodes.size()),
        last_(config.in_flight_max),
        distrusted_(config.in_flight_max),
        in_(kInputSize, '\0') {
    std::size_t size = 0;
    for (const auto* templates : {&requests_, &gets_}) {
      for (const RequestTemplate& request : *templates) {
        size = std::max(size, request.size_max(config.value_size));
      }
    }
    out_.resize(size);
  }

  [[nodiscard]] const RequestTemplate& request_of(const load::Operation& operation) const noexcept {
    return (operation.kind == load::OperationKind::kGet ? gets_ : requests_)[operation.node];
  }
  [[nodiscard]] std::size_t choose(const Operation& operation) noexcept {
    IdleQueue& idle = idle_[operation.node];
    while (!idle.empty()) {
      const std::size_t connection = idle.pop();
      exchanges_[connection].queued = false;
      // It may have been lost since; then it is queued again when it is back.
      if (links_.state(connection) != State::kReady) [[unlikely]] {
        continue;
      }
      if (exchanges_[connection].unused_since >= reloads_[operation.node] &&
          exchanges_[connection].number > distrusted_[operation.id.slot()]) [[likely]] {
        return connection;
      }
      exchanges_[connection].awaited = true;
      links_.replace(connection);
      break;
    }
    take_back(operation);
    sink_->waits_for(load::Wait::kConnection);
    return kNone;
  }

  /// Frees a connection to the operation's node whose request the load generator has given up: its
  /// slot is being offered again, or has been used again at another node.
  void take_back(const Operation& operation) noexcept {
    const std::size_t first = std::size_t{operation.node} * config_.connections;
    for (std::size_t connection = first; connection < first + config_.connections; ++connection) {
      const std::uint32_t slot = exchanges_[connection].id.slot();
      if (exchanges_[connection].busy &&
          (slot == operation.id.slot() || last_[slot] != connection + 1)) {
        clear(connection);
        links_.replace(connection);
        return;
      }
    }
  }

  void send(std::size_t connection, std::string_view bytes) noexcept {
    ssize_t sent = 0;
    do {
      sent = links_.send(connection, bytes.data(), bytes.size());
    } while (sent < 0 && errno == EINTR);
    ++stats_.sends;
    if (sent == static_cast<ssize_t>(bytes.size())) [[likely]] {
      return;
    }
    if (sent < 0 && errno != EAGAIN) {
      // Nothing is completed inside submit: the next poll takes care of it.
      exchanges_[connection].broken = broken_ = true;
      return;
    }
    sink_->needs_polls();
    exchanges_[connection].in_pieces = true;
    exchanges_[connection].unsent = bytes.substr(sent > 0 ? static_cast<std::size_t>(sent) : 0);
  }

  void on_event(std::size_t connection, std::uint32_t events) noexcept override {
    if (links_.state(connection) != State::kReady) [[unlikely]] {
      if (links_.state(connection) == State::kClosed || !links_.established(connection)) {
        return;
      }
      links_.mark_ready(connection);
      add_new(connection);
    }
    if ((events & EPOLLOUT) != 0 && !exchanges_[connection].unsent.empty()) [[unlikely]] {
      send(connection, std::exchange(exchanges_[connection].unsent, {}));
    }
    if ((events & (EPOLLIN | EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0) {
      receive(connection, (events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0);
    }
  }

  // Edge-triggered, so a short read ends it: what comes later is an event of its own. A
  // hang-up that has been announced already is not, hence `closing`.
  [[gnu::always_inline]] void receive(std::size_t connection, bool closing) noexcept {
    while (true) {
      const net::Received got = links_.receive(connection, in_.data(), in_.size());
      ++stats_.receives;
      if (got.size == 0) {
        end(connection);
        return;
      }
      if (got.size < 0) {
        if (errno != EAGAIN) {
          lose(connection, std::strerror(errno),
               errno == ECONNRESET ? Close::kProbablyUnread : Close::kOther);
        }
        return;
      }
      const auto size = static_cast<std::size_t>(got.size);
      if (!take(connection, {in_.data(), size}, sink_->received(got.stamp)) ||
          (size < in_.size() && !closing && !links_.is_secure())) {
        return;
      }
    }
  }

  /// Returns whether there may be more to receive on the same connection.
  [[gnu::always_inline]] bool take(std::size_t connection, std::string_view received,
                                   load::Arrival arrival) noexcept {
    Exchange& exchange = exchanges_[connection];
    if (!exchange.busy) {
      // Some servers announce their idle timeout so.
      if (received.starts_with("HTTP/1.1 408") || received.starts_with("HTTP/1.0 408")) {
        lose(connection, "the server closed the idle connection");
      } else {
        break_protocol(connection, "unsolicited response");
      }
      return false;
    }
    HttpReply reply;
    switch (exchange.reader.read(received, known_head_, reply)) {
      case ReplyReader::Result::kReply:
        answer(connection, reply, arrival);
        return links_.state(connection) == State::kReady;
      case ReplyReader::Result::kNeedMore:
        if (received.size() >= kLargeResponse) {
          sink_->needs_polls();
        }
        return true;
      case ReplyReader::Result::kMalformed:
        break;
    }
    break_protocol(connection, exchange.reader.problem());
    return false;
  }

  /// The server has closed its side.
  void end(std::size_t connection) noexcept {
    Exchange& exchange = exchanges_[connection];
    HttpReply reply;
    if (exchange.busy && exchange.reader.finish(reply) == ReplyReader::Result::kReply) {
      answer(connection, reply, sink_->arrived());
    } else {
      lose(connection, "the server closed the connection", manner_of_close(connection));
    }
  }

  [[nodiscard]] Close manner_of_close(std::size_t connection) const noexcept {
    if (links_.closed_before_receipt(connection)) {
      return Close::kCrossed;
    }
    // During a reload, HAProxy reads and drops a request on a connection that was idle, which curl
    // then repeats. Go's server does the same on connections that were never used.
    return stats_.frames_received > 0 ? Close::kProbablyUnread : Close::kOther;
  }

  void answer(std::size_t connection, const HttpReply& reply, load::Arrival arrival) noexcept {
    Exchange& exchange = exchanges_[connection];
    ++stats_.frames_received;
    load::Completion completion =
        exchange.is_get ? meaning_.read_completion(reply) : meaning_.completion(reply);
    if (reply.status == kRequestTimeout && !reply.keep_alive &&
        completion.outcome == load::Outcome::kRejected) [[unlikely]] {
      completion.reason = load::Reason::kUnprocessed;  // It crossed the request on the way.
    }
    completion.id = exchange.id;
    // Put together where a refusal begins only.
    std::array<char, load::Refusal::kWordsMax> words;
    std::size_t size = 0;
    if (completion.outcome != load::Outcome::kOk && completion.reason != load::Reason::kNotLeader &&
        completion.reason != load::Reason::kUnprocessed && !sink_->refusal().lasts) [[unlikely]] {
      const auto end = fmt::format_to_n(words.data(), words.size(), "HTTP {}: {}", reply.status,
                                        reply.body.substr(0, words.size()));
      size = std::min(end.size, words.size());
    }
    sink_->complete(completion, arrival, {words.data(), size});
    exchange.busy = false;
    // A reply before the whole request was sent: the server will not read the rest.
    if (reply.keep_alive && exchange.unsent.empty()) [[likely]] {
      make_idle(connection);
    } else {
      sink_->needs_polls();
      clear(connection);
      links_.replace(connection);
    }
  }

  void add_new(std::size_t connection) noexcept {
    Exchange& exchange = exchanges_[connection];
    if (std::exchange(exchange.awaited, false)) {
      make_idle(connection);
    } else if (!std::exchange(exchange.queued, true)) {
      idle_[links_.node(connection)].push(connection);
    }
    exchange.unused_since = reloads_[links_.node(connection)];
    exchange.number = ++connections_made_;
  }

  void make_idle(std::size_t connection) noexcept {
    exchanges_[connection].unused_since = kUsed;
    if (!std::exchange(exchanges_[connection].queued, true)) {
      idle_[links_.node(connection)].push_front(connection);
    }
  }

  /// Nothing of what went on on the connection is left for the next one.
  void clear(std::size_t connection) noexcept {
    Exchange& exchange = exchanges_[connection];
    exchange.busy = exchange.broken = false;
    exchange.reader.reset();
    exchange.unsent.clear();
  }

  void lose(std::size_t connection, std::string_view why, Close close = Close::kOther) noexcept {
    const Exchange& exchange = exchanges_[connection];
    // A server that closes in the middle of a long request usually objects to it.
    const bool is_unread = !exchange.in_pieces && !exchange.reader.has_begun() &&
                           (exchange.broken || close != Close::kOther);
    if (exchange.busy && !is_unread) {
      end_request(connection, load::Outcome::kUnknown, load::Reason::kLost);
      links_.lose(connection, why);
      return;
    }
    if (exchange.busy && exchange.unused_since != kUsed) {  // Those of its age would do the same.
      std::uint32_t& reloads = reloads_[links_.node(connection)];
      reloads = std::max(reloads, exchange.unused_since + 1);
    }
    const bool is_certain = exchange.broken || close == Close::kCrossed;
    if (exchange.busy && !is_certain) {
      distrusted_[exchange.id.slot()] = connections_made_;
    }
    end_request(connection, is_certain ? load::Outcome::kRejected : load::Outcome::kUnknown,
                load::Reason::kUnprocessed);
    links_.closed_idle(connection, why);
  }

  void end_request(std::size_t connection, load::Outcome outcome, load::Reason reason) noexcept {
    if (const Exchange& exchange = exchanges_[connection]; exchange.busy) {
      sink_->complete({.id = exchange.id, .outcome = outcome, .reason = reason}, sink_->arrived());
    }
    clear(connection);
  }

  void break_protocol(std::size_t connection, std::string_view why) noexcept {
    ++stats_.protocol_errors;
    end_request(connection, load::Outcome::kUnknown, load::Reason::kLost);
    links_.lose(connection, fmt::format("not HTTP/1.1: {}", why));
  }

  std::vector<RequestTemplate> requests_;  ///< By node.
  std::vector<RequestTemplate> gets_;      ///< By node, if there are any.
  ReplyMeaning meaning_;
  std::vector<Exchange> exchanges_;  ///< By connection.
  std::vector<IdleQueue> idle_;      ///< By node.
  std::vector<std::uint32_t>
      reloads_;                    ///< By node: how often it has dropped its unused connections.
  std::vector<std::size_t> last_;  ///< By slot: connection of its last operation + 1.
  /// By slot: its next request takes no connection up to this number. A write is repeated only
  /// once, and a server that has dropped one connection may be dropping all that it has.
  std::vector<std::uint64_t> distrusted_;
  std::uint64_t connections_made_ = 0;
  KnownHead known_head_;
  std::string out_;  ///< The request that is being written.
  std::string in_;   ///< What was received last.
  bool broken_ = false;
};

}  // namespace

const DriverFactory kHttpDriver{.protocol = "http",
                                .create = HttpDriver::create,
                                .connections = Connections::kOnePerSlot,
                                .key_value = true};

}  // namespace raftperf::drivers
