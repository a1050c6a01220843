// SPDX-License-Identifier: Apache-2.0
//
// The part of a local cluster that chooses and reserves its ports.

#include <algorithm>
#include <limits>
#include <set>
#include <thread>

#include "cluster/cluster.h"
#include "host/ports.h"
#include "host/system_argument.h"

namespace raftperf::cluster {
namespace {

constexpr int kPortBaseStep = 100;
// A command that searches for ports reserves them for a moment. Also, a child that another thread
// has forked keeps a released reservation until it executes its program.
constexpr int kReservationAttempts = 20;
constexpr std::chrono::milliseconds kReservationPause{50};

std::set<std::uint16_t> port_numbers(const ClusterLayout& layout) {
  std::set<std::uint16_t> numbers;
  for (const auto& [name, endpoints] : layout.ports()) {
    for (const net::Endpoint& endpoint : endpoints) {
      numbers.insert(endpoint.port);
    }
  }
  return numbers;
}

bool has_only_free_ports(const ClusterLayout& layout) {
  return std::ranges::all_of(port_numbers(layout), [&layout](std::uint16_t port) {
    return port_is_free(layout.clients().front().host, port);
  });
}

Error reserved_port_error(const Jobs& jobs, const net::Endpoint& reserved) {
  for (const Json& job : jobs.list()) {
    const auto spec = job_from_json(job.at("spec"));
    if (spec && spec->owner.empty() &&
        std::ranges::count(spec->listens, net::to_string(reserved)) > 0) {
      return Error::conflict("port {} is reserved for the cluster of {} that was started at {}",
                             reserved.port, spec->about.value("system", ""),
                             spec->about.value("started_utc", ""))
          .advise("`raftperf cluster stop {}` ends it", system_argument(spec->about));
    }
  }
  return Error::conflict("port {} is reserved by another raftperf", reserved.port)
      .advise("choose another --port-base, or omit it");
}

}  // namespace

Result<PortReservation> Cluster::reserve_given_ports() const {
  for (int attempt = 1;; ++attempt) {
    TRY_ASSIGN(auto reservation, PortReservation::for_cluster(port_numbers(*layout_)));
    const auto conflict = reservation.conflict();
    if (!conflict) {
      return reservation;
    }
    if (attempt == kReservationAttempts) {
      return reserved_port_error(*client().jobs(),
                                 {.host = layout_->clients().front().host, .port = *conflict});
    }
    std::this_thread::sleep_for(kReservationPause);
  }
}

Result<PortReservation> Cluster::reserve_free_ports() {
  const int first = layout_->lowest_port();
  for (int base = first; base <= std::numeric_limits<std::uint16_t>::max(); base += kPortBaseStep) {
    auto moved = ClusterLayout::on_loopback(system_, nodes(), static_cast<std::uint16_t>(base));
    if (!moved && base == first) {
      return moved.failure();  // The ports of the spare nodes do not fit.
    }
    if (!moved) {
      break;
    }
    TRY_ASSIGN(auto reservation, PortReservation::for_cluster(port_numbers(*moved)));
    // Only the holder tries a port: the attempt could make another cluster's node fail to bind it.
    if (!reservation.conflict() && has_only_free_ports(*moved)) {
      layout_ = *std::move(moved);
      return reservation;
    }
  }
  return Error::conflict("{} finds no free ports from {} upwards", system_.name, first)
      .advise("choose a lower --port-base");
}

}  // namespace raftperf::cluster
