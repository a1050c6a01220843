// SPDX-License-Identifier: Apache-2.0
#include "drivers/tcp/tcp_links.h"

#include <fmt/format.h>
#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "base/check.h"

namespace raftperf::drivers {
namespace {

constexpr std::uint32_t kWatched = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET;
// A server that closes a connection sooner than this does not want it, and is not asked at once.
constexpr load::Duration kIdleMin = std::chrono::milliseconds{100};

// Who closes first keeps the port for a minute, and there are 28,000 of them. Nothing is
// on its way any more, so a reset does no harm.
void close_by_reset(FileDescriptor& fd) noexcept {
  const linger reset{.l_onoff = 1, .l_linger = 0};
  (void)::setsockopt(fd.get(), SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
  fd.reset();
}

}  // namespace

TcpLinks::TcpLinks(const DriverConfig& config, Dial dial)
    : config_(config),
      dial_(std::move(dial)),
      nodes_(config.nodes.size()),
      links_(nodes_.size() * config.connections) {
  for (std::size_t i = 0; i < links_.size(); ++i) {
    links_[i].node = static_cast<std::uint32_t>(i / config.connections);
  }
}

Result<void> TcpLinks::connect(load::CompletionSink& sink, const OnEvent& on_event) {
  epoll_.reset(::epoll_create1(EPOLL_CLOEXEC));
  if (!epoll_.valid()) {
    return system_error("epoll");
  }
  sink_ = &sink;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (!config_.nodes[i].host.empty()) {
      TRY_ASSIGN(nodes_[i].addresses, net::resolve(config_.nodes[i]));
    }
  }
  const load::TimePoint start = sink.arrived().time();
  for (std::size_t i = 0; i < asked(); ++i) {
    if (!nodes_[links_[i].node].addresses.empty()) {
      begin(i, start);
    }
  }
  while (undecided_ > 0) {
    const auto left =
        std::chrono::ceil<std::chrono::milliseconds>(first_expiry_ - sink.arrived().time());
    for (const epoll_event& event :
         wait(static_cast<int>(std::max<std::int64_t>(left.count(), 0)))) {
      on_event(event.data.u64, event.events);
    }
    extend_while_progressing();
    expire(sink.arrived().time());
  }
  report();
  if (std::none_of(nodes_.begin(), nodes_.end(), [](const Node& node) { return node.ready > 0; })) {
    return Error::unavailable("no node responds: {}", troubles());
  }
  return {};
}

// A thousand TLS handshakes take this client itself longer than the timeout of one.
void TcpLinks::extend_while_progressing() {
  for (std::size_t first = 0; first < asked(); first += config_.connections) {
    const auto links = std::span(links_).subspan(first, config_.connections);
    const load::TimePoint latest = std::ranges::max_element(links, {}, &Link::ready_at)->ready_at;
    const auto addresses = std::ssize(nodes_[links.front().node].addresses);
    for (Link& link : links) {
      link.decide_by =
          std::max(link.decide_by,
                   latest + config_.connect_timeout / std::max<std::ptrdiff_t>(1, addresses));
    }
  }
}

void TcpLinks::begin(std::size_t index, load::TimePoint now) {
  Link& link = links_[index];
  link.first_address = nodes_[link.node].preferred;
  link.addresses_tried = 0;
  try_next_address(index, now);
}

// A host name may have several addresses of which only some are listened on.
void TcpLinks::try_next_address(std::size_t index, load::TimePoint now) {
  Link& link = links_[index];
  Node& node = nodes_[link.node];
  const std::size_t count = node.addresses.size();
  note_change(node);
  while (link.addresses_tried < count) {
    const std::size_t at = (link.first_address + link.addresses_tried++) % count;
    auto fd = dial_ ? dial_(index, node.addresses[at]) : net::start_connect(node.addresses[at]);
    if (!fd) {
      node.trouble = fd.error();
      continue;
    }
    epoll_event event{.events = kWatched, .data = {}};
    event.data.u64 = index;
    if (::epoll_ctl(epoll_.get(), EPOLL_CTL_ADD, fd->get(), &event) != 0) {
      node.trouble = fmt::format("epoll: {}", std::strerror(errno));
      continue;
    }
    net::stamp_arrivals(fd->get());
    link.fd = *std::move(fd);
    link.state = State::kConnecting;
    link.decide_by = now + config_.connect_timeout / static_cast<std::int64_t>(count);
    first_expiry_ = std::min(first_expiry_, link.decide_by);
    set_undecided(link, true);
    return;
  }
  link.replacing = false;
}

void TcpLinks::set_undecided(Link& link, bool undecided) noexcept {
  Node& node = nodes_[link.node];
  const std::uint32_t one = undecided ? 1U : ~0U;  // plus or minus one
  undecided_ += one;
  node.undecided += one;
  node.replacing += link.replacing ? one : 0U;
}

bool TcpLinks::established(std::size_t index) {
  Link& link = links_[index];
  if (const int code = net::connect_error(link.fd.get()); code != 0) {
    lose(index, std::strerror(code));
    return false;
  }
  if (tls_ != nullptr) {
    if (link.tls == nullptr) {
      link.tls = tls_->start(link.fd.get(), config_.nodes[link.node]);
    }
    const auto handshake = link.tls->shake_hands();
    if (handshake == TlsStream::Handshake::kFailed) {
      lose(index, "");
    }
    if (handshake != TlsStream::Handshake::kDone) {
      return false;
    }
  }
  link.state = State::kGreeting;
  return true;
}

void TcpLinks::mark_ready(std::size_t index) {
  Link& link = links_[index];
  Node& node = nodes_[link.node];
  set_undecided(link, false);
  link.state = State::kReady;
  link.ready_at = sink_->arrived().time();
  link.replacing = false;
  node.preferred = (link.first_address + link.addresses_tried - 1) % node.addresses.size();
  ++node.ready;
  node.reachable = true;
  note_change(node);
}

void TcpLinks::lose(std::size_t index, std::string_view why) {
  Link& link = links_[index];
  if (is_retired(index)) {
    link.tls.reset();
    close_by_reset(link.fd);
    link.state = State::kClosed;
    return;
  }
  Node& node = nodes_[link.node];
  // What TLS says of it is the cause, and the end of the connection follows from that.
  node.trouble = link.tls != nullptr && !link.tls->problem().empty() ? link.tls->problem() : why;
  link.tls.reset();
  link.fd.reset();
  note_change(node);
  if (std::exchange(link.state, State::kClosed) == State::kReady) {
    --node.ready;
    return;
  }
  set_undecided(link, false);
  try_next_address(index, sink_->arrived().time());
}

void TcpLinks::replace(std::size_t index) {
  Link& link = links_[index];
  link.tls.reset();
  close_by_reset(link.fd);
  link.state = State::kClosed;
  link.replacing = true;
  --nodes_[link.node].ready;
  begin(index, sink_->arrived().time());
}

void TcpLinks::closed_idle(std::size_t index, std::string_view why) {
  const Link& link = links_[index];
  const Node& node = nodes_[link.node];
  if (link.state == State::kReady && !is_retired(index) && node.ready + node.replacing == 1 &&
      sink_->arrived().time() - link.ready_at >= kIdleMin) {
    replace(index);
  } else {
    lose(index, why);
  }
}

// A FIN acknowledges every byte that had arrived when it was sent.
bool TcpLinks::closed_before_receipt(std::size_t link) const noexcept {
  int unacknowledged = 0;
  return ::ioctl(links_[link].fd.get(), SIOCOUTQ, &unacknowledged) == 0 && unacknowledged > 0;
}

bool TcpLinks::postpone_input(std::size_t link) noexcept {
  epoll_event event{.events = kWatched, .data = {}};
  event.data.u64 = link;
  const int fd = links_[link].fd.get();
  int unread = 0;  // What only TLS has buffered raises no event.
  return ::ioctl(fd, SIOCINQ, &unread) == 0 && unread > 0 &&
         ::epoll_ctl(epoll_.get(), EPOLL_CTL_MOD, fd, &event) == 0;
}

std::size_t TcpLinks::retire(std::size_t index) {
  const std::size_t spare = index + asked();
  epoll_event event{.events = kWatched, .data = {}};
  event.data.u64 = spare;
  if (spare >= links_.size() || links_[spare].state != State::kClosed ||
      ::epoll_ctl(epoll_.get(), EPOLL_CTL_MOD, links_[index].fd.get(), &event) != 0) {
    return kNone;
  }
  links_[spare].fd = std::move(links_[index].fd);
  links_[spare].tls = std::move(links_[index].tls);
  links_[spare].node = links_[index].node;
  links_[spare].state = State::kReady;
  replace(index);
  return spare;
}

void TcpLinks::expire(load::TimePoint now) {
  if (now < first_expiry_) {
    return;
  }
  first_expiry_ = load::kNever;
  for (std::size_t i = 0; i < links_.size(); ++i) {
    const Link& link = links_[i];
    if (link.state != State::kConnecting && link.state != State::kGreeting) {
      continue;
    }
    if (link.decide_by <= now) {
      lose(i, fmt::format("no response within {} ms", config_.connect_timeout.count()));
    } else {
      first_expiry_ = std::min(first_expiry_, link.decide_by);
    }
  }
}

void TcpLinks::report() {
  if (!std::exchange(changed_, false)) {
    return;
  }
  const load::Arrival now = sink_->arrived();
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    if (std::exchange(nodes_[node].changed, false)) {
      report_node(node, now);
    }
  }
}

void TcpLinks::report_node(std::uint32_t index, load::Arrival at) {
  Node& node = nodes_[index];
  const bool down = node.ready + node.replacing == 0;
  // While connections are being made only what changes for the sender is told.
  if (node.undecided > 0 && down == node.reported_down) {
    return;
  }
  node.reported_down = down;
  if (down) {
    sink_->link_down(index, at);
  } else if (node.ready + node.replacing == config_.connections) {
    sink_->link_up(index, at);
  } else {
    sink_->link_degraded(index, at);
  }
}

void TcpLinks::reconnect(std::uint32_t node) {
  note_change(nodes_[node]);
  nodes_[node].reachable = false;
  nodes_[node].to_redial = config_.connections;
  redial(node, sink_->arrived().time(), 1);
}

void TcpLinks::locate(std::uint32_t node) {
  if (auto addresses = net::resolve(config_.nodes[node])) {
    nodes_[node].addresses = *std::move(addresses);
    reconnect(node);
  }
}

// Each dial ends in an event or in a report of its failure, so another poll follows.
void TcpLinks::continue_redials(load::TimePoint now) {
  constexpr int kDialsPerPoll = 4;
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    if (nodes_[node].reachable) {
      redial(node, now, kDialsPerPoll);
    }
  }
}

void TcpLinks::redial(std::uint32_t node, load::TimePoint now, int dials_max) {
  const std::size_t end = (std::size_t{node} + 1) * config_.connections;
  for (std::uint32_t& left = nodes_[node].to_redial; left > 0 && dials_max > 0; --left) {
    if (links_[end - left].state == State::kClosed) {
      begin(end - left, now);
      --dials_max;
    }
  }
}

int TcpLinks::node_at(std::string_view address) const {
  const auto endpoint = net::parse_endpoint(address);
  for (std::size_t i = 0; endpoint && i < nodes_.size(); ++i) {
    const auto& known = nodes_[i].addresses;
    if (config_.nodes[i] == *endpoint ||
        std::any_of(known.begin(), known.end(),
                    [&](const auto& each) { return net::literal(each) == *endpoint; })) {
      return static_cast<int>(i);
    }
  }
  return load::kNoNode;
}

std::string TcpLinks::troubles() const {
  std::string text;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].ready < config_.connections && !nodes_[i].trouble.empty()) {
      text += fmt::format("{}{}: {}", text.empty() ? "" : "; ", to_string(config_.nodes[i]),
                          nodes_[i].trouble);
    }
  }
  return text;
}

void TcpLinks::describe(TransportStats& stats) const {
  stats.connections_asked = stats.connections_live = 0;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    stats.connections_asked += config_.nodes[i].host.empty() ? 0 : config_.connections;
    stats.connections_live += nodes_[i].ready;
  }
  stats.trouble = troubles();
}

Result<void> TcpDriver::connect(load::CompletionSink& sink) {
  sink_ = &sink;
  return links_.connect(
      sink, [this](std::size_t connection, std::uint32_t events) { on_event(connection, events); });
}

TransportStats TcpDriver::transport() const {
  TransportStats stats = stats_;
  links_.describe(stats);
  return stats;
}

}  // namespace raftperf::drivers
