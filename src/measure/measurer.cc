// SPDX-License-Identifier: Apache-2.0
#include "measure/measurer.h"

#include "measure/cluster_lease.h"
#include "measure/measure_here.h"
#include "measure/measure_on_fleet.h"

namespace raftperf::run {
namespace {

class ClusterMeasurer final : public Measurer {
 public:
  ClusterMeasurer(const Place& place, Signals& signals)
      : lease_(place, signals), signals_(signals) {}

  SessionResult measure(const Plan& plan, const SessionCallbacks& callbacks) override {
    SessionResult result = plan.fleet ? measure_on_fleet(plan, lease_, signals_, callbacks)
                                      : measure_here(plan, lease_, signals_, callbacks);
    if (!plan.reuses_nodes || result.error) {
      release();
    }
    return result;
  }

  void release() override { lease_.release(); }

 private:
  ClusterLease lease_;
  Signals& signals_;
};

}  // namespace

std::unique_ptr<Measurer> make_measurer(const Place& place, Signals& signals) {
  return std::make_unique<ClusterMeasurer>(place, signals);
}

}  // namespace raftperf::run
