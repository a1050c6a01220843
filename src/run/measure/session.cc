// SPDX-License-Identifier: Apache-2.0
#include "measure/session.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <new>
#include <system_error>

#include "base/exhaustion.h"
#include "check/validity.h"
#include "engine/sliced_load.h"
#include "measure/baseline.h"
#include "measure/cluster_lease.h"
#include "measure/data_verdict.h"
#include "measure/descriptor_limit.h"
#include "measure/failure_check.h"
#include "measure/failure_evidence.h"
#include "measure/footprint.h"
#include "measure/frozen_nodes.h"
#include "measure/hooks/stored_logs.h"
#include "measure/idle_wait.h"
#include "measure/key_check.h"
#include "measure/measured_cluster.h"
#include "measure/node_logs.h"
#include "measure/room.h"
#include "measure/session_hooks.h"
#include "measure/session_outputs.h"
#include "measure/session_record.h"
#include "measure/warm_up.h"
#include "measure/write_check.h"
#include "record/sweep_row.h"

namespace raftperf::run {
namespace {

class Session final : public SlicedSession {
 public:
  Session(const Plan& plan, ClusterLease& lease, Signals& signals,
          const SessionCallbacks& callbacks)
      : plan_(plan),
        context_{.plan = plan,
                 .signals = signals,
                 .callbacks = callbacks,
                 .events = events_,
                 .starts_nodes = plan.starts_nodes,
                 .server_settings = plan.servers
                                        ? record::server_settings(*plan.servers, plan.start.knobs)
                                        : record::ServerSettings(),
                 .network = lease.network()},
        lease_(lease),
        failures_(context_),
        footprint_(plan, context_.load, signals, callbacks),
        writes_(context_, footprint_, failures_) {}

  SessionResult run() {
    begin();
    attempt([this] { return execute_load(); });
    return finish();
  }

  void begin_in_slices() {
    context_.is_interleaved = true;
    begin();
    tell_monitor(&cluster::Monitor::pause);
  }

  [[nodiscard]] std::optional<load::Duration> loaded() const override {
    return error_ || result_ ? std::nullopt
                             : std::optional(slices_ ? slices_->loaded() : load::Duration{0});
  }

  void run_slice(const CpuSeconds& others) override {
    tell_monitor(&cluster::Monitor::resume);
    attempt([&] { return load_for_one_slice(others); });
    tell_monitor(&cluster::Monitor::pause);
  }

  SessionResult finish() override {
    slices_.reset();
    leader_changes_.reset();
    tell_monitor(&cluster::Monitor::resume);
    attempt([this] {
      complete_record(*result_);
      return Result<void>();
    });
    SessionResult result{.error = error_ ? explain(*error_) : std::nullopt};
    if (!result.error && analysis::sweep_row(record_).is_alarming()) {
      const bool knows_starts = hooks_ && !error_;
      attempt_evidence(knows_starts ? hooks_->log_offsets() : std::vector<std::uint64_t>());
    }
    clean_up();
    if (!result.error) {
      result.folder = outputs_->finish(record_);
      result.trouble = outputs_->trouble();
    } else if (outputs_) {
      outputs_->discard();
    }
    hooks_.reset();
    context_.monitor.reset();
    context_.nodes.reset();
    result.record = std::move(record_);
    return result;
  }

 private:
  /// Runs a step unless an earlier one has failed.
  void attempt(const std::function<Result<void>()>& step) {
    try {
      if (const auto done = error_ ? Result<void>() : step(); !done) {
        error_ = done.failure();
      }
    } catch (const std::filesystem::filesystem_error& error) {
      error_ = Error::io(error.what());
    } catch (const std::system_error& error) {
      error_ = Error::io(no_thread_text(error));
    } catch (const std::bad_alloc&) {
      error_ = Error::io(kNoMemoryText);
    }
  }

  /// The record of a failure matters more than its evidence.
  void attempt_evidence(const std::vector<std::uint64_t>& log_starts) {
    try {
      context_.callbacks.step("keeping the evidence of the failure");
      record_.evidence = keep_evidence(context_, record_, log_starts, *outputs_);
    } catch (const std::exception& error) {
      context_.callbacks.notice(fmt::format("the evidence is incomplete: {}", error.what()));
    }
  }

  void begin() {
    // Forget the last cluster's leader: its higher term would win over this one's.
    context_.signals.tell_leader(load::kNoNode, 0);
    attempt([this] {
      const auto usable = check_usage();
      is_wrong_usage_ = !usable;
      return usable ? prepare_cluster() : usable;
    });
  }

  /// If the system has failed, that becomes a record in place of the error.
  std::optional<SessionError> explain(const Error& error) {
    if (is_wrong_usage_) {
      return SessionError{SessionFailure::kUsage, error.message};
    }
    SessionError explained{.kind = error.code == ErrorCode::kRefused    ? SessionFailure::kRefused
                                   : error.code == ErrorCode::kNoLedger ? SessionFailure::kNoLedger
                                                                        : SessionFailure::kCluster,
                           .message = error.message,
                           .problem = error.problem()};
    if (!context_.signals.stopping()) {
      const bool is_unserving = has_no_leader_ || (hooks_ && hooks_->is_unserving());
      if (context_.nodes) {
        context_.window_start = context_.window_start.value_or(context_.clock.now());
        failures_.after_error(error, is_unserving);
      }
      if (!failures_.failures().empty()) {
        // From the start of each log, since the cause may precede this run.
        record_.failures =
            keep_logs(context_, std::vector<std::uint64_t>(context_.running.keepers.nodes.size()),
                      failures_.failures());
        describe_failure_before_load(plan_, context_, record_);
        return std::nullopt;
      }
      explained.logs = redacted_logs(context_);
      if (explained.kind == SessionFailure::kCluster && is_unserving &&
          context_.keeps_own_nodes()) {
        explained.kind = SessionFailure::kNotStarted;
      }
    }
    explained.message =
        explain_with_logs(context_, error.message, hooks_ && hooks_->log_may_explain());
    return explained;
  }

  void tell_monitor(void (cluster::Monitor::*order)()) const {
    if (context_.monitor && context_.is_interleaved) {
      (*context_.monitor.*order)();
    }
  }

  void clean_up() {
    for (const std::string& left :
         hooks_ && !context_.is_fresh_cluster() ? hooks_->clean_up() : std::vector<std::string>()) {
      context_.callbacks.notice("left behind: " + left);
      record_.cluster.events.push_back({.at_s = record_.window.measure_s,
                                        .node = std::nullopt,
                                        .code = "left_behind",
                                        .detail = left});
    }
    footprint_.clean_up(record_);
  }

  Result<void> check_usage() {
    TRY(check(context_.load));
    TRY_ASSIGN(outputs_, SessionOutputs::create(plan_, context_.callbacks.notice));
    const auto factory = drivers::find_driver(plan_.protocol, plan_.plugin_dir);
    if (!factory) {
      return factory.failure().advise("make build SYSTEMS={} builds it", plan_.system);
    }
    TRY(make_driver(context_.load, **factory));
    context_.factory = *factory;
    context_.folder = outputs_->folder();
    return {};
  }

  Result<void> prepare_cluster() {
    TRY(check_descriptor_limit(plan_, *context_.factory));
    if (!plan_.stub_program.empty()) {
      record_.floor = measure_floor(context_.load, *context_.factory, plan_.stub_program,
                                    plan_.stub_arguments, context_.signals);
    }
    hooks_.emplace(context_, failures_, *outputs_, record_);
    TRY(bring_cluster_up());
    TRY(unless_at_quota(hooks_->nodes_known()));
    TRY(place_leader());
    TRY(unless_at_quota(hooks_->cluster_ready()));
    TRY_ASSIGN(context_.load.check, writes_.prepare());
    TRY(prepare_load(*context_.factory));
    TRY_ASSIGN(const bool has_unknown_write, writes_.begin());
    context_.wrote_before |=
        has_unknown_write || record_.auto_warmup || record_.cluster.idle_p50_ns;
    if (context_.signals.stopping()) {
      return Error::interrupted("interrupted before the run began");
    }
    context_.changes_before = context_.monitor ? context_.monitor->leader_changes() : 0;
    return unless_at_quota(hooks_->before_load());
  }

  /// A hook sees only that its load was stopped, so the quota replaces its error.
  Result<void> unless_at_quota(const Result<void>& done) const {
    const auto quota = done ? Result<void>() : check_quota("preload");
    return quota ? done : quota.failure().as(done.code());
  }

  template <typename Stage, typename... Values>
  void call_hooks(Stage stage, Values&... values) {
    for (Hook* hook : hooks_->active()) {
      (*hook.*stage)(values...);
    }
  }

  [[nodiscard]] Result<void> refuse_without_room() const {
    const auto room = check_room_for_load(context_);
    return room ? room : room.failure().as(ErrorCode::kRefused);
  }

  Result<void> bring_cluster_up() {
    context_.running = plan_.running;
    if (plan_.starts_nodes) {
      context_.nodes_are_new = !lease_.has_nodes();
      TRY(refuse_without_room());
      TRY_ASSIGN(context_.running, lease_.start_nodes(plan_, context_.callbacks, &events_));
      context_.load.driver.nodes = context_.running.clients;
    }
    context_.has_cluster = !context_.load.driver.nodes.empty();
    context_.nodes = std::make_shared<cluster::NodeControl>(context_.running.keepers, events_);
    return {};
  }

  /// Before the leader is moved or anything is written. `monitor` may be null.
  Result<void> admit(const std::shared_ptr<cluster::Monitor>& monitor) {
    context_.monitor = monitor;
    TRY(writes_.admit());
    TRY(refuse_without_room());
    TRY(footprint_.prepare(monitor.get()));
    context_.load_signals = &footprint_.signals();
    return {};
  }

  Result<void> place_leader() {
    if (!context_.has_cluster) {  // the driver has no cluster: sim
      context_.load.driver.nodes.resize(1);
      context_.load.leader = 0;
      return {};
    }
    auto found = find_cluster(plan_, context_.load.driver.nodes, context_.events, context_.signals,
                              context_.callbacks.notice,
                              [this](const auto& monitor) { return admit(monitor); });
    if (!found) {
      has_no_leader_ = !context_.monitor;  // `admit` is reached only with a leader.
      return found.failure();
    }
    context_.members = std::move(found->members);
    context_.load.nodes_down = found->nodes_down;
    if (found->leader.leader >= 0) {
      context_.load.leader = found->leader.leader;
      record_.cluster.leader_at_start = found->leader.leader;
      record_.cluster.term_at_start = found->leader.term;
    }
    return {};
  }

  /// The unmeasured load before the run.
  Result<void> prepare_load(const drivers::DriverFactory& factory) {
    const Signals& signals = footprint_.signals();
    const auto run_step = [&](const RunPlan& step) {
      auto result = writes_.execute_warm_up(step, signals);
      if (result) {
        failures_.note_requests(*result, 0);
      }
      return result;
    };
    if (plan_.auto_warmup) {
      record_.auto_warmup = warm_up(
          context_.load, context_.running.keepers, signals, context_.callbacks.step,
          [this] { writes_.rehearse(); }, run_step);
    } else if (plan_.reuses_nodes && !plan_.fleet_facts.is_null()) {
      // On a fleet, every trial has a new client process.
      if (const int seconds = warm_up_client(context_.load, signals, run_step); seconds > 0) {
        context_.events.record(cluster::EventCode::kNote, std::nullopt,
                               fmt::format("the client's JVM was warmed up for {} s", seconds));
      }
    }
    if (plan_.idle_p50 && !context_.is_fresh_cluster() && context_.has_cluster &&
        !signals.stopping()) {
      record_.cluster.idle_p50_ns =
          wait_until_idle(context_.load, factory, *plan_.idle_p50, signals).count();
    }
    return check_quota("warm-up");
  }

  [[nodiscard]] Result<void> check_quota(std::string_view phase) const {
    if (const auto quota = footprint_.quota_reached()) {
      return Error::unavailable("the {} was stopped because the database came close to its quota",
                                phase)
          .advise(advice_for(conclude::definition_of(quota->code), conclude::kAlways));
    }
    return {};
  }

  /// Also passes changes of the leader on to the load from now on.
  ObserverCallbacks follow_load() {
    ObserverCallbacks observed{.progress = context_.callbacks.progress};
    observed.second = [this](const SecondReport& second) {
      if (slices_) {
        outputs_->set_window_length(slices_->loaded() - context_.load.schedule.warmup);
      }
      outputs_->on_second(second);
      call_hooks(&Hook::second, second);
      context_.callbacks.second(second);
    };
    observed.window_started = [this] {
      outputs_->on_window_start();
      call_hooks(&Hook::window_started);
    };
    observed.window_ended = [this] { call_hooks(&Hook::window_ended); };
    observed.drained = [this] { call_hooks(&Hook::drained); };
    observed.waiting = [this](const auto& since) { call_hooks(&Hook::waiting, since); };
    observed.served = [this](auto sent) { call_hooks(&Hook::served, sent); };
    observed.is_complete = [this] {
      return std::ranges::any_of(hooks_->active(), &Hook::ends_load);
    };
    observed.sampled = [this] { call_hooks(&Hook::sampled); };
    // Not through the observer: while it waits for a disk, an outage would grow.
    if (context_.monitor) {
      leader_changes_.emplace(*context_.monitor,
                              [&signals = footprint_.signals()](const cluster::LeaderView& view) {
                                signals.tell_leader(view.leader, view.term);
                              });
    }
    return observed;
  }

  Result<void> execute_load() {
    const ObserverCallbacks observed = follow_load();
    TRY_ASSIGN(result_, plan_.client_hosts
                            ? execute_on_clients(observed)
                            : execute(writes_.numbered(context_.load), *context_.factory,
                                      footprint_.signals(), observed));
    return {};
  }

  Result<void> load_for_one_slice(const CpuSeconds& others) {
    if (!slices_) {
      context_.others_cpu = others;
      slices_.emplace(writes_.numbered(context_.load), footprint_.signals(), context_.clock);
      TRY(slices_->connect(*context_.factory, follow_load()));
    }
    call_hooks(&Hook::slice_started);
    slices_->run_slice(ignores_freeze(plan_) ? kSliceAfterThaw : kSlice);
    call_hooks(&Hook::slice_ended);
    if (slices_->is_complete()) {
      result_ = slices_->finish();
    }
    return {};
  }

  Result<RunResult> execute_on_clients(const ObserverCallbacks& observed) {
    TRY_ASSIGN(auto result, execute_on(*plan_.client_hosts, writes_.numbered(context_.load),
                                       plan_.protocol, footprint_.signals(), observed));
    clients_ = std::move(result.clients);
    if (!result.lost.empty()) {
      context_.client_lost = true;
      context_.events.record(cluster::EventCode::kNote, std::nullopt,
                             "a client was lost: " + result.lost);
      context_.callbacks.notice("a client was lost: " + result.lost);
    }
    return std::move(result.run);
  }

  void check_data(const RunResult& result, load::Surroundings& surroundings) {
    std::vector<record::CheckRecord> checks = writes_.finish(result, record_.faults);
    record_.verification = writes_.counts();
    std::ranges::move(hooks_->check_data(result, surroundings), std::back_inserter(checks));
    std::ranges::move(
        KeyCheck(context_, footprint_, failures_, record_.faults, record_.verification)
            .run(checks, writes_.overwritten()),
        std::back_inserter(checks));
    record_.safety = judge_data(std::move(checks), context_, record_.verification, surroundings);
  }

  load::Surroundings observe(const RunResult& result) {
    load::Surroundings surroundings = planned_surroundings(context_);
    if (const auto quota = footprint_.quota_reached(); quota && result.summary.interrupted) {
      surroundings.observed.push_back(*quota);
    }
    describe_leader(context_, record_, surroundings);
    describe_clients(context_, record_, clients_, surroundings);
    context_.window_start = result.start + result.summary.window.start;
    hooks_->after_load(result, surroundings);
    check_data(result, surroundings);
    describe_events(context_, record_, result);
    note_excused(failures_.consult_judge(), record_);
    record_.failures = failures_.failures();
    if (const auto refusals = std::ranges::count(record_.cluster.events, "damage_refused",
                                                 &record::EventRecord::code)) {
      surroundings.observed.push_back({"damage_refused", static_cast<double>(refusals)});
    }
    for (const record::FailureRecord& failure : record_.failures) {
      if (std::ranges::count(surroundings.observed, failure.code, &load::Finding::code) == 0) {
        const auto count =
            std::ranges::count(record_.failures, failure.code, &record::FailureRecord::code);
        surroundings.observed.push_back({failure.code, static_cast<double>(count)});
      }
    }
    return surroundings;
  }

  void complete_record(const RunResult& result) {
    const load::Surroundings surroundings = observe(result);
    record_.take(result.summary, judge_rig(result.summary, surroundings),
                 judge_load(result.summary, surroundings));
    CHECK(record_.safety.status != SafetyStatus::kOk ||
          (surroundings.acknowledged_missing == 0 && !surroundings.replicas_differ));
    record_.window.interrupted = result.summary.interrupted && context_.signals.stopping();
    describe_run(plan_, context_, record_, result);
    hooks_->describe(result);
    std::ranges::stable_sort(record_.cluster.events, {}, &record::EventRecord::at_s);
    outputs_->write_distribution(result.summary);
  }

  const Plan& plan_;
  cluster::EventLog events_;
  SessionContext context_;
  record::RunRecord record_;
  ClusterLease& lease_;
  std::optional<SessionOutputs> outputs_;
  FailureCheck failures_;
  Footprint footprint_;
  WriteCheck writes_;
  std::optional<SessionHooks> hooks_;
  std::vector<ClientReport> clients_;  ///< Where there are several.
  std::optional<cluster::Monitor::Subscription> leader_changes_;
  std::optional<SlicedLoad> slices_;
  std::optional<RunResult> result_;
  std::optional<Error> error_;
  bool is_wrong_usage_ = false;
  bool has_no_leader_ = false;
};

}  // namespace

SessionResult run_session(const Plan& plan, ClusterLease& lease, Signals& signals,
                          const SessionCallbacks& callbacks) {
  return Session(plan, lease, signals, callbacks).run();
}

std::unique_ptr<SlicedSession> begin_sliced_session(const Plan& plan, ClusterLease& lease,
                                                    Signals& signals,
                                                    const SessionCallbacks& callbacks) {
  auto session = std::make_unique<Session>(plan, lease, signals, callbacks);
  session->begin_in_slices();
  return session;
}

}  // namespace raftperf::run
