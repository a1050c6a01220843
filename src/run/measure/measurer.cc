// SPDX-License-Identifier: Apache-2.0
#include "measure/measurer.h"

#include <algorithm>
#include <deque>
#include <future>
#include <map>
#include <utility>

#include "fault/emulated_network.h"
#include "host/port_reservation.h"
#include "measure/cluster_lease.h"
#include "measure/failed_start.h"
#include "measure/frozen_nodes.h"
#include "measure/idle_watch.h"
#include "measure/jobs.h"
#include "measure/measure_here.h"
#include "measure/measure_on_fleet.h"
#include "measure/slice_order.h"
#include "observe/neighbours.h"
#include "plan/plan_faults.h"

namespace raftperf::run {
namespace {

/// Runs `work` where a cluster's nodes and supervisors can be reached. `network` may be null.
void as_client_of(fault::EmulatedNetwork* network, const std::function<void()>& work) {
  if (network == nullptr) {
    work();
  } else {
    CHECK(network->run_as_client(work).ok());  // It was entered when it was set up.
  }
}

class ClusterMeasurer final : public Measurer {
 public:
  ClusterMeasurer(const Place& place, Signals& signals) : place_(place), signals_(signals) {}

  SessionResult measure(const Plan& plan, const SessionCallbacks& callbacks) override {
    if (!plan.starts_nodes && !plan.fleet) {
      given_nodes_ = cluster::PortReservation::for_client(plan.load.driver.nodes);
    }
    Held& held = selected();
    held.end_idle();
    thaw(held, plan);
    const Plan adapted = adapt(plan, held);
    SessionResult result = plan.fleet ? measure_on_fleet(adapted, held.lease, signals_, callbacks)
                                      : measure_here(adapted, held.lease, signals_, callbacks);
    result.resting_cores = held.rest.take_cores();
    if (!plan.reuses_nodes || result.error) {
      if (const cluster::FailedStop stop = release(); !result.error) {
        add_failed_stop(adapted, stop, result);
      }
    } else if (plan.starts_here()) {
      held.begin_idle();
    }
    return with_failed_start(std::move(result), adapted, held);
  }

  cluster::FailedStop release() override { return selected().release(); }

  void select(std::size_t cluster) override {
    if (cluster != selected_ && !selected().lease.has_nodes()) {
      clusters_.erase(selected_);  // Two connections to a fleet would have the same name.
    }
    selected_ = cluster;
  }

  void freeze() override { selected().freeze(); }

  bool is_impaired(const Plan& last) override {
    constexpr std::chrono::seconds kCommitTimeout{5};
    Held& held = selected();
    const cluster::RunningNodes nodes = held.lease.nodes();
    bool is_sound = false;
    held.as_client([&] {
      const cluster::NodeUsages usages = cluster::read_usage(nodes.keepers).get();
      auto probe = cluster::ClusterProbe::create(
          last.status_protocol, cluster::status_endpoints(nodes.clients, last.status_port_offset));
      is_sound = std::ranges::all_of(usages, [](const auto& usage) { return usage.has_value(); }) &&
                 (held.is_frozen || !probe || probe->write(kCommitTimeout));
    });
    return !is_sound;
  }

  std::vector<SessionResult> measure_in_slices(std::span<const SlicedPlan> plans) override {
    thaw_together(plans);
    std::deque<SlicedRun> sliced_runs;
    for (const SlicedPlan& each : plans) {
      Held& held = held_at(each.cluster);
      held.rest = {};  // Only the idle periods between these time slices count.
      SlicedRun& sliced = sliced_runs.emplace_back(held, adapt(each.plan, held), signals_);
      if (const auto network = needs_emulated_network(sliced.plan)
                                   ? held.lease.emulate_network(sliced.plan)
                                   : Result(std::shared_ptr<fault::EmulatedNetwork>());
          !network) {
        sliced.error = {SessionFailure::kCluster, "cannot emulate the network: " + network.error()};
        continue;
      }
      while_awake(sliced, [&] {
        sliced.session =
            begin_sliced_session(sliced.plan, held.lease, sliced.signals, each.callbacks);
      });
    }
    std::vector<SliceTaker> takers;
    takers.reserve(sliced_runs.size());
    for (SlicedRun& sliced : sliced_runs) {
      takers.push_back(
          {.loaded = [&sliced] { return sliced.session ? sliced.session->loaded() : std::nullopt; },
           .run_slice =
               [this, &sliced, others = cpu_beside(sliced.held)] {
                 sliced.held.end_idle();
                 while_awake(sliced, [&] { sliced.session->run_slice(others); });
                 sliced.held.begin_idle();
               }});
    }
    give_slices(std::move(takers), ++rounds_);
    std::vector<SessionResult> results;
    for (SlicedRun& sliced : sliced_runs) {
      while_awake(sliced, [&] {
        results.push_back(sliced.session ? sliced.session->finish()
                                         : SessionResult{.error = sliced.error});
      });
      results.back().resting_cores = sliced.held.rest.take_cores();
      if (results.back().error) {
        sliced.held.release();
      }
      results.back() = with_failed_start(std::move(results.back()), sliced.plan, sliced.held);
    }
    return results;
  }

  void begin_job(std::size_t number, const Plan& plan, const SessionCallbacks& callbacks) override {
    Plan adapted = plan;
    adapted.start.may_move_ports |= !jobs_.is_empty();
    // All jobs would spin on the same cores.
    adapted.load.core_of_its_own = false;
    adapted.load.cpus.clear();
    jobs_.begin(number, [this, adapted = std::move(adapted), callbacks] {
      Signals own(&signals_);
      return ClusterMeasurer(place_, own).measure(adapted, callbacks);
    });
  }

  std::optional<EndedJob> await_job(load::Duration at_most) override {
    return jobs_.await(at_most);
  }

 private:
  struct Held {
    Held(const Place& place, const Signals& signals) : lease(place, signals) {}

    void as_client(const std::function<void()>& work) const { as_client_of(lease.network(), work); }

    void freeze() {
      is_frozen = lease.has_nodes();
      as_client([this] { freeze_nodes(lease.nodes()); });
    }

    cluster::FailedStop release() {
      lease.release();
      is_frozen = false;
      rest = {};
      return lease.take_failed_stop();
    }

    void begin_idle() { rest.begin(cpu_s(), IdleWatch::Clock::now()); }

    void end_idle() {
      if (rest.is_idle()) {
        rest.end(cpu_s(), IdleWatch::Clock::now());
      }
    }

    [[nodiscard]] std::optional<double> cpu_s() const {
      std::optional<double> used;
      if (lease.has_nodes()) {
        as_client([&] { used = observe::local_nodes_cpu_s(lease.nodes().keepers); });
      }
      return used;
    }

    ClusterLease lease;
    IdleWatch rest;
    bool is_frozen = false;
  };

  /// One of the runs that are interleaved in time slices.
  struct SlicedRun {
    SlicedRun(Held& cluster, Plan adapted, Signals& user)
        : held(cluster), plan(std::move(adapted)), signals(&user) {}

    Held& held;
    const Plan plan;
    Signals signals;  ///< They carry the leader of this cluster.
    std::unique_ptr<SlicedSession> session;
    std::optional<SessionError> error;  ///< Why there is no session.
  };

  static SessionResult with_failed_start(SessionResult result, const Plan& plan, Held& held) {
    const auto start = held.lease.take_failed_start();
    return start && result.error ? after_failed_start(plan, *std::move(result.error), *start)
                                 : std::move(result);
  }

  Held& held_at(std::size_t cluster) {
    return clusters_.try_emplace(cluster, place_, signals_).first->second;
  }
  Held& selected() { return held_at(selected_); }

  void thaw(Held& held, const Plan& plan) const {
    if (std::exchange(held.is_frozen, false)) {
      held.as_client([&] { thaw_nodes(held.lease.nodes(), plan, signals_); });
    }
  }

  /// Thaws the clusters that may then hold an election, so that all elections overlap.
  void thaw_together(std::span<const SlicedPlan> plans) {
    std::vector<std::future<void>> thaws;
    for (const SlicedPlan& each : plans) {
      if (Held& held = held_at(each.cluster); held.is_frozen && !ignores_freeze(each.plan)) {
        thaws.push_back(
            std::async(std::launch::async, [this, &held, &each] { thaw(held, each.plan); }));
      }
    }
  }

  void while_awake(SlicedRun& sliced, const std::function<void()>& step) const {
    thaw(sliced.held, sliced.plan);
    sliced.held.as_client(step);
    if (ignores_freeze(sliced.plan)) {
      sliced.held.freeze();
    }
  }

  [[nodiscard]] CpuSeconds cpu_beside(const Held& held) const {
    std::vector<std::pair<std::shared_ptr<fault::EmulatedNetwork>, cluster::Keepers>> others;
    for (const auto& [number, other] : clusters_) {
      if (&other != &held && other.lease.has_nodes()) {
        others.emplace_back(other.lease.shared_network(), other.lease.nodes().keepers);
      }
    }
    return [others = std::move(others)] {
      std::optional<double> sum = 0;
      for (const auto& other : others) {
        as_client_of(other.first.get(), [&] {
          const auto own = observe::local_nodes_cpu_s(other.second);
          sum = sum && own ? std::optional(*sum + *own) : std::nullopt;
        });
      }
      return sum;
    };
  }

  /// A waiting cluster may have the ports of --port-base.
  [[nodiscard]] Plan adapt(Plan plan, const Held& held) const {
    plan.has_served = held.lease.has_nodes();
    plan.start.may_move_ports |= std::ranges::any_of(
        clusters_, [](const auto& each) { return each.second.lease.has_nodes(); });
    return plan;
  }

  const Place& place_;
  Signals& signals_;
  std::map<std::size_t, Held> clusters_;
  cluster::PortReservation given_nodes_;  ///< Also between the runs of an experiment.
  std::size_t selected_ = 0;
  std::uint64_t rounds_ = 0;
  Jobs jobs_;
};

}  // namespace

bool can_be_sliced(const Plan& plan) {
  return plan.starts_here() && plan.load.mode == load::LoadMode::kClosed && !plan.client_hosts &&
         plan.faults.schedule.empty() && !plan.flamegraph && plan.load.workload.mix.empty() &&
         plan.objects.watchers == 0 && plan.objects.compact_every.count() == 0;
}

std::unique_ptr<Measurer> make_measurer(const Place& place, Signals& signals) {
  return std::make_unique<ClusterMeasurer>(place, signals);
}

}  // namespace raftperf::run
