// SPDX-License-Identifier: Apache-2.0
#include "fault/relay.h"

#include <arpa/inet.h>
#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <net/if.h>
#include <pthread.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>

#include <utility>

#include "host/poll_until.h"
#include "net/socket.h"

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kFrameMax = 128UL << 10U;  // Segmentation offload makes frames of 64 KiB.
constexpr std::size_t kQueuedMax = 256UL << 20U;
constexpr int kSocketBuffer = 16 << 20;
constexpr int kBatch = 32;

Result<FileDescriptor> open_port(const std::string& interface) {
  FileDescriptor port(::socket(AF_PACKET, SOCK_RAW | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  const int on = 1;
  const sockaddr_ll address{.sll_family = AF_PACKET,
                            .sll_protocol = htons(ETH_P_IP),
                            .sll_ifindex = static_cast<int>(::if_nametoindex(interface.c_str()))};
  // The vnet header carries the offloads: frames on a veth have no checksums yet.
  if (!port.valid() || address.sll_ifindex == 0 ||
      ::setsockopt(port.get(), SOL_PACKET, PACKET_VNET_HDR, &on, sizeof on) != 0 ||
      ::bind(port.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    return system_error("cannot open a packet socket for the relay");
  }
  for (const int option : {SO_RCVBUF, SO_SNDBUF, SO_RCVBUFFORCE, SO_SNDBUFFORCE}) {
    (void)::setsockopt(port.get(), SOL_SOCKET, option, &kSocketBuffer, sizeof kSocketBuffer);
  }
  net::stamp_arrivals(port.get());
  return port;
}

}  // namespace

Relay::~Relay() {
  if (thread_.joinable()) {
    (void)::eventfd_write(stopping_.get(), 1);
    thread_.join();
  }
}

Result<std::size_t> Relay::join(const std::string& first, const std::string& second) {
  TRY_ASSIGN(ports_.emplace_back().socket, open_port(first));
  TRY_ASSIGN(ports_.emplace_back().socket, open_port(second));
  return ports_.size() / 2 - 1;
}

Result<void> Relay::start() {
  stopping_.reset(::eventfd(0, EFD_CLOEXEC));
  if (!stopping_.valid()) {
    return system_error("eventfd");
  }
  thread_ = std::thread([this] { run(); });
  return {};
}

void Relay::set_delay(std::size_t pair, std::chrono::nanoseconds one_way) {
  const std::scoped_lock lock(mutex_);
  ports_.at(2 * pair).delay = ports_.at(2 * pair + 1).delay = one_way;
}

void Relay::run() {
  (void)::prctl(PR_SET_TIMERSLACK, 1UL);
  // Where permitted: a network does not wait for the nodes to yield a core.
  const sched_param priority{.sched_priority = 1};
  (void)::pthread_setschedparam(::pthread_self(), SCHED_FIFO, &priority);
  std::vector<pollfd> waiting{{stopping_.get(), POLLIN, 0}};
  for (const Port& port : ports_) {
    waiting.push_back({port.socket.get(), POLLIN, 0});
  }
  std::vector<char> buffer(kFrameMax);
  for (auto next = Clock::time_point::max(); waiting[0].revents == 0;) {
    (void)cluster::poll_until(waiting, next);
    const std::scoped_lock lock(mutex_);
    for (std::size_t i = 0; i < ports_.size(); ++i) {
      if (waiting[i + 1].revents != 0) {
        receive(ports_[i], buffer);
      }
    }
    next = send_due();
  }
}

void Relay::receive(Port& port, std::vector<char>& buffer) {
  for (int i = 0; i < kBatch; ++i) {
    const net::Received got = net::receive(port.socket.get(), buffer.data(), buffer.size());
    if (got.size <= 0) {
      return;
    }
    const auto size = static_cast<std::size_t>(got.size);
    if (queued_bytes_ + size > kQueuedMax) {
      ++dropped_;
      continue;
    }
    // The delay counts from the kernel's timestamp, so time spent in the socket is part of it.
    const std::chrono::nanoseconds age =
        got.stamp == 0ns ? 0ns : std::chrono::system_clock::now().time_since_epoch() - got.stamp;
    auto due = Clock::now() - std::max(age, 0ns) + port.delay;
    if (!port.received.empty()) {
      due = std::max(due, port.received.back().due);
    }
    port.received.push_back({due, std::string(buffer.data(), size)});
    queued_bytes_ += size;
  }
}

Relay::Clock::time_point Relay::send_due() {
  auto next = Clock::time_point::max();
  for (std::size_t i = 0; i < ports_.size(); ++i) {
    for (std::deque<Frame>& frames = ports_[i].received; !frames.empty(); frames.pop_front()) {
      const Frame& frame = frames.front();
      const auto now = Clock::now();
      if (frame.due > now) {
        next = std::min(next, frame.due);
        break;
      }
      if (::send(ports_[i ^ 1U].socket.get(), frame.bytes.data(), frame.bytes.size(), 0) < 0) {
        ++dropped_;
      } else {
        lateness_.record(now - frame.due);
      }
      queued_bytes_ -= frame.bytes.size();
    }
  }
  return next;
}

record::RelayRecord Relay::take_statistics() {
  const std::scoped_lock lock(mutex_);
  for (const Port& port : ports_) {
    tpacket_stats counters{};  // Reading resets them.
    socklen_t size = sizeof counters;
    (void)::getsockopt(port.socket.get(), SOL_PACKET, PACKET_STATISTICS, &counters, &size);
    dropped_ += counters.tp_drops;
  }
  clockid_t clock{};
  timespec used{};
  (void)::pthread_getcpuclockid(thread_.native_handle(), &clock);
  (void)::clock_gettime(clock, &used);
  const double cpu_s = static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) / 1e9;
  const auto now = Clock::now();
  const auto lateness_us = [this](const load::Quantile& quantile) {
    return std::chrono::duration<double, std::micro>(lateness_.at(quantile).value_or(0ns)).count();
  };
  const record::RelayRecord statistics{.cpu_s = cpu_s - cpu_s_,
                                       .cpu_share = (cpu_s - cpu_s_) / load::seconds(now - since_),
                                       .packets = lateness_.count(),
                                       .dropped = std::exchange(dropped_, 0),
                                       .lateness_p50_us = lateness_us(load::kP50),
                                       .lateness_p99_us = lateness_us(load::kP99)};
  cpu_s_ = cpu_s;
  since_ = now;
  lateness_.reset();
  return statistics;
}

}  // namespace raftperf::fault
