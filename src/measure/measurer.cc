// SPDX-License-Identifier: Apache-2.0
#include "measure/measurer.h"

#include <algorithm>
#include <future>
#include <map>
#include <utility>

#include "measure/cluster_lease.h"
#include "measure/frozen_nodes.h"
#include "measure/measure_here.h"
#include "measure/measure_on_fleet.h"
#include "measure/sliced_sessions.h"

namespace raftperf::run {
namespace {

class ClusterMeasurer final : public Measurer {
 public:
  ClusterMeasurer(const Place& place, Signals& signals) : place_(place), signals_(signals) {}

  SessionResult measure(const Plan& plan, const SessionCallbacks& callbacks) override {
    Held& held = selected();
    SessionResult result;
    if (auto error = thaw(held, plan)) {
      result.error = std::move(error);
    } else if (plan.fleet) {
      result = measure_on_fleet(plan, held.lease, signals_, callbacks);
    } else {
      result = measure_here(needs_other_ports(plan) ? on_free_ports(plan) : plan, held.lease,
                            signals_, callbacks);
    }
    if (!plan.reuses_nodes || result.error) {
      release();
    } else if (held.lease.has_nodes()) {
      held.nodes = held.lease.start_nodes(plan, callbacks, nullptr).value();
    }
    return result;
  }

  void release() override { selected().release(); }

  void select(std::size_t cluster) override {
    if (cluster != selected_ && !selected().lease.has_nodes()) {
      clusters_.erase(selected_);  // Two connections to a fleet would have the same name.
    }
    selected_ = cluster;
  }

  Result<void> freeze() override {
    Held& held = selected();
    held.is_frozen = held.lease.has_nodes();
    return freeze_nodes(held.nodes);
  }

  std::vector<SlicedResult> measure_in_slices(std::span<const SlicedPlan> plans) override {
    std::vector<std::future<std::optional<SessionError>>> thaws;
    for (const SlicedPlan& each : plans) {
      thaws.push_back(std::async(std::launch::async, [this, &each] {
        return thaw(clusters_.at(each.cluster), each.plan);
      }));
    }
    std::vector<SlicedResult> results(plans.size());
    std::vector<SlicedSession> sessions;
    for (std::size_t i = 0; i < plans.size(); ++i) {
      results[i].session.error = thaws[i].get();
      if (Held& held = clusters_.at(plans[i].cluster); !results[i].session.error) {
        sessions.push_back({.plan = &plans[i].plan, .lease = &held.lease, .nodes = &held.nodes});
      }
    }
    std::vector<SlicedResult> measured = run_sliced_sessions(sessions, signals_);
    auto next = measured.begin();
    for (std::size_t i = 0; i < plans.size(); ++i) {
      if (!results[i].session.error) {
        results[i] = std::move(*next++);
      }
      if (results[i].session.error) {
        clusters_.at(plans[i].cluster).release();
      }
    }
    return results;
  }

 private:
  struct Held {
    Held(const Place& place, const Signals& signals) : lease(place, signals) {}

    void release() {
      lease.release();
      nodes = {};
      is_frozen = false;
    }

    ClusterLease lease;
    cluster::RunningNodes nodes;
    bool is_frozen = false;
  };

  Held& selected() { return clusters_.try_emplace(selected_, place_, signals_).first->second; }

  std::optional<SessionError> thaw(Held& held, const Plan& plan) const {
    const auto thawed = std::exchange(held.is_frozen, false)
                            ? thaw_nodes(held.nodes, plan, signals_)
                            : Result<void>();
    if (thawed) {
      return std::nullopt;
    }
    return SessionError{SessionFailure::kCluster,
                        "the cluster did not resume after a freeze: " + thawed.error()};
  }

  /// A waiting cluster may have the ports of --port-base. Without it, any start avoids taken ports.
  bool needs_other_ports(const Plan& plan) {
    return plan.starts_here() && plan.start.port_base && !selected().lease.has_nodes() &&
           std::ranges::any_of(clusters_,
                               [](const auto& each) { return each.second.lease.has_nodes(); });
  }

  static Plan on_free_ports(Plan plan) {
    const cluster::SystemDescriptor& system = plan.servers.value();
    if (auto layout =
            cluster::ClusterLayout::on_loopback(system, plan.nodes(), plan.start.port_base)) {
      layout->avoid_taken_ports(system);
      plan.start.port_base = layout->lowest_port();
    }
    return plan;
  }

  const Place& place_;
  Signals& signals_;
  std::map<std::size_t, Held> clusters_;
  std::size_t selected_ = 0;
};

}  // namespace

std::unique_ptr<Measurer> make_measurer(const Place& place, Signals& signals) {
  return std::make_unique<ClusterMeasurer>(place, signals);
}

}  // namespace raftperf::run
