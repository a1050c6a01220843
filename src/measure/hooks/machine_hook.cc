// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/machine_hook.h"

#include <algorithm>
#include <future>
#include <nlohmann/json.hpp>

#include "base/cpu_quota.h"
#include "base/json_text.h"
#include "diagnose/machine_pauses.h"
#include "observe/machine_watch.h"
#include "observe/neighbours.h"

namespace raftperf::run {
namespace {

class MachineHook final : public SessionHook {
 public:
  explicit MachineHook(SessionState& state) : state_(state) {}

  Result<void> before_load() override {
    // Turns spread the machine's pauses over all clusters, and each run would add a witness.
    if (!state_.takes_turns) {
      watch_.emplace(state_.running.keepers);
    }
    return {};
  }

  void turn_started() override { turn_from_ = machine_cpu(); }
  void turn_ended() override {
    if (const auto to = machine_cpu(); to && turn_from_) {
      in_turns_.total += to->total - turn_from_->total;
      in_turns_.busy += to->busy - turn_from_->busy;
      in_turns_.stolen += to->stolen - turn_from_->stolen;
    }
  }

  void window_started() override { from_ = read_now(); }
  void window_ended() override { to_ = read_now(); }

  void after_load(const RunResult& result, load::Surroundings& surroundings) override {
    if (state_.takes_turns) {
      count_own_turns_only(surroundings);
    }
    surroundings.steal_share = steal_share(from_.machine, to_.machine);
    surroundings.throttled_periods = throttled_between(from_.quota, to_.quota).value_or(0);
    if (from_.use.valid() && to_.use.valid() && !state_.plan.client_hosts) {
      surroundings.neighbour_share = observe::neighbour_share(from_.use.get(), to_.use.get());
    }
    if (state_.plan.durability == "fsync" && !state_.plan.is_external) {
      surroundings.circumstances |= conclude::kSynced;
    }
    for (const auto& [name, limit] : analysis::kTargetPercentiles) {
      if (state_.plan.target.*limit && limit != &analysis::Target::p99_max_ns) {
        surroundings.judged.push_back(
            *std::ranges::find(load::kQuantiles, std::string_view(name), &load::Quantile::name));
      }
    }
    if (watch_) {
      const load::Window window = result.summary.window;
      surroundings.machines = watch_->finish(result.start, window, surroundings.leader);
      for (const load::WatchedMachine& machine : surroundings.machines) {
        state_.record.pauses.push_back(diagnose::pauses_record(machine, window));
      }
    }
  }

  void describe(const RunResult& /*result*/) override {
    record::Json environment = *state_.record.environment;
    environment["cpu"]["busy_share_in_window"] =
        optional_json(busy_share(from_.machine, to_.machine));
    environment["cpu"]["throttled_periods_in_window"] =
        optional_json(throttled_between(from_.quota, to_.quota));
    state_.record.environment = std::make_shared<const record::Json>(std::move(environment));
  }

 private:
  /// Of the client's machine, at one end of the window.
  struct Reading {
    std::optional<MachineCpu> machine;
    std::optional<CpuQuota> quota;
    std::future<observe::CpuUse> use;
  };

  /// The other clusters keep the machine busy while this one rests.
  void count_own_turns_only(load::Surroundings& surroundings) {
    from_.machine = MachineCpu();
    to_.machine = in_turns_;
    const auto busy = busy_share(from_.machine, to_.machine);
    for (auto& node : surroundings.nodes) {
      if (node && busy) {
        node->machine_busy_share = *busy + steal_share(from_.machine, to_.machine).value_or(0);
      }
    }
  }

  [[nodiscard]] Reading read_now() const {
    const auto read_use = [keepers = state_.running.keepers, resting = state_.resting] {
      const std::optional<double> others_s = resting();
      observe::CpuUse use = observe::read_cpu_use(keepers);
      use.ours_s = use.ours_s && others_s ? std::optional(*use.ours_s + *others_s) : std::nullopt;
      return use;
    };
    return {.machine = machine_cpu(),
            .quota = cpu_quota(),
            .use = std::async(std::launch::async, read_use)};
  }

  SessionState& state_;
  std::optional<observe::MachineWatch> watch_;
  Reading from_;
  Reading to_;
  std::optional<MachineCpu> turn_from_;
  MachineCpu in_turns_;
};

}  // namespace

std::unique_ptr<SessionHook> make_machine_hook(SessionState& state) {
  return std::make_unique<MachineHook>(state);
}

}  // namespace raftperf::run
