// SPDX-License-Identifier: Apache-2.0
#include "measure/session.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <new>
#include <system_error>

#include "base/exhaustion.h"
#include "check/validity.h"
#include "engine/load_in_turns.h"
#include "measure/baseline.h"
#include "measure/cluster_lease.h"
#include "measure/data_verdict.h"
#include "measure/descriptor_limit.h"
#include "measure/footprint.h"
#include "measure/frozen_nodes.h"
#include "measure/idle_wait.h"
#include "measure/inquiry.h"
#include "measure/key_check.h"
#include "measure/measured_cluster.h"
#include "measure/node_logs.h"
#include "measure/room.h"
#include "measure/session_hooks.h"
#include "measure/session_outputs.h"
#include "measure/session_record.h"
#include "measure/warm_up.h"
#include "measure/write_check.h"

namespace raftperf::run {
namespace {

class Session final : public SessionInTurns {
 public:
  Session(const Plan& plan, ClusterLease& lease, Signals& signals,
          const SessionCallbacks& callbacks)
      : state_{.plan = plan,
               .signals = signals,
               .callbacks = callbacks,
               .load = plan.load,
               .load_signals = &signals,
               .network = lease.network(),
               .evidence = {.limits = limits_of(plan), .may_stop_slowly = plan.may_stop_slowly}},
        lease_(lease),
        footprint_(plan, state_.load, signals, callbacks),
        writes_(state_, footprint_) {}

  SessionResult run() {
    begin();
    attempt([this] { return execute_load(); });
    return finish();
  }

  void begin_in_turns() {
    state_.takes_turns = true;
    begin();
    tell_monitor(&cluster::Monitor::pause);
  }

  [[nodiscard]] std::optional<load::Duration> loaded() const override {
    return error_ || result_ ? std::nullopt
                             : std::optional(turns_ ? turns_->loaded() : load::Duration{0});
  }

  void take_turn(const CpuSeconds& others) override {
    tell_monitor(&cluster::Monitor::resume);
    attempt([&] { return load_for_one_turn(others); });
    tell_monitor(&cluster::Monitor::pause);
  }

  SessionResult finish() override {
    turns_.reset();
    leader_changes_.reset();
    tell_monitor(&cluster::Monitor::resume);
    attempt([this] {
      complete_record(*result_);
      return Result<void>();
    });
    SessionResult result{.error = error_ ? explain(*error_) : std::nullopt};
    clean_up();
    if (!result.error) {
      result.folder = outputs_->finish(state_.record);
      result.trouble = outputs_->trouble();
    } else if (outputs_) {
      outputs_->discard();
    }
    hooks_.clear();
    state_.monitor.reset();
    state_.nodes.reset();
    result.record = std::move(state_.record);
    return result;
  }

 private:
  using Failure = std::optional<SessionError>;

  static Failure usage(const std::string& message) {
    return SessionError{SessionFailure::kUsage, message};
  }
  static Failure no_cluster(const std::string& message) {
    return SessionError{SessionFailure::kCluster, message};
  }

  /// Runs a step unless an earlier one has failed.
  void attempt(const std::function<Result<void>()>& step) {
    try {
      if (const auto done = error_ ? Result<void>() : step(); !done) {
        error_ = {state_.error_kind, done.error()};
      }
    } catch (const std::filesystem::filesystem_error& error) {
      error_ = no_cluster(error.what());
    } catch (const std::system_error& error) {
      error_ = no_cluster(no_thread_text(error));
    } catch (const std::bad_alloc&) {
      error_ = no_cluster(kNoMemoryText);
    }
  }

  void begin() {
    // Forget the last cluster's leader: its higher term would win over this one's.
    state_.signals.tell_leader(load::kNoNode, 0);
    attempt([this] {
      error_ = check_usage();
      return error_ ? Result<void>() : prepare_cluster();
    });
  }

  /// If the system has failed, that becomes a record in place of the error.
  Failure explain(SessionError error) {
    if (error.kind == SessionFailure::kUsage) {
      return error;
    }
    if (!state_.signals.stopping()) {
      call_hooks(&SessionHook::aborted, error.message);
      if (!state_.record.failures.empty()) {
        describe_failure_before_load(state_);
        return std::nullopt;
      }
      error.logs = redacted_logs(state_);
      if (error.kind == SessionFailure::kCluster && state_.is_unserving &&
          state_.keeps_own_nodes()) {
        error.kind = SessionFailure::kNotStarted;
      }
    }
    error.message = explain_with_logs(state_, error.message);
    return error;
  }

  void tell_monitor(void (cluster::Monitor::*order)()) const {
    if (state_.monitor && state_.takes_turns) {
      (*state_.monitor.*order)();
    }
  }

  void clean_up() {
    for (const auto& hook : hooks_) {
      if (const std::string left = state_.is_fresh_cluster() ? "" : hook->clean_up();
          !left.empty()) {
        state_.callbacks.notice("left behind: " + left);
        state_.record.cluster.events.push_back({.at_s = state_.record.window.measure_s,
                                                .node = std::nullopt,
                                                .code = "left_behind",
                                                .detail = left});
      }
    }
    footprint_.clean_up(state_.record);
  }

  Failure check_usage() {
    if (const auto checked = check(state_.load); !checked) {
      return usage(checked.error());
    }
    auto outputs = SessionOutputs::create(state_.plan, state_.callbacks.notice);
    if (!outputs) {
      return usage(outputs.error());
    }
    outputs_ = *std::move(outputs);
    auto factory = drivers::find_driver(state_.plan.protocol, state_.plan.plugin_dir);
    if (!factory) {
      return usage(
          fmt::format("{}; make build SYSTEMS={} builds it", factory.error(), state_.plan.system));
    }
    if (const auto able = make_driver(state_.load, **factory); !able) {
      return usage(able.error());
    }
    state_.factory = *factory;
    state_.folder = outputs_->folder();
    return std::nullopt;
  }

  Result<void> prepare_cluster() {
    TRY(check_descriptor_limit(state_.plan, *state_.factory));
    if (!state_.plan.stub_program.empty()) {
      state_.record.floor = measure_floor(state_.load, *state_.factory, state_.plan.stub_program,
                                          state_.plan.stub_arguments, state_.signals);
    }
    hooks_ = make_hooks(state_, *outputs_);
    TRY(bring_cluster_up());
    TRY(try_hooks(&SessionHook::nodes_known));
    TRY(place_leader());
    TRY(try_hooks(&SessionHook::cluster_ready));
    TRY(writes_.prepare());
    TRY(prepare_load(*state_.factory));
    TRY(writes_.begin());
    if (state_.signals.stopping()) {
      return Error{"interrupted before the run began"};
    }
    state_.changes_before = state_.monitor ? state_.monitor->leader_changes() : 0;
    return try_hooks(&SessionHook::before_load);
  }

  Result<void> try_hooks(Result<void> (SessionHook::*stage)()) {
    for (const auto& hook : hooks_) {
      if (auto done = (*hook.*stage)(); !done) {
        TRY(check_quota("preload"));  // The hook sees only that its load was stopped.
        return done;
      }
    }
    return {};
  }

  template <typename Stage, typename... Values>
  void call_hooks(Stage stage, Values&... values) {
    for (const auto& hook : hooks_) {
      (*hook.*stage)(values...);
    }
  }

  Result<void> bring_cluster_up() {
    state_.running = state_.plan.running;
    if (state_.plan.starts_nodes) {
      state_.nodes_are_new = !lease_.has_nodes();
      TRY_ASSIGN(state_.running, lease_.start_nodes(state_.plan, state_.callbacks, &state_.events));
      state_.load.driver.nodes = state_.running.clients;
    }
    state_.has_cluster = !state_.load.driver.nodes.empty();
    state_.nodes.emplace(state_.running.keepers, state_.events);
    return {};
  }

  /// Before the leader is moved or anything is written. `monitor` may be null.
  Result<void> admit(const std::shared_ptr<cluster::Monitor>& monitor) {
    state_.monitor = monitor;
    TRY(writes_.admit());
    if (auto room = check_room_for_preload(state_); !room) {
      state_.refuse();
      return room;
    }
    TRY(footprint_.prepare(monitor.get()));
    state_.load_signals = &footprint_.signals();
    return {};
  }

  Result<void> place_leader() {
    if (!state_.has_cluster) {  // the driver has no cluster: sim
      state_.load.driver.nodes.resize(1);
      state_.load.leader = 0;
      return {};
    }
    auto found = find_cluster(state_.plan, state_.load.driver.nodes, state_.events, state_.signals,
                              state_.callbacks.notice,
                              [this](const auto& monitor) { return admit(monitor); });
    if (!found) {
      state_.is_unserving = !state_.monitor;  // `admit` is reached only with a leader.
      return Error{found.error()};
    }
    state_.members = std::move(found->members);
    state_.load.nodes_down = found->nodes_down;
    if (found->leader.leader >= 0) {
      state_.load.leader = found->leader.leader;
      state_.record.cluster.leader_at_start = found->leader.leader;
      state_.record.cluster.term_at_start = found->leader.term;
    }
    return {};
  }

  /// The unmeasured load before the run.
  Result<void> prepare_load(const drivers::DriverFactory& factory) {
    const Signals& signals = footprint_.signals();
    const auto run_step = [&](const RunPlan& step) {
      auto result = writes_.execute_warm_up(step, signals);
      if (result) {
        note_requests(*result, state_);
      }
      return result;
    };
    if (state_.plan.auto_warmup) {
      state_.record.auto_warmup = warm_up(
          state_.load, state_.running.keepers, signals, state_.callbacks.step,
          [this] { writes_.rehearse(); }, run_step);
    } else if (state_.plan.reuses_nodes && !state_.plan.fleet_facts.is_null()) {
      // On a fleet, every trial has a new client process.
      if (const int seconds = warm_up_client(state_.load, signals, run_step); seconds > 0) {
        state_.events.record(cluster::EventCode::kNote, std::nullopt,
                             fmt::format("the client's JVM was warmed up for {} s", seconds));
      }
    }
    if (state_.plan.idle_p50 && !state_.is_fresh_cluster() && state_.has_cluster &&
        !signals.stopping()) {
      state_.record.cluster.idle_p50_ns =
          wait_until_idle(state_.load, factory, *state_.plan.idle_p50, signals).count();
    }
    return check_quota("warm-up");
  }

  [[nodiscard]] Result<void> check_quota(std::string_view phase) const {
    if (const auto quota = footprint_.quota_reached()) {
      return Error{
          fmt::format("the {} was stopped because the database came close to its quota; {}", phase,
                      advice_for(conclude::definition_of(quota->code), conclude::kAlways))};
    }
    return {};
  }

  /// Also passes changes of the leader on to the load from now on.
  ObserverCallbacks follow_load() {
    ObserverCallbacks observed{.progress = state_.callbacks.progress};
    observed.second = [this](const SecondReport& second) {
      if (turns_) {
        outputs_->set_window_length(turns_->loaded() - state_.load.schedule.warmup);
      }
      outputs_->on_second(second);
      call_hooks(&SessionHook::second, second);
      state_.callbacks.second(second);
    };
    observed.window_started = [this] {
      outputs_->on_window_start();
      call_hooks(&SessionHook::window_started);
    };
    observed.window_ended = [this] { call_hooks(&SessionHook::window_ended); };
    observed.drained = [this] { call_hooks(&SessionHook::drained); };
    observed.waiting = [this](const auto& since) { call_hooks(&SessionHook::waiting, since); };
    observed.served = [this](auto sent) { call_hooks(&SessionHook::served, sent); };
    observed.is_complete = [this] { return std::ranges::any_of(hooks_, &SessionHook::ends_load); };
    observed.sampled = [this] { call_hooks(&SessionHook::sampled); };
    // Not through the observer: while it waits for a disk, an outage would grow.
    if (state_.monitor) {
      leader_changes_.emplace(*state_.monitor,
                              [&signals = footprint_.signals()](const cluster::LeaderView& view) {
                                signals.tell_leader(view.leader, view.term);
                              });
    }
    return observed;
  }

  Result<void> execute_load() {
    const ObserverCallbacks observed = follow_load();
    TRY_ASSIGN(result_, state_.plan.client_hosts
                            ? execute_on_clients(observed)
                            : execute(writes_.numbered(state_.load), *state_.factory,
                                      footprint_.signals(), observed));
    return {};
  }

  Result<void> load_for_one_turn(const CpuSeconds& others) {
    if (!turns_) {
      state_.resting = others;
      turns_.emplace(writes_.numbered(state_.load), footprint_.signals(), state_.clock);
      TRY(turns_->connect(*state_.factory, follow_load()));
    }
    call_hooks(&SessionHook::turn_started);
    turns_->take_turn(ignores_freeze(state_.plan) ? kTurnAfterThaw : kTurn);
    call_hooks(&SessionHook::turn_ended);
    if (turns_->is_complete()) {
      result_ = turns_->finish();
    }
    return {};
  }

  Result<RunResult> execute_on_clients(const ObserverCallbacks& observed) {
    TRY_ASSIGN(auto result, execute_on(*state_.plan.client_hosts, writes_.numbered(state_.load),
                                       state_.plan.protocol, footprint_.signals(), observed));
    clients_ = std::move(result.clients);
    if (!result.lost.empty()) {
      state_.client_lost = true;
      state_.events.record(cluster::EventCode::kNote, std::nullopt,
                           "a client was lost: " + result.lost);
      state_.callbacks.notice("a client was lost: " + result.lost);
    }
    return std::move(result.run);
  }

  void check_data(const RunResult& result, load::Surroundings& surroundings) {
    std::vector<record::CheckRecord> checks = writes_.finish(result);
    call_hooks(&SessionHook::after_verification, result, surroundings);
    for (const auto& hook : hooks_) {
      if (auto check = hook->check_data(result, surroundings)) {
        checks.push_back(*std::move(check));
      }
    }
    std::ranges::move(check_keys(state_, footprint_, checks, writes_.overwritten()),
                      std::back_inserter(checks));
    judge_data(std::move(checks), state_, surroundings);
  }

  load::Surroundings observe(const RunResult& result) {
    load::Surroundings surroundings;
    surroundings.core_of_its_own = state_.load.core_of_its_own;
    surroundings.nodes_down = state_.load.nodes_down;
    surroundings.circumstances = (state_.plan.auto_warmup ? conclude::kAutoWarmup : 0) |
                                 (state_.plan.is_external ? conclude::kExternal : 0);
    if (const auto quota = footprint_.quota_reached(); quota && result.summary.interrupted) {
      surroundings.observed.push_back(*quota);
    }
    describe_leader(state_, surroundings);
    describe_clients(state_, clients_, surroundings);
    state_.window_start = result.start + result.summary.window.start;
    call_hooks(&SessionHook::after_load, result, surroundings);
    check_data(result, surroundings);
    describe_events(state_, result);
    note_excused(consult_judge(state_), state_.record);
    if (const auto refusals = std::ranges::count(state_.record.cluster.events, "damage_refused",
                                                 &record::EventRecord::code)) {
      surroundings.observed.push_back({"damage_refused", static_cast<double>(refusals)});
    }
    for (const record::FailureRecord& failure : state_.record.failures) {
      if (std::ranges::count(surroundings.observed, failure.code, &load::Finding::code) == 0) {
        const auto count =
            std::ranges::count(state_.record.failures, failure.code, &record::FailureRecord::code);
        surroundings.observed.push_back({failure.code, static_cast<double>(count)});
      }
    }
    return surroundings;
  }

  void complete_record(const RunResult& result) {
    const load::Surroundings surroundings = observe(result);
    state_.record.take(result.summary, judge_rig(result.summary, surroundings),
                       judge_load(result.summary, surroundings));
    CHECK(state_.record.safety.status != SafetyStatus::kOk ||
          (surroundings.acknowledged_missing == 0 && !surroundings.replicas_differ));
    state_.record.window.interrupted = result.summary.interrupted && state_.signals.stopping();
    describe_run(state_, result);
    call_hooks(&SessionHook::describe, result);
    std::ranges::stable_sort(state_.record.cluster.events, {}, &record::EventRecord::at_s);
    outputs_->write_distribution(result.summary);
  }

  SessionState state_;
  ClusterLease& lease_;
  std::optional<SessionOutputs> outputs_;
  Footprint footprint_;
  WriteCheck writes_;
  SessionHooks hooks_;
  std::vector<ClientReport> clients_;  ///< Where there are several.
  std::optional<cluster::Monitor::Subscription> leader_changes_;
  std::optional<LoadInTurns> turns_;
  std::optional<RunResult> result_;
  Failure error_;
};

}  // namespace

SessionResult run_session(const Plan& plan, ClusterLease& lease, Signals& signals,
                          const SessionCallbacks& callbacks) {
  return Session(plan, lease, signals, callbacks).run();
}

std::unique_ptr<SessionInTurns> begin_session_in_turns(const Plan& plan, ClusterLease& lease,
                                                       Signals& signals,
                                                       const SessionCallbacks& callbacks) {
  auto session = std::make_unique<Session>(plan, lease, signals, callbacks);
  session->begin_in_turns();
  return session;
}

}  // namespace raftperf::run
