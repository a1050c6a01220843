// SPDX-License-Identifier: Apache-2.0
#include "fault/emulated_network.h"

#include <fmt/format.h>

#include "fault/ping.h"
#include "host/process.h"

namespace raftperf::fault {
namespace {

using namespace std::chrono_literals;
using cluster::NetworkNamespace;
using std::chrono::nanoseconds;

std::string interface_to(int member) { return fmt::format("to{}", member); }

std::string netem(const std::string& interface, nanoseconds delay) {
  return fmt::format("qdisc replace dev {} root netem limit 1000000 delay {}us\n", interface,
                     delay / 1us);
}

double microseconds(nanoseconds time) {
  return std::chrono::duration<double, std::micro>(time).count();
}

/// The client has the number after the last node's.
RoundTrips with_client(RoundTrips links, int nodes) {
  for (int node = 0; node < nodes; ++node) {
    links[{node, nodes}] = node == 0 ? 0ns : links.at({0, node});
  }
  return links;
}

}  // namespace

Result<void> EmulatedNetwork::check() {
  TRY(cluster::find_program("ip"));
  return cluster::acquire_namespace_privilege();
}

Result<std::unique_ptr<EmulatedNetwork>> EmulatedNetwork::create(const Options& options) {
  TRY(check());
  auto network = std::make_unique<EmulatedNetwork>();
  network->options_ = options;
  const int client = options.nodes;
  for (int member = 0; member <= client; ++member) {
    TRY_ASSIGN(auto made, NetworkNamespace::create());
    network->spaces_.push_back(std::move(made));
  }
  const RoundTrips links = with_client(options.round_trips, options.nodes);
  for (const auto& [link, round_trip] : links) {
    if (round_trip > 0ns || (options.adjustable && link.second != client)) {
      network->delayed_.try_emplace(link);
    }
  }
  TRY(network->choose_mechanism());
  for (const auto& [link, round_trip] : links) {
    TRY(network->connect(link));
    TRY(round_trip > 0ns ? network->add_delay(link, round_trip) : Result<void>());
  }
  for (int member = 0; member <= client; ++member) {
    TRY(network->assign_addresses(member));
  }
  TRY(network->relay_ ? network->relay_->start() : Result<void>());
  return network;
}

Result<void> EmulatedNetwork::choose_mechanism() {
  if (!delayed_.empty()) {
    TRY_ASSIGN(relay_space_, NetworkNamespace::create());
    if (!relay_space_->configure("tc", netem("lo", 1ms))) {
      relay_ = std::make_unique<Relay>();
    }
  }
  return {};
}

Result<void> EmulatedNetwork::connect(Link link) {
  const auto [a, b] = link;
  if (!relay_ || !delayed_.contains(link)) {
    return space(a).connect(interface_to(b), space(b), interface_to(a));
  }
  const std::string from_a = fmt::format("from{}to{}", a, b);
  const std::string from_b = fmt::format("from{}to{}", b, a);
  TRY(space(a).connect(interface_to(b), *relay_space_, from_a));
  TRY(space(b).connect(interface_to(a), *relay_space_, from_b));
  TRY(relay_space_->configure("ip",
                              fmt::format("link set {} up\nlink set {} up\n", from_a, from_b)));
  return relay_space_->run([&]() -> Result<void> {
    TRY_ASSIGN(delayed_.at(link).relay_pair, relay_->join(from_a, from_b));
    return {};
  });
}

Result<void> EmulatedNetwork::assign_addresses(int member) const {
  std::string lines;
  for (int peer = 0; peer <= options_.nodes; ++peer) {
    if (peer != member) {
      // Without ARP a frame is addressed to its sender's MAC address, so all ends share one.
      lines += fmt::format(
          "link set {0} address 02:00:00:00:00:01 arp off up\naddr add {1} peer {2} dev {0}\n",
          interface_to(peer), address(member), address(peer));
    }
  }
  return space(member).configure("ip", lines);
}

Result<void> EmulatedNetwork::run_as_client(const std::function<void()>& work) {
  return spaces_.back().run([&] {
    work();
    return Result<void>();
  });
}

std::string EmulatedNetwork::address(int node) { return fmt::format("10.232.0.{}", 10 + node); }

const NetworkNamespace& EmulatedNetwork::space(int node) const {
  return spaces_.at(static_cast<std::size_t>(node));
}

Result<void> EmulatedNetwork::set_round_trips(const RoundTrips& round_trips) {
  const RoundTrips before = with_client(options_.round_trips, options_.nodes);
  for (const auto& [link, round_trip] : with_client(round_trips, options_.nodes)) {
    if (const nanoseconds change = round_trip - before.at(link); change != 0ns) {
      TRY(delayed_.contains(link) ? add_delay(link, change)
                                  : Error::unsupported("a direct link cannot be delayed"));
    }
  }
  options_.round_trips = round_trips;
  return {};
}

Result<void> EmulatedNetwork::add_delay(Link link, nanoseconds delay) {
  const std::scoped_lock lock(mutex_);
  Delayed& delayed = delayed_.at(link);
  delayed.round_trip += delay;
  const nanoseconds one_way = delayed.round_trip / 2;
  if (relay_) {
    relay_->set_delay(delayed.relay_pair, one_way);
    return {};
  }
  TRY(space(link.first).configure("tc", netem(interface_to(link.second), one_way)));
  return space(link.second).configure("tc", netem(interface_to(link.first), one_way));
}

Result<nanoseconds> EmulatedNetwork::measure(Link link, int count) const {
  return ping({space(link.first), address(link.first)}, {space(link.second), address(link.second)},
              count);
}

Result<record::NetworkRecord> EmulatedNetwork::measure() const {
  record::NetworkRecord measured{.mechanism = relay_             ? "relay"
                                              : delayed_.empty() ? "direct"
                                                                 : "netem"};
  for (const auto& [link, requested] : options_.round_trips) {
    TRY_ASSIGN(const nanoseconds actual, measure(link, requested < 5ms ? 21 : 3));
    measured.links.push_back({.from = link.first,
                              .to = link.second,
                              .requested_rtt_us = microseconds(requested),
                              .measured_rtt_us = microseconds(actual)});
  }
  return measured;
}

}  // namespace raftperf::fault
