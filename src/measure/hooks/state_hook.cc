// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/state_hook.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "base/numbers.h"
#include "drivers/protocol.h"
#include "engine/key_pass.h"
#include "engine/preload.h"
#include "measure/node_logs.h"
#include "measure/room.h"
#include "plan/run_keys.h"
#include "record/secrets.h"

namespace raftperf::run {
namespace {

class StateHook final : public SessionHook {
 public:
  explicit StateHook(SessionState& state) : state_(state) {}

  Result<void> cluster_ready() override {
    if (state_.plan.starts_nodes && !state_.nodes_are_new) {
      return {};  // An earlier run has left it there.
    }
    const auto loaded = load_state();
    return loaded ? loaded : Error{"cannot load --state-size: " + redacted(loaded.error())};
  }

  std::optional<record::CheckRecord> check_data(const RunResult& /*result*/,
                                                load::Surroundings& /*surroundings*/) override {
    return state_.plan.verify ? std::optional(check_state()) : std::nullopt;
  }

  std::string clean_up() override {
    const auto removed = keys_ && !state_.plan.starts_nodes ? keys_->remove() : Result<void>();
    return removed ? ""
                   : fmt::format("the keys below {} could not be deleted: {}", prefix_,
                                 redacted(removed.error()));
  }

 private:
  Result<void> load_state() {
    const Plan& plan = state_.plan;
    RunPlan load = state_plan(plan.load);
    load.driver.nodes = state_.load.driver.nodes;
    load.leader = state_.load.leader;
    cluster::StatusSource source = key_source(plan.status_protocol, plan.protocol);
    source.prefix = prefix_ = assign_key_prefix(source.protocol, plan.key_root, load.driver);
    if (!prefix_.empty()) {
      load.workload.key_first = 0;
      source.settings["value_size"] = std::to_string(load.workload.value_size);
      source.settings["key_count"] = std::to_string(load.workload.keys);
      TRY_ASSIGN(auto probes,
                 cluster::make_probes(source, cluster::status_endpoints(load.driver.nodes,
                                                                        plan.status_port_offset)));
      TRY(keys_.emplace(std::move(probes)).prepare());
      if (plan.is_external) {
        state_.callbacks.step("writing the state below " + prefix_);
      }
    }
    KeyPass pass{.first = load.workload.key_first, .count = load.workload.keys};
    if (load.workload.kind == OperationKind::kAppend) {
      TRY(check_ballast());
      pass.tag = drivers::protocol_named(plan.protocol).ballast_tag;
    }
    pass.patience = std::max<load::Duration>(std::chrono::seconds(30), 2 * load.timeout);
    pass.progress = [&](std::uint64_t done) {
      state_.callbacks.step(preload_progress(done, pass.count, "values of the state"));
    };
    TRY_ASSIGN(const std::uint64_t unknown,
               visit_keys(load, *state_.factory, *state_.load_signals, pass));
    pass.progress(pass.count);
    state_.wrote_before = state_.wrote_before || (unknown > 0 && prefix_.empty());
    if (!prefix_.empty() && drivers::protocol_named(source.protocol).counts_by_prefix) {
      source.counts = true;
      counter_ = source;
      values_ = pass.count;
    }
    return {};
  }

  [[nodiscard]] Result<void> check_ballast() const {
    const auto views = state_.monitor ? state_.monitor->nodes() : std::vector<cluster::NodeView>();
    const bool discards = std::ranges::any_of(views, [](const cluster::NodeView& view) {
      return view.last && !view.last->keeps_ballast;
    });
    return discards
               ? Error{"the server keeps no ballast, which needs version 3 of the wire protocol"}
               : Result<void>();
  }

  /// Where the nodes cannot count the values, the verdict is left to the run's own writes.
  [[nodiscard]] record::CheckRecord check_state() const {
    constexpr std::chrono::seconds kCountTimeout{10};
    record::CheckRecord check{.name = "state",
                              .detail = "the values of --state-size were not checked"};
    const auto probes = counter_ && state_.monitor
                            ? cluster::make_probes(*counter_, state_.monitor->addresses())
                            : Error{};
    if (!probes) {
      return check;
    }
    const std::vector<cluster::NodeView> views = state_.monitor->nodes();
    const auto answers = [](const cluster::NodeView& view) {
      return view.contact == cluster::NodeView::Contact::kAnswers && !view.is_removed();
    };
    // The run's writes follow the state in the log.
    const record::VerificationRecord& writes = state_.record.verification;
    const bool have_caught_up =
        writes.acknowledged > 0 &&
        std::cmp_equal(writes.equal_checksums, std::ranges::count_if(views, answers));
    for (std::size_t i = 0; i < views.size() && i < probes->size(); ++i) {
      const auto status = answers(views[i]) ? (*probes)[i]->status(kCountTimeout) : Error{};
      if (!status) {
        continue;
      }
      const std::uint64_t count = status->operation_count.value_or(0);
      if (count >= values_) {
        check.nodes.push_back(static_cast<int>(i));
      } else if (have_caught_up || status->role == cluster::NodeStatus::Role::kLeader) {
        check.status = SafetyStatus::kViolated;
        check.detail = fmt::format("node{} holds {} of the {} values of --state-size", i,
                                   report::count_text(count), report::count_text(values_));
        return check;
      }
    }
    const std::size_t holders = check.nodes.size();
    check.has_failed = holders == 0;
    check.status = check.has_failed ? SafetyStatus::kUndecided : SafetyStatus::kOk;
    check.detail = check.has_failed
                       ? "no node counted the values of --state-size"
                       : fmt::format("the values of --state-size are complete on {} node{}",
                                     holders, holders == 1 ? "" : "s");
    return check;
  }

  [[nodiscard]] std::string redacted(const std::string& text) const {
    return record::server_line(without_known_credentials(state_, text));
  }

  SessionState& state_;
  std::string prefix_;
  std::optional<RunKeys> keys_;
  std::optional<cluster::StatusSource> counter_;  ///< None if the nodes cannot count the values.
  std::uint64_t values_ = 0;
};

}  // namespace

std::unique_ptr<SessionHook> make_state_hook(SessionState& state) {
  return state.load.state_bytes == 0 ? nullptr : std::make_unique<StateHook>(state);
}

}  // namespace raftperf::run
