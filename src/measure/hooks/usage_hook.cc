// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/usage_hook.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/json_text.h"
#include "measure/bystanders.h"
#include "measure/cost_watch.h"
#include "measure/node_watch.h"
#include "record/environment.h"

namespace raftperf::run {
namespace {

/// CPU time of the client's machine at one end of the window.
struct CpuTimes {
  std::optional<MachineCpu> machine;
  std::optional<record::CpuQuota> quota;
};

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
    watch_.emplace(members_, [this](std::int64_t second, const NodeSeconds& nodes) {
      cost_->add_second(second, nodes);
    });
    return {};
  }

  void window_started() override {
    window_start_cpu_ = read_cpu();
    watch_->window_started();
    cost_->window_started();
    bystanders_->read_usage();
  }

  void sampled() override {
    watch_->sampled();
    cost_->follow_leader();
    cost_->report_ready();
  }

  void window_ended() override {
    window_end_cpu_ = read_cpu();
    watch_->window_ended();
    cost_->window_ended();
    bystanders_->read_usage();
  }

  void after_load(const RunResult& /*result*/, load::Surroundings& surroundings) override {
    surroundings.steal_share = steal_share(window_start_cpu_.machine, window_end_cpu_.machine);
    surroundings.nodes = watch_->whole();
    cost_->finish(*watch_);
    surroundings.neighbour_share =
        state_.plan.client_hosts ? std::nullopt : watch_->neighbour_share();
    for (const auto& node : surroundings.nodes) {
      const auto share = node ? std::optional(node->cpu_share) : std::nullopt;
      state_.record.cluster.server_cpu_share.push_back(share);
      surroundings.servers_cpu_share = std::max(surroundings.servers_cpu_share, share);
    }
    surroundings.throttled_periods = throttled_periods().value_or(0);
  }

  void describe(const RunResult& result) override {
    cost_->record_cost(result.summary);
    for (const std::string& other : bystanders_->describe()) {
      state_.record.cluster.events.push_back(
          {.at_s = 0, .node = std::nullopt, .code = "also_here", .detail = other});
    }
    record::Json environment = *state_.record.environment;
    environment["cpu"]["busy_share_in_window"] =
        optional_json(busy_share(window_start_cpu_.machine, window_end_cpu_.machine));
    environment["cpu"]["throttled_periods_in_window"] = optional_json(throttled_periods());
    state_.record.environment = std::make_shared<const record::Json>(std::move(environment));
  }

 private:
  static CpuTimes read_cpu() { return {.machine = machine_cpu(), .quota = record::cpu_quota()}; }

  /// In the window; nothing without a quota.
  [[nodiscard]] std::optional<std::uint64_t> throttled_periods() const {
    const auto& from = window_start_cpu_.quota;
    const auto& to = window_end_cpu_.quota;
    return from && to ? std::optional(to->throttled_periods - from->throttled_periods)
                      : std::nullopt;
  }

  SessionState& state_;
  SessionOutputs& outputs_;
  cluster::Keepers members_;  ///< Without the spare nodes.
  std::optional<Bystanders> bystanders_;
  std::optional<CostWatch> cost_;
  std::optional<NodeWatch> watch_;
  CpuTimes window_start_cpu_;
  CpuTimes window_end_cpu_;
};

}  // namespace

std::unique_ptr<SessionHook> make_usage_hook(SessionState& state, SessionOutputs& outputs) {
  return std::make_unique<UsageHook>(state, outputs);
}

}  // namespace raftperf::run
