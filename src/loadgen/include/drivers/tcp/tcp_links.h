// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/epoll.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/files.h"
#include "base/result.h"
#include "drivers/driver.h"
#include "drivers/tcp/tls.h"
#include "net/socket.h"

namespace raftperf::drivers {

/// The TCP connections of a driver: as many to each node as it was asked for, all in one
/// edge-triggered epoll instance.
///
/// Makes them, replaces them, and tells the load generator about nodes as driver.h has it; knows
/// nothing of what is spoken on them. The driver takes the events, reads and writes, and
/// says what became of a connection. A host name's addresses share the connect time-out;
/// the one that answered is tried first next time. Names are resolved once.
class TcpLinks {
 public:
  enum class State : std::uint8_t {
    kClosed,
    kConnecting,  ///< The TCP connection is being made.
    kGreeting,    ///< It stands; what the protocol wants first is not over.
    kReady,
  };
  using OnEvent = std::function<void(std::size_t link, std::uint32_t events)>;
  /// Begins to connect, as net::start_connect does.
  using Dial = std::function<Result<FileDescriptor>(std::size_t link, const net::SocketAddress&)>;
  static constexpr std::size_t kNone = static_cast<std::size_t>(-1);

  /// Borrows `config`. `dial` is for a client library that makes its connections itself.
  explicit TcpLinks(const DriverConfig& config, Dial dial = {});
  /// Every connection will speak TLS, unless `client` is null. To be called before `connect`.
  void secure(std::unique_ptr<TlsClient> client) noexcept { tls_ = std::move(client); }
  /// A short read does not mean then that nothing more is there.
  [[nodiscard]] bool is_secure() const noexcept { return tls_ != nullptr; }

  /// `Driver::connect`: blocks until each connection is decided. What happens on them
  /// goes to `on_event`, as it does after `wait`.
  Result<void> connect(load::CompletionSink& sink, const OnEvent& on_event);
  /// Events that are there, with the connection's index in `data.u64`; valid until the
  /// next call. At most one for each connection.
  [[nodiscard]] std::span<const epoll_event> wait(int timeout_ms = 0) noexcept;
  /// Once a poll, after its events: gives up what took too long, tells the load generator what has
  /// changed. A node that ends loses all its connections at one moment: that is one event.
  void settle() {
    if (undecided_ > 0 || changed_) [[unlikely]] {
      const load::TimePoint now = sink_->arrived().time();
      expire(now);
      continue_redials(now);
      report();
    }
  }
  /// `Driver::reconnect`. One connection probes the node. Once it is ready, each `settle` dials a
  /// few more: hundreds at once would delay the schedule by milliseconds.
  void reconnect(std::uint32_t node);
  /// The configuration has an address for a node that had none.
  void locate(std::uint32_t node);

  [[nodiscard]] std::size_t size() const noexcept { return links_.size(); }
  /// As the system calls of these names, without blocking, and through TLS if there is any.
  ssize_t send(std::size_t link, const void* data, std::size_t size) noexcept;
  net::Received receive(std::size_t link, void* data, std::size_t size) noexcept;
  /// Has the next `wait` report what is still unread. False if it would not, so read on.
  [[nodiscard]] bool postpone_input(std::size_t link) noexcept;
  [[nodiscard]] State state(std::size_t link) const noexcept { return links_[link].state; }
  [[nodiscard]] std::uint32_t node(std::size_t link) const noexcept { return links_[link].node; }
  [[nodiscard]] int descriptor() const noexcept { return epoll_.get(); }
  /// A ready connection to the operation's node, by its lane; kNone if there is none.
  [[nodiscard]] std::size_t choose(const load::Operation& operation) const noexcept {
    const std::size_t first = std::size_t{operation.node} * config_.connections;
    for (std::uint32_t i = 0; i < config_.connections; ++i) {
      const std::size_t link = first + (operation.lane + i) % config_.connections;
      if (links_[link].state == State::kReady) {
        return link;
      }
    }
    return kNone;
  }

  /// An event came for one that was connecting: whether it stands now, TLS included, and is
  /// greeting.
  bool established(std::size_t link);
  /// The protocol's greeting, if it has one, is over.
  void mark_ready(std::size_t link);
  /// It was lost, or could not be made: another address is tried, or the load generator will say
  /// when.
  void lose(std::size_t link, std::string_view why);
  /// The server ends it between two requests, as its protocol allows: makes it again at
  /// once. No loss, unless that fails.
  void replace(std::size_t link);
  /// The server has closed it while nothing was outstanding. A node's last connection is made again
  /// at once, so that an idle timeout does not look like the loss of the node; others as after
  /// `lose`.
  void closed_idle(std::size_t link, std::string_view why);
  /// Whether the server had closed its side before all that was sent reached it, so that it cannot
  /// have read the last request. REQUIRES: `receive` has returned 0.
  [[nodiscard]] bool closed_before_receipt(std::size_t link) const noexcept;

  /// Gives each connection a second index, for `retire`. Before `connect`; it doubles `size`.
  void add_spares() { links_.resize(2 * asked()); }
  /// The server will finish the requests that it has and takes no others. The connection moves to
  /// the index that is returned, until `lose` ends it, and a new one is made in its place. kNone:
  /// its predecessor is still there.
  std::size_t retire(std::size_t link);
  [[nodiscard]] bool is_retired(std::size_t link) const noexcept { return link >= asked(); }

  /// The index of the node that clients reach at `address`, or kNoNode: for answers that name
  /// the leader so. A literal address finds the node whose host name it was resolved from.
  [[nodiscard]] int node_at(std::string_view address) const;

  /// Connections asked for and live, and why some are missing.
  void describe(TransportStats& stats) const;

 private:
  struct Link {
    FileDescriptor fd;
    std::unique_ptr<TlsStream> tls;
    State state = State::kClosed;
    bool replacing = false;
    std::uint32_t node = 0;
    // While it is undecided: which of the node's addresses is tried, and until when.
    std::size_t first_address = 0;
    std::size_t addresses_tried = 0;
    load::TimePoint decide_by = load::kNever;
    load::TimePoint ready_at;
  };
  struct Node {
    std::vector<net::SocketAddress> addresses;
    std::size_t preferred = 0;    ///< The address that answered last.
    std::uint32_t ready = 0;      ///< Connections.
    std::uint32_t undecided = 0;  ///< Connections that are being made.
    std::uint32_t replacing = 0;  ///< Those of them that the server ended in good order.
    std::uint32_t to_redial = 0;  ///< Its last connections, which `redial` has yet to visit.
    bool reachable = false;       ///< A connection became ready since the last `reconnect`.
    bool reported_down = false;
    bool changed = false;  ///< To be reported.
    std::string trouble;   ///< Why a connection was lost or could not be made.
  };

  [[nodiscard]] std::size_t asked() const noexcept { return nodes_.size() * config_.connections; }
  void extend_while_progressing();
  void begin(std::size_t link, load::TimePoint now);
  void redial(std::uint32_t node, load::TimePoint now, int dials_max);
  void continue_redials(load::TimePoint now);
  void try_next_address(std::size_t link, load::TimePoint now);
  void set_undecided(Link& link, bool undecided) noexcept;
  void note_change(Node& node) noexcept { node.changed = changed_ = true; }
  void expire(load::TimePoint now);
  void report();
  void report_node(std::uint32_t index, load::Arrival at);
  [[nodiscard]] std::string troubles() const;

  const DriverConfig& config_;
  Dial dial_;
  std::unique_ptr<TlsClient> tls_;
  load::CompletionSink* sink_ = nullptr;
  std::vector<Node> nodes_;
  std::vector<Link> links_;  ///< Those of a node are adjacent.
  FileDescriptor epoll_;
  std::array<epoll_event, 256> events_;
  std::uint32_t undecided_ = 0;
  load::TimePoint first_expiry_ = load::kNever;  ///< No connection is given up before it.
  bool changed_ = false;
};

// On the path of every operation.
inline std::span<const epoll_event> TcpLinks::wait(int timeout_ms) noexcept {
  const int ready =
      ::epoll_wait(epoll_.get(), events_.data(), static_cast<int>(events_.size()), timeout_ms);
  return std::span(events_).first(static_cast<std::size_t>(std::max(ready, 0)));
}

inline ssize_t TcpLinks::send(std::size_t index, const void* data, std::size_t size) noexcept {
  Link& link = links_[index];
  return link.tls != nullptr ? link.tls->send(data, size)
                             : ::send(link.fd.get(), data, size, MSG_NOSIGNAL | MSG_DONTWAIT);
}

inline net::Received TcpLinks::receive(std::size_t index, void* data, std::size_t size) noexcept {
  Link& link = links_[index];
  return link.tls != nullptr ? link.tls->receive(data, size)
                             : net::receive(link.fd.get(), data, size);
}

/// What all drivers have in common that stand on `TcpLinks`.
class TcpDriver : public Driver {
 public:
  Result<void> connect(load::CompletionSink& sink) final;
  void reconnect(std::uint32_t node) noexcept final { links_.reconnect(node); }
  void locate(std::uint32_t node, const net::Endpoint& address) noexcept final {
    config_.nodes[node] = address;
    links_.locate(node);
  }
  [[nodiscard]] int wait_descriptor() const noexcept final { return links_.descriptor(); }
  [[nodiscard]] TransportStats transport() const final;

 protected:
  explicit TcpDriver(const DriverConfig& config, TcpLinks::Dial dial = {})
      : config_(config), links_(config_, std::move(dial)) {}

  /// Something happened on a connection; `events` are those of epoll.
  virtual void on_event(std::size_t connection, std::uint32_t events) noexcept = 0;

  DriverConfig config_;
  TcpLinks links_;
  load::CompletionSink* sink_ = nullptr;  ///< Set by `connect`.
  TransportStats stats_;                  ///< All but what `links_` knows.
};

}  // namespace raftperf::drivers
