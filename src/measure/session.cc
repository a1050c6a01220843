// SPDX-License-Identifier: Apache-2.0
#include "measure/session.h"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <filesystem>
#include <new>
#include <nlohmann/json.hpp>
#include <system_error>

#include "base/json_text.h"
#include "base/text_input.h"
#include "check/verification.h"
#include "config/secrets.h"
#include "host/texts.h"
#include "measure/footprint.h"
#include "measure/session_outputs.h"
#include "measure/surroundings.h"
#include "record/environment.h"

#ifndef RAFTPERF_VERSION
#define RAFTPERF_VERSION "unknown"
#endif

namespace raftperf::run {
namespace {

constexpr load::Duration kRefusalMin = std::chrono::milliseconds{100};

/// CPU time of the client's machine at one end of the window.
struct CpuTimes {
  std::optional<MachineCpu> machine;
  std::optional<record::CpuQuota> quota;
};

/// Of a cluster that refuses everything: what follows from that is no matter of the rate.
void blame_refusal(load::LoadJudgement& judgement) {
  auto& reasons = judgement.reasons;
  const auto failed = std::ranges::find(reasons, "failed", &load::Finding::code);
  if (failed != reasons.end()) {
    load::Finding refused = *failed;
    refused.remedy = "the cluster refuses everything, at any rate: it says why, see `refused`";
    reasons = {refused};
  }
}

/// Trying more connections than this process may open would take many seconds to fail.
Result<void> check_descriptor_limit(const SessionOptions& options,
                                    const drivers::DriverFactory& factory) {
  rlimit limit{};
  // Several clients have limits of their own.
  if (options.client_hosts || factory.connections == drivers::Connections::kOwn ||
      ::getrlimit(RLIMIT_NOFILE, &limit) != 0) {
    return {};
  }
  const RunPlan& plan = options.plan;
  const bool per_slot = factory.connections == drivers::Connections::kOnePerSlot;
  const std::uint64_t needed =
      std::max<std::uint64_t>(plan.driver.nodes.size(), options.servers_here) *
      (per_slot ? plan.outstanding : plan.driver.connections * plan.workers);
  if (needed < limit.rlim_cur) {
    return {};
  }
  return Error{fmt::format(
      "a total of {} connections exceeds the limit of {} open files; lower {} or raise `ulimit -n`",
      needed, limit.rlim_cur,
      !per_slot                              ? "--connections"
      : plan.mode == load::LoadMode::kClosed ? "--threads"
                                             : "--max-inflight")};
}

/// A server may quote a request's credentials when it refuses them.
std::string without_credentials(std::string text, const drivers::DriverConfig& driver) {
  for (const auto& [name, value] : driver.settings) {
    text = record::redact_echo(std::move(text), name, value);
    if (name == "headers_file" || name == "password_file") {
      if (const auto contents = read_text_file(value)) {
        text = record::redact_echo(std::move(text), name.substr(0, name.find('_')), *contents);
      }
    }
  }
  return text;
}

class Session {
 public:
  Session(const SessionOptions& options, Signals& signals, const SessionCallbacks& callbacks)
      : options_(options),
        plan_(options.plan),
        signals_(signals),
        callbacks_(callbacks),
        footprint_(options, plan_, signals, callbacks) {}

  SessionResult run() {
    // Forget the last cluster's leader: its higher term would win over this one's.
    signals_.tell_leader(load::kNoNode, 0);
    SessionResult result;
    try {
      result.error = measure();
    } catch (const std::filesystem::filesystem_error& error) {
      result.error = no_cluster(error.what());
    } catch (const std::system_error& error) {
      result.error = no_cluster(fmt::format("no thread can be started: {}", error.what()));
    } catch (const std::bad_alloc&) {
      result.error = no_cluster("there is not enough memory for this run");
    }
    footprint_.clean_up(record_);
    if (!result.error) {
      result.folder = outputs_->finish(record_);
      result.trouble = outputs_->trouble();
    } else if (outputs_) {
      outputs_->discard();
    }
    injector_.reset();
    monitor_.reset();
    nodes_.reset();
    result.record = std::move(record_);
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

  Failure measure() {
    if (const auto checked = check(plan_); !checked) {
      return usage(checked.error());
    }
    auto outputs = SessionOutputs::create(options_, callbacks_.notice);
    if (!outputs) {
      return usage(outputs.error());
    }
    outputs_ = *std::move(outputs);
    auto factory = drivers::find_driver(options_.protocol, options_.plugin_dir);
    if (!factory) {
      return usage(
          fmt::format("{}; make build SYSTEMS={} builds it", factory.error(), options_.system));
    }
    if (const auto able = make_driver(plan_, **factory); !able) {
      return usage(able.error());
    }
    if (const auto fits = check_descriptor_limit(options_, **factory); !fits) {
      return no_cluster(fits.error());
    }
    if (!options_.stub_program.empty()) {
      record_.floor =
          measure_floor(plan_, **factory, options_.stub_program, options_.stub_arguments, signals_);
    }
    if (auto failure = bring_cluster_up()) {
      return failure;
    }
    if (auto failure = prepare_load(**factory)) {
      return failure;
    }
    std::optional<Verification> verification;
    if (why_not_verified().empty()) {
      verification = begin_verification();
      if (needs_sole_use() && follows_own_load() && !options_.reuses_nodes) {
        if (const auto rests = verification->expect_rest(); !rests) {
          return no_cluster(rests.error());
        }
      }
    }
    return execute_and_judge(**factory, verification);
  }

  /// The unmeasured load before the run.
  Failure prepare_load(const drivers::DriverFactory& factory) {
    const Signals& signals = footprint_.signals();
    if (options_.auto_warmup) {
      record_.auto_warmup = warm_up(plan_, factory, running_.keepers, signals, callbacks_.step);
    }
    if (options_.idle_p50 && !is_fresh_cluster() && has_cluster_ && !signals.stopping()) {
      record_.cluster.idle_p50_ns =
          wait_until_idle(plan_, factory, *options_.idle_p50, signals).count();
    }
    if (const auto quota = footprint_.quota_reached()) {
      return no_cluster(
          fmt::format("the warm-up was stopped because the database came close to its quota; {}",
                      quota->remedy));
    }
    return std::nullopt;
  }

  [[nodiscard]] bool is_fresh_cluster() const {
    return options_.start_nodes && !options_.reuses_nodes;
  }

  /// Whether the cluster may still be applying the writes of this command's previous run.
  [[nodiscard]] bool follows_own_load() const {
    return options_.idle_p50 ? options_.idle_p50->count() != 0 : options_.reuses_nodes;
  }

  /// Whether another client's writes would be counted as this run's.
  [[nodiscard]] bool needs_sole_use() const {
    return !options_.start_nodes && !footprint_.has_prefix() && why_not_verified().empty();
  }

  [[nodiscard]] std::string_view why_not_verified() const {
    const bool has_other_keys =
        options_.status_protocol.starts_with(cluster::kEtcdState) && !footprint_.has_prefix();
    return client_lost_       ? "a client was lost, and its counts"
           : !options_.verify ? "switched off"
           : !has_cluster_    ? "no cluster to ask"
           : has_other_keys   ? "the profile's keys do not start with raftperf/"
                              : "";
  }

  [[nodiscard]] Verification begin_verification() const {
    return Verification::begin(
        footprint_.status_protocol(),
        cluster::status_endpoints(plan_.driver.nodes, options_.status_port_offset));
  }

  /// Before the leader is moved or anything is written.
  Result<void> admit(const std::shared_ptr<cluster::Monitor>& monitor) {
    monitor_ = monitor;
    if (needs_sole_use() && !follows_own_load()) {
      TRY(begin_verification().expect_rest());
    }
    return footprint_.prepare(*monitor_);
  }

  void verify(std::optional<Verification>& verification, load::Surroundings& surroundings) {
    record::SafetyEvidence evidence;
    if (verification && !client_lost_) {
      evidence = verification->finish(record_.verification,
                                      std::max(members_.size(), plan_.driver.nodes.size()));
    } else {
      record_.verification.status = VerificationStatus::kNotDone;
      record_.verification.detail = why_not_verified();
    }
    // A write of earlier load that timed out can be applied at any later time.
    evidence.sole_writer = (is_fresh_cluster() || footprint_.has_prefix()) &&
                           !record_.auto_warmup && !record_.cluster.idle_p50_ns;
    record_.safety = record::judge_safety(record_.verification, evidence);
    surroundings.replicas_differ = evidence.replicas_differ;
    surroundings.acknowledged_missing = record_.verification.missing.value_or(0);
  }

  Failure bring_cluster_up() {
    running_ = options_.running;
    if (options_.start_nodes) {
      auto running = options_.start_nodes(events_);
      if (!running) {
        return no_cluster(running.error());
      }
      running_ = *std::move(running);
      plan_.driver.nodes = running_.clients;
    }
    nodes_.emplace(running_.keepers, events_);
    return place_leader();
  }

  Failure place_leader() {
    if (plan_.driver.nodes.empty()) {  // the driver has no cluster: sim
      plan_.driver.nodes.resize(1);
      plan_.leader = 0;
      has_cluster_ = false;
      return std::nullopt;
    }
    auto found = find_cluster(options_, plan_.driver.nodes, events_, signals_, callbacks_.notice,
                              [this](const auto& monitor) { return admit(monitor); });
    if (!found) {
      return no_cluster(found.error());
    }
    members_ = std::move(found->members);
    plan_.nodes_down = found->nodes_down;
    if (found->leader.leader >= 0) {
      plan_.leader = found->leader.leader;
      record_.cluster.leader_at_start = found->leader.leader;
      record_.cluster.term_at_start = found->leader.term;
    }
    return std::nullopt;
  }

  Failure execute_and_judge(const drivers::DriverFactory& factory,
                            std::optional<Verification>& verification) {
    if (signals_.stopping()) {
      return no_cluster("interrupted before the run began");
    }
    changes_before_ = monitor_ ? monitor_->leader_changes() : 0;
    bystanders_.emplace(plan_.driver.nodes);
    watch_.emplace(running_.keepers, [this](std::int64_t second, const NodeActivities& nodes) {
      outputs_->on_nodes(second, nodes);
    });
    if (options_.fault && monitor_) {
      // Whoever started nodes that run already may use them after the run.
      injector_.emplace(*options_.fault, *nodes_,
                        options_.start_nodes ? FaultInjector::Afterwards::kNothing
                                             : FaultInjector::Afterwards::kAllNodes,
                        *monitor_, events_);
    }
    ObserverCallbacks observed{.second = [this](const SecondReport& s) { on_second(s); },
                               .progress = callbacks_.progress,
                               .window_started = [this] { on_window_start(); },
                               .window_ended =
                                   [this] {
                                     window_end_cpu_ = read_cpu();
                                     watch_->window_ended();
                                     bystanders_->read_usage();
                                   },
                               .sampled =
                                   [this] {
                                     pass_leader_on();
                                     watch_->sampled();
                                   }};
    auto result = options_.client_hosts ? execute_on_clients(observed)
                                        : execute(plan_, factory, footprint_.signals(), observed);
    if (!result) {
      return no_cluster(result.error());
    }
    const auto quota = result->summary.interrupted ? footprint_.quota_reached() : std::nullopt;
    load::Surroundings surroundings = describe_surroundings(*result);
    record_.verification.acknowledged = result->summary.acknowledged;
    record_.verification.unknown = result->summary.unknown;
    verify(verification, surroundings);
    load::RigJudgement rig = judge_rig(result->summary, surroundings);
    judge_clients(rig);
    if (fault_missed_) {
      rig.status = load::RigStatus::kInvalid;
      rig.reasons.push_back({"fault_missed", 1, 0, "", "the record's events say why"});
    }
    if (quota) {
      rig.status = load::RigStatus::kInvalid;
      rig.reasons.insert(rig.reasons.begin(), *quota);
    }
    load::LoadJudgement carried = judge_load(result->summary, surroundings);
    if (refuses_all_) {
      blame_refusal(carried);
    }
    record_.take(result->summary, rig, carried);
    record_.window.interrupted = result->summary.interrupted && signals_.stopping();
    if (const auto found = find_bottleneck(result->summary, surroundings); found && !refuses_all_) {
      record_.bottleneck = {.code = std::string(found->code), .detail = found->detail};
    }
    describe(*result);
    outputs_->write_distribution(result->summary);
    return std::nullopt;
  }

  Result<RunResult> execute_on_clients(const ObserverCallbacks& observed) {
    TRY_ASSIGN(auto result, execute_on(*options_.client_hosts, plan_, options_.protocol,
                                       footprint_.signals(), observed));
    clients_ = std::move(result.clients);
    if (!result.lost.empty()) {
      client_lost_ = true;
      events_.record(cluster::EventCode::kNote, std::nullopt, "a client was lost: " + result.lost);
      callbacks_.notice("a client was lost: " + result.lost);
    }
    return std::move(result.run);
  }

  /// Several clients measure as well as the worst of them.
  void judge_clients(load::RigJudgement& rig) {
    for (const ClientReport& client : clients_) {
      record_.client.machines.push_back(
          {.name = client.machine,
           .start_error_us = std::chrono::duration<double, std::micro>(client.start_error).count(),
           .rig = client.status,
           .reasons = client.reasons});
      if (client.status > rig.status) {
        rig.status = client.status;
        rig.reasons.push_back({"client", 1, 0, "", "`--verbose` and run.json say which and why"});
      }
    }
    if (client_lost_) {
      rig.status = load::RigStatus::kInvalid;
      rig.reasons.push_back({"client_lost", 1, 0, "", "the record's events say which"});
    }
  }

  void on_second(const SecondReport& second) {
    outputs_->on_second(second);
    callbacks_.second(second);
  }

  void pass_leader_on() {
    if (monitor_) {
      const cluster::LeaderView leader = monitor_->current_leader();
      footprint_.signals().tell_leader(leader.leader, leader.term);
    }
  }

  void on_window_start() {
    if (injector_) {
      injector_->window_started();
    }
    outputs_->on_window_start();
    window_start_cpu_ = read_cpu();
    watch_->window_started();
    bystanders_->read_usage();
  }

  static CpuTimes read_cpu() { return {.machine = machine_cpu(), .quota = record::cpu_quota()}; }

  /// In the window; nothing without a quota.
  [[nodiscard]] std::optional<std::uint64_t> throttled_periods() const {
    const auto& from = window_start_cpu_.quota;
    const auto& to = window_end_cpu_.quota;
    return from && to ? std::optional(to->throttled_periods - from->throttled_periods)
                      : std::nullopt;
  }

  load::Surroundings describe_surroundings(const RunResult& result) {
    load::Surroundings surroundings;
    surroundings.steal_share = steal_share(window_start_cpu_.machine, window_end_cpu_.machine);
    surroundings.nodes = watch_->whole();
    surroundings.neighbour_share = options_.client_hosts ? std::nullopt : watch_->neighbour_share();
    for (const auto& node : surroundings.nodes) {
      const auto share = node ? std::optional(node->cpu_share) : std::nullopt;
      record_.cluster.server_cpu_share.push_back(share);
      surroundings.servers_cpu_share = std::max(surroundings.servers_cpu_share, share);
    }
    surroundings.throttled_periods = throttled_periods().value_or(0);
    surroundings.core_of_its_own = plan_.core_of_its_own;
    surroundings.nodes_down = plan_.nodes_down;
    describe_refusal(result);
    describe_leader(surroundings);
    describe_events(result, surroundings);
    return surroundings;
  }

  void describe_leader(load::Surroundings& surroundings) {
    if (!monitor_) {
      return;
    }
    const cluster::LeaderView leader = monitor_->current_leader();
    if (leader.leader >= 0) {
      record_.cluster.leader_at_end = leader.leader;
    }
    record_.cluster.term_at_end = leader.term;
    record_.cluster.leader_changes = monitor_->leader_changes() - changes_before_;
    surroundings.leader_changes_unplanned = record_.cluster.leader_changes;
    if (record_.cluster.leader_changes == 0) {
      surroundings.leader = record_.cluster.leader_at_start;
    }
    if (injector_) {
      const FaultInjector::Outcome fault = injector_->settle();
      surroundings.fault_planned = fault.happened;
      fault_missed_ = !fault.happened;
      if (fault.happened) {
        surroundings.leader_changes_unplanned = fault.leader_changes_before - changes_before_;
      } else {
        events_.record(cluster::EventCode::kNote, std::nullopt,
                       "the planned fault did not happen: " + fault.problem);
      }
    }
    surroundings.leader_elsewhere =
        options_.leader_wanted && record_.cluster.leader_at_start != options_.leader_wanted;
  }

  void describe_refusal(const RunResult& result) {
    if (result.refusal.words.empty()) {
      return;
    }
    const load::Window& window = result.summary.window;
    const load::Duration at = result.refusal.since - result.start;
    // At the end of any run that was refused some operations stands a short series.
    refuses_all_ = result.refusal.lasts && at < window.end - kRefusalMin;
    record_.cluster.events.push_back(
        {.at_s = std::chrono::duration<double>(at - window.start).count(),
         .node = std::nullopt,
         .code = refuses_all_ ? "refuses_all" : "refused",
         .detail = cluster::printable(without_credentials(result.refusal.words, plan_.driver))});
  }

  void describe_events(const RunResult& result, load::Surroundings& surroundings) {
    // By the clock of the measurement: that of the wall may be set while a run lasts.
    const load::TimePoint window_start = result.start + result.summary.window.start;
    for (const cluster::Event& event : events_.events()) {
      const bool planned = event.origin == cluster::EventOrigin::kPlanned;
      record_.cluster.events.push_back(
          {.at_s = std::chrono::duration<double>(event.time - window_start).count(),
           .node = event.node,
           .code = std::string(to_string(event.code)),
           .detail = event.detail,
           .planned = planned});
      if (event.code == cluster::EventCode::kNodeExited && !planned) {
        ++surroundings.nodes_exited_unplanned;
      }
    }
  }

  void describe(const RunResult& result) {
    record_.raftperf_version = RAFTPERF_VERSION;
    record_.system = options_.system;
    record_.driver = options_.protocol;
    record_.profile = options_.profile;
    record_.durability = options_.durability;
    record_.options = options_.options;
    if (result.request_bytes > 0) {
      record_.request_bytes = result.request_bytes;
    }
    record_.window.start_utc = record::utc_text(result.window_start_utc);
    record_.window.drain_s =
        std::chrono::duration<double>(std::max(plan_.drain, plan_.timeout)).count();
    run::describe(result, record_.client);
    if (has_cluster_) {
      for (const net::Endpoint& node : plan_.driver.nodes) {
        record_.cluster.nodes.push_back(to_string(node));
      }
    }
    record_.cluster.placement = placement();
    for (const std::string& other : bystanders_->describe()) {
      record_.cluster.events.push_back(
          {.at_s = 0, .node = std::nullopt, .code = "also_here", .detail = other});
    }
    if (members_.size() > plan_.driver.nodes.size()) {
      record_.cluster.events.push_back(
          {.at_s = 0,
           .node = std::nullopt,
           .code = "members",
           .detail =
               fmt::format("--nodes names {} of {} voting members: {}", plan_.driver.nodes.size(),
                           members_.size(), fmt::join(members_, ", "))});
    }
    std::ranges::stable_sort(record_.cluster.events, {}, &record::EventRecord::at_s);
    record_.cluster.version = options_.version;
    for (const cluster::NodeView& node :
         monitor_ ? monitor_->nodes() : std::vector<cluster::NodeView>()) {
      if (node.last && !node.last->version.empty()) {
        record_.cluster.version = node.last->version;
      }
    }
    record::Json environment = record::capture_environment();
    if (running_.started.is_object()) {
      environment["settings"]["cluster"] = running_.started.at("knobs");
    }
    environment["settings"]["driver"] = options_.plan.driver.settings;
    for (record::Json& settings : environment["settings"]) {
      record::redact_knobs(settings);
    }
    environment["client_runtime"] = result.transport.runtime;
    environment["cpu"]["busy_share_in_window"] =
        optional_json(busy_share(window_start_cpu_.machine, window_end_cpu_.machine));
    environment["cpu"]["throttled_periods_in_window"] = optional_json(throttled_periods());
    record_.environment = std::make_shared<const record::Json>(std::move(environment));
  }

  [[nodiscard]] std::string placement() const {
    if (!has_cluster_) {
      return "in this process";
    }
    if (options_.servers_here == 0) {
      return "on other machines than the client";
    }
    if (options_.servers_here == plan_.driver.nodes.size()) {
      return "sharing this machine with the client";
    }
    return fmt::format("{} of them sharing this machine with the client", options_.servers_here);
  }

  const SessionOptions& options_;
  RunPlan plan_;
  Signals& signals_;
  const SessionCallbacks& callbacks_;
  cluster::EventLog events_;
  std::optional<SessionOutputs> outputs_;
  cluster::RunningNodes running_;
  std::optional<cluster::NodeControl> nodes_;
  std::shared_ptr<cluster::Monitor> monitor_;
  Footprint footprint_;
  std::vector<std::string> members_;
  std::optional<FaultInjector> injector_;
  std::optional<Bystanders> bystanders_;
  std::vector<ClientReport> clients_;  ///< Where there are several.
  bool client_lost_ = false;
  std::optional<NodeWatch> watch_;
  bool has_cluster_ = true;
  bool fault_missed_ = false;  ///< One was planned.
  bool refuses_all_ = false;   ///< The cluster, until the end of the run, and it says why.
  std::uint64_t changes_before_ = 0;
  CpuTimes window_start_cpu_;
  CpuTimes window_end_cpu_;
  record::RunRecord record_;
};

}  // namespace

SessionResult run_session(const SessionOptions& options, Signals& signals,
                          const SessionCallbacks& callbacks) {
  return Session(options, signals, callbacks).run();
}

}  // namespace raftperf::run
