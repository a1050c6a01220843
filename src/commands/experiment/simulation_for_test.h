// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/files.h"
#include "experiment/series/context.h"
#include "experiment/sweep/folder.h"
#include "experiment/systems.h"
#include "report/temporary_folder_for_test.h"

namespace raftperf::experiment {

using namespace std::chrono_literals;

/// A cluster that completes at most `capacity_per_s` operations a second, on simulated time.
class SimulatedMeasurer final : public run::Measurer {
 public:
  run::SessionResult measure(const run::Plan& plan,
                             const run::SessionCallbacks& /*callbacks*/) override {
    for (const auto& [number, state] : states_) {
      crowded_runs += number != selected_ && state == State::kRunning && !is_in_slices_ ? 1 : 0;
      runs_after_a_stop += number != selected_ && state == State::kStopped ? 1 : 0;
    }
    now += states_[selected_] == State::kFrozen ? thaw : 0s;
    clusters += states_[selected_] == State::kStopped ? 1 : 0;
    plans.push_back(plan);
    cluster_of_run.push_back(clusters);
    now += plan.load.schedule.warmup + plan.load.schedule.measure + overhead;
    run::SessionResult result{.record = record_of(plan), .folder = plan.out.value()};
    if (is_impaired(plan)) {
      fail(result.record, defects_.at(selected_));
    }
    change(plan, result);
    states_[selected_] =
        plan.starts_nodes && plan.reuses_nodes && !result.error ? State::kRunning : State::kStopped;
    return result;
  }
  std::vector<run::SessionResult> measure_in_slices(
      std::span<const run::SlicedPlan> round) override {
    is_in_slices_ = true;
    std::vector<run::SessionResult> results;
    for (const run::SlicedPlan& each : round) {
      select(each.cluster);
      results.push_back(measure(each.plan, each.callbacks));
    }
    is_in_slices_ = false;
    ++rounds_in_slices;
    return results;
  }
  void begin_job(std::size_t number, const run::Plan& plan,
                 const run::SessionCallbacks& callbacks) override {
    const auto begun = now;
    run::SessionResult result = measure(plan, callbacks);
    jobs.emplace(std::exchange(now, begun), run::EndedJob{number, std::move(result)});
    jobs_max = std::max(jobs_max, jobs.size());
  }
  std::optional<run::EndedJob> await_job(load::Duration at_most) override {
    if (jobs.empty() || jobs.begin()->first > now + at_most) {
      now += at_most;
      return std::nullopt;
    }
    now = std::max(now, jobs.begin()->first);
    return std::move(jobs.extract(jobs.begin()).mapped());
  }
  cluster::FailedStop release() override {
    states_[selected_] = State::kStopped;
    defects_.erase(selected_);
    return std::exchange(next_stop, {});
  }
  void select(std::size_t cluster) override { selected_ = cluster; }
  void freeze() override {
    states_[selected_] = State::kFrozen;
    ++freezes;
  }
  bool is_impaired(const run::Plan& /*last*/) override { return defects_.contains(selected_); }

  cluster::FailedStop next_stop;
  /// The running jobs, by the time at which they end.
  std::multimap<std::chrono::steady_clock::time_point, run::EndedJob> jobs;
  std::size_t jobs_max = 0;

  /// Gives this run's cluster this failure once the run is over. Call it from `change`.
  void fail_afterwards(const std::string& code) { defects_[selected_] = code; }
  /// Whether this run began with the start of its cluster. Call it from `change`.
  [[nodiscard]] bool starts() const { return states_.at(selected_) == State::kStopped; }
  [[nodiscard]] bool is_in_slices() const { return is_in_slices_; }

  /// Adds a failure of the system, as a session does.
  static void fail(record::RunRecord& record, const std::string& code) {
    record.failures.push_back({.code = code, .detail = "planted"});
    record.findings.push_back({.code = code});
  }

  /// Whether any cluster is up, frozen or not.
  [[nodiscard]] bool is_running() const {
    return std::ranges::any_of(states_,
                               [](const auto& each) { return each.second != State::kStopped; });
  }
  /// Whether this run began with a thaw. Call it from `change`.
  [[nodiscard]] bool thaws() const { return states_.at(selected_) == State::kFrozen; }

  [[nodiscard]] auto runs_of(const std::string& system) const {
    return std::ranges::count(plans, system, &run::Plan::system);
  }

  std::map<std::string, double> capacity_per_s{{"libraft", 20'000}, {"mine", 5'000}};
  load::Duration overhead{0};
  load::Duration thaw{0};
  std::function<void(const run::Plan&, run::SessionResult&)> change = [](auto&, auto&) {};

  std::vector<run::Plan> plans;
  int rounds_in_slices = 0;
  std::vector<int> cluster_of_run;  ///< Clusters count from 1.
  int clusters = 0;
  int freezes = 0;
  int crowded_runs = 0;       ///< Runs during which another cluster was running too.
  int runs_after_a_stop = 0;  ///< Runs that began while another cluster was stopped.
  std::chrono::steady_clock::time_point now;

 private:
  enum class State : std::uint8_t { kStopped, kRunning, kFrozen };

  [[nodiscard]] record::RunRecord record_of(const run::Plan& plan) const {
    const bool is_open = plan.load.mode == load::LoadMode::kOpen;
    const double capacity = capacity_per_s.at(plan.system);
    const double offered = is_open ? plan.load.schedule.rate.per_second() : capacity;
    record::RunRecord made;
    made.system = plan.system;
    made.mode = is_open ? "open" : "closed";
    made.profile = plan.profile;
    made.durability = plan.durability;
    made.options = plan.options;
    made.window.measure_s = std::chrono::duration<double>(plan.load.schedule.measure).count();
    made.window.turns = is_in_slices_ ? std::optional(10U) : std::nullopt;
    made.window.offered_per_s = is_open ? std::optional(offered) : std::nullopt;
    made.window.achieved_per_s = std::min(offered, capacity);
    made.books.scheduled = static_cast<std::uint64_t>(offered * made.window.measure_s);
    made.response.count = made.books.ok = made.books.sent = made.books.scheduled;
    made.response.quantiles.fill(offered <= capacity ? 1'000'000 : 500'000'000);
    made.if_lost_were_infinite = made.response.quantiles;
    made.rig.status = RigStatus::kValid;
    made.load.status = offered <= capacity ? LoadStatus::kCarried : LoadStatus::kOverloaded;
    made.safety.status = SafetyStatus::kOk;
    made.cluster.idle_p50_ns = 1'000'000;
    made.cluster.server_cpu_share = {2.0};
    return made;
  }

  std::map<std::size_t, State> states_;
  std::size_t selected_ = 0;
  std::map<std::size_t, std::string> defects_;
  bool is_in_slices_ = false;
};

/// Plans with the shipped system definitions, of which libraft counts as built. Nothing is started.
class ExperimentTest : public report::FolderTest, public Listener {
 protected:
  ExperimentTest() {
    std::filesystem::permissions(write("raftperf-libraft-server", ""),
                                 std::filesystem::perms::owner_all);
  }

  void notice(const std::string& text) override { notices_ += text + "\n"; }

  /// The path of a user's definition of a system that works like libraft.
  std::string describe(const std::string& name) {
    std::string text = read_file("systems/libraft/system.toml").value();
    const std::string line = R"(name = "libraft")";
    return write("description.toml",
                 text.replace(text.find(line), line.size(), fmt::format(R"(name = "{}")", name)));
  }

  void fail_runs_of(const std::string& system, run::SessionFailure kind) {
    measurer_.change = [=](const run::Plan& plan, run::SessionResult& result) {
      if (plan.system == system) {
        result.error = {kind, "permission denied"};
      }
    };
  }

  Place place_{.executable = {}, .build = folder(), .root = "."};
  Options options_;
  SimulatedMeasurer measurer_;
  Headroom headroom_{.free_bytes = {{"memory", 3000}}};
  run::Signals signals_;
  Context context_{.place = place_,
                   .measurer = measurer_,
                   .signals = signals_,
                   .listener = *this,
                   .now = [this] { return measurer_.now; },
                   .headroom = [this] { return headroom_; }};
  sweep::SweepFolder results_ = sweep::SweepFolder::open(folder() / "results").value();
  std::string notices_;
};

}  // namespace raftperf::experiment
