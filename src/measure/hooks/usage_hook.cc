// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/usage_hook.h"

#include <algorithm>
#include <utility>

#include "measure/bystanders.h"
#include "measure/cost_watch.h"
#include "measure/node_watch.h"

namespace raftperf::run {
namespace {

class UsageHook final : public SessionHook {
 public:
  UsageHook(SessionState& state, SessionOutputs& outputs) : state_(state), outputs_(outputs) {}

  Result<void> before_load() override {
    bystanders_.emplace(state_.load.driver.nodes);
    cost_.emplace(state_, [this](std::int64_t second, const NodeSeconds& nodes) {
      outputs_.on_nodes(second, nodes);
    });
    members_ = state_.running.keepers;
    members_.nodes.resize(members_.nodes.size() - state_.running.spares.size());
    watch_.emplace(
        members_,
        [this](std::int64_t second, const NodeSeconds& nodes) { cost_->add_second(second, nodes); },
        state_.clock);
    return {};
  }

  void window_started() override {
    watch_->window_started();
    cost_->window_started();
    bystanders_->read_usage();
  }

  void sampled() override {
    // Clients on other machines are sampled before their load starts.
    if (!state_.plan.client_hosts && !std::exchange(has_load_, true)) {
      cost_->load_started();
    }
    watch_->sampled();
    cost_->follow_leader();
    cost_->report_ready();
  }

  void window_ended() override {
    watch_->window_ended();
    cost_->window_ended();
    bystanders_->read_usage();
  }

  void drained() override { cost_->drained(); }

  void after_load(const RunResult& /*result*/, load::Surroundings& surroundings) override {
    surroundings.nodes = watch_->whole();
    cost_->finish(*watch_);
    for (const auto& node : surroundings.nodes) {
      const auto share = node ? std::optional(node->cpu_share) : std::nullopt;
      state_.record.cluster.server_cpu_share.push_back(share);
      surroundings.servers_cpu_share = std::max(surroundings.servers_cpu_share, share);
    }
  }

  void describe(const RunResult& result) override {
    cost_->record_cost(result.summary);
    for (const std::string& other : bystanders_->describe()) {
      state_.record.cluster.events.push_back(
          {.at_s = 0, .node = std::nullopt, .code = "also_here", .detail = other});
    }
  }

 private:
  SessionState& state_;
  SessionOutputs& outputs_;
  cluster::Keepers members_;  ///< Without the spare nodes.
  bool has_load_ = false;
  std::optional<Bystanders> bystanders_;
  std::optional<CostWatch> cost_;
  std::optional<NodeWatch> watch_;
};

}  // namespace

std::unique_ptr<SessionHook> make_usage_hook(SessionState& state, SessionOutputs& outputs) {
  return std::make_unique<UsageHook>(state, outputs);
}

}  // namespace raftperf::run
