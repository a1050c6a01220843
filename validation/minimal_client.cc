// SPDX-License-Identifier: Apache-2.0
//
// The kernel's cost of an HTTP request: a lower bound for a client that uses the same system calls.
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include <array>
#include <future>
#include <span>
#include <thread>

#include "engine/pacer.h"
#include "validation/peer_tools.h"

namespace raftperf::bench {
namespace {

using Clock = std::chrono::steady_clock;
using Sockets = std::vector<FileDescriptor>;

void discard_input(int socket) {
  std::array<char, 4096> input;
  (void)::recv(socket, input.data(), input.size(), 0);
}

// A failed send shows in the stub's count of requests.
void send_request(int socket, std::string_view request) {
  (void)::send(socket, request.data(), request.size(), MSG_NOSIGNAL);
}

Result<void> run_closed(const Load& load, const Sockets& sockets, std::string_view request) {
  const FileDescriptor epoll(::epoll_create1(EPOLL_CLOEXEC));
  for (const FileDescriptor& socket : sockets) {
    epoll_event event{.events = EPOLLIN | EPOLLET, .data = {.fd = socket.get()}};
    if (::epoll_ctl(epoll.get(), EPOLL_CTL_ADD, socket.get(), &event) != 0) {
      return system_error("epoll");
    }
    send_request(socket.get(), request);
  }
  std::array<epoll_event, kConnections> events;
  for (const auto end = Clock::now() + load.length; Clock::now() < end;) {
    const int ready = ::epoll_wait(epoll.get(), events.data(), kConnections, 1000);
    if (ready <= 0) {
      return Error{"the stub did not respond"};
    }
    for (const epoll_event& event : std::span(events).first(static_cast<std::size_t>(ready))) {
      discard_input(event.data.fd);
      send_request(event.data.fd, request);
    }
  }
  return {};
}

/// One sleep, one receive and one send per request.
Result<void> run_paced(const Load& load, const Sockets& sockets, std::string_view request) {
  run::Pacer::prepare_thread();
  const auto gap = std::chrono::nanoseconds{std::chrono::seconds{1}} / load.rate;
  const auto start = Clock::now();
  std::size_t current = 0;
  for (auto due = start; due < start + load.length; due += gap) {
    std::this_thread::sleep_until(due);
    discard_input(sockets[current].get());
    current = (current + 1) % sockets.size();
    send_request(sockets[current].get(), request);
  }
  return {};
}

}  // namespace

Result<Sample> run_minimal_client(const Load& load) {
  const double before = cpu_us_so_far(RUSAGE_SELF);
  Sockets sockets;
  for (unsigned i = 0; i < kConnections; ++i) {
    TRY_ASSIGN(auto socket, net::connect_to(load.server, std::chrono::seconds{5}));
    sockets.push_back(std::move(socket));
  }
  const std::string request = "GET / HTTP/1.1\r\nHost: " + to_string(load.server) + "\r\n\r\n";
  // On its own thread, or the other tools would inherit its timer slack.
  auto done = std::async(std::launch::async, [&] {
    return load.rate > 0 ? run_paced(load, sockets, request) : run_closed(load, sockets, request);
  });
  TRY(done.get());
  sockets.clear();
  return Sample{{"cpu us", cpu_us_so_far(RUSAGE_SELF) - before}};
}

}  // namespace raftperf::bench
