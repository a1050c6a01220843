// SPDX-License-Identifier: Apache-2.0
#include "experiment/verify/conformance.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "base/collections.h"
#include "base/numbers.h"
#include "base/units.h"
#include "drivers/driver.h"
#include "experiment/verify/conformance_judges.h"
#include "experiment/verify/logged_snapshots.h"
#include "plan/plan_faults.h"
#include "plan/settings.h"

namespace raftperf::verify {
namespace {

using namespace std::chrono_literals;
using experiment::Strategy;

/// A run in which too little happened is made again at twice the length, up to this factor.
constexpr int kStretchMax = 8;
constexpr int kReplicasStretchMax = 2;    // More load does not help a replica that lags.
constexpr int kSnapshotsStretchMax = 64;  // The runs add up; enough for 1,000 writes a second.
constexpr std::uint64_t kSnapshotsClients = 2000;  // A snapshot may be late by as many entries.
constexpr std::uint64_t kOverloadClients = 5000;
/// The number of clients if each needs its own connection. Servers limit connections, Consul to
/// 200.
constexpr std::uint64_t kOverloadConnections = 150;
/// Bounds the writes of unknown outcome, which can hide lost ones from the write count.
constexpr std::uint64_t kPowerLossInFlight = 16;

/// A run of one check.
struct Attempt {
  run::LoadRequest request;
  run::Settings options{};
  bool keeps_cluster = false;
};

using Attempts = std::function<Attempt(int stretch)>;
using Judge = std::function<Judged(const Measured&)>;

std::string slow_leader(load::Duration at) {
  return fmt::format("slow-leader:{}@{}", format_duration(kAddedRoundTrip), format_duration(at));
}

/// The first step is quiet while the delay reaches the nodes. Under load, a leader that gets it
/// last would send many messages of one write each, and its followers would sync those for seconds.
Attempt syncs_attempt(int stretch) {
  const std::string fault = fmt::format("slow-disk-all:{}@0s+{}", format_duration(kAddedSync),
                                        format_duration(stretch * 4s));
  return {.request = {.rate_per_s = kQuietPerS,
                      .steps_per_s = {500, 500, 500, 500},
                      .measure = stretch * 5s,
                      .fault = fault},
          .options = {{"durability", "fsync"}, {"arrival", "uniform"}, {"burst", "1"}},
          .keeps_cluster = true};
}

/// Closed-loop clients: `wanted`, unless the system or its protocol allows fewer.
std::uint64_t clients_for(const run::Plan& plan, std::uint64_t wanted) {
  const auto driver = drivers::find_driver(plan.protocol, plan.plugin_dir);
  const auto limit = static_cast<std::uint64_t>(plan.servers->in_flight_max.value_or(0));
  return limit > 0 ? std::min(limit, wanted)
         : driver && (*driver)->connections == drivers::Connections::kOnePerSlot
             ? kOverloadConnections
             : wanted;
}

/// Runs the checks on as few clusters as possible, since a start can cost more than a run.
class Examination {
 public:
  /// `base` is the plan of the user's options alone.
  Examination(const ConformanceContext& conformance, const CheckNames& wanted, run::Plan base)
      : conformance_(conformance), wanted_(wanted), base_(std::move(base)) {}

  Strategy run() {
    if (base_.starts_nodes) {
      co_yield check_round_trip();
      co_yield check_leader_kill();
      co_yield release();
      co_yield check_log();
      co_yield check_snapshot_interval();
      co_yield check_handover();
      co_yield release();
      co_yield check_overload();  // First, so that it warms a JVM up for the next.
      if (has_fsync()) {
        co_yield check_shared_syncs();
        co_yield release();
        co_yield check_power_loss();
      }
      co_yield release();
    }
    co_yield check_replicas();
  }

  /// Why `run` ended early; empty if it did not.
  [[nodiscard]] const std::string& problem() const noexcept { return problem_; }
  [[nodiscard]] bool has_measured() const noexcept { return !runs_.empty(); }

  [[nodiscard]] Check result(std::string_view name) const {
    const auto found = judged_.find(name);
    const Judged judged = found != judged_.end() ? found->second
                          : name == "replicas"   ? judge_replicas(runs_)
                                                 : Judged{.remark = why_not_run(name, problem_)};
    return {.name = std::string(name),
            .expected = expectation(name),
            .measured = judged.measured,
            .published = "",
            .outcome = judged.outcome,
            .remark = with_limitation(name, judged)};
  }

 private:
  Strategy release() {
    if (std::exchange(kept_, std::nullopt)) {
      co_yield experiment::to_stop(0);
    }
  }

  [[nodiscard]] bool has_fsync() const { return base_.servers->durability.contains("fsync"); }

  [[nodiscard]] std::string why_not_run(std::string_view name, const std::string& problem) const {
    if (!base_.starts_nodes) {
      return "needs a cluster that raftperf starts for it; omit --nodes";
    }
    return (name == "power-loss" || name == "shared-syncs") && !has_fsync()
               ? base_.system + " has no durability class fsync"
               : problem;
  }

  /// The remark, and what the system definition declares about a check that did not pass.
  [[nodiscard]] std::string with_limitation(std::string_view name, const Judged& judged) const {
    if (!base_.servers || judged.outcome == Check::Outcome::kPassed) {
      return judged.remark;
    }
    const auto declared = base_.servers->limitations.find(std::string(name));
    return declared == base_.servers->limitations.end()
               ? judged.remark
               : fmt::format("{}. Declared: {}", judged.remark, declared->second.text());
  }

  /// The model of `--check` that the history must satisfy.
  [[nodiscard]] std::string model() const {
    const std::string& chosen = conformance_.options.text("check");
    return conformance_.options.given("check") && chosen != "off" ? chosen
           : base_.servers ? base_.servers->profiles.at(base_.profile).consistency
                           : "linearizable";
  }

  [[nodiscard]] std::string expectation(std::string_view name) const {
    const std::map<std::string_view, std::string> texts{
        {"replicas", "equal checksums"},
        {"linearizable",
         model() == "linearizable" ? "through a leader kill" : "writes, through a leader kill"},
        {"power-loss", "no loss after a snapshot"},
        {"log", "no loss in a restart"},
        {"snapshot-interval", "1 in " + report::count_text(kUniformSnapshotEntries) + " writes"},
        {"shared-syncs", "more writes than syncs"},
        {"round-trip", "about 1 per commit"},
        {"overload", "no crash"},
        {"handover", "a new leader on SIGTERM"}};
    return texts.at(name);
  }

  [[nodiscard]] Result<run::Plan> plan(Attempt attempt) const {
    run::Options options = conformance_.options;
    for (const char* name :
         {"workload", "keys", "key-distribution", "key-size", "check", "rtt", "deployment",
          "sync-time", "sync-concurrency", "groups", "active-groups", "flamegraph"}) {
      options.reset(name);
    }
    // Operations wait for an election or a restart, however long the machine needs for it.
    attempt.options.insert({{"timeout", "60s"}, {"drain-timeout", "60s"}});
    if (attempt.keeps_cluster) {  // A key for each write would grow the state of later checks.
      attempt.options.emplace("check", "off");
    }
    if (kept_ && !options.given("leader")) {
      attempt.options.emplace("leader", "any");
    }
    for (const auto& [name, value] : attempt.options) {
      TRY(options.give(name, value));
    }
    attempt.request.warmup = 0s;
    TRY_ASSIGN(run::Plan plan, run::plan_request(attempt.request, options, conformance_.system,
                                                 conformance_.series.place()));
    plan.stub_program.clear();  // No check needs the no-op baseline.
    plan.reuses_nodes = attempt.keeps_cluster;
    if (kept_) {
      plan.faults.round_trips = kept_->round_trips;  // The client joins the nodes' network.
    }
    return plan;
  }

  /// Makes longer runs until one decides the check. A failure is never tried again.
  Strategy check(std::string name, Attempts attempts, Judge judge, int most = kStretchMax) {
    for (int stretch = 1; stretch <= most && wanted_.contains(name) && problem_.empty();
         stretch *= 2) {
      const Attempt attempt = attempts(stretch);
      auto planned = plan(attempt);
      if (!planned) {
        judged_[name] = {.remark = planned.error()};
        break;
      }
      planned->start.faults.sync_delay |= name == "overload" && will_delay_syncs();
      const Step step{.name = stretch == 1 ? name : fmt::format("{}-x{}", name, stretch),
                      .request = attempt.request};
      co_yield measure(step, *planned);
      if (!problem_.empty()) {
        break;
      }
      if (judged_[name] = judge(runs_.back()); !judged_[name].needs_longer_run) {
        break;
      }
    }
  }

  Strategy measure(Step step, run::Plan plan) {
    first_on_cluster_ = kept_ ? first_on_cluster_ : runs_.size();
    co_yield conformance_.measure(step, plan);
    kept_ = conformance_.series.cluster(0).is_up ? std::optional(plan.faults) : std::nullopt;
    if (!conformance_.last) {
      problem_ = conformance_.last.error();
      co_return;
    }
    runs_.push_back(*conformance_.last);
    // A write of unknown outcome could be applied during the next run, and count as a violation.
    if (runs_.back().record.verification.unknown > 0) {
      co_yield release();
    }
  }

  Strategy check_shared_syncs() { return check("shared-syncs", syncs_attempt, judge_shared_syncs); }

  [[nodiscard]] bool will_delay_syncs() const {
    return wanted_.contains("shared-syncs") && plan(syncs_attempt(1)).ok();
  }

  /// Adds the history to the options of a run, or says why there can be none.
  [[nodiscard]] std::string add_history(run::Settings& options) const {
    if (!base_.servers->profiles.at(base_.profile).has_reads) {
      return fmt::format("profile {} of {} has no reads", base_.profile, base_.system);
    }
    // Bursts, so that operations overlap.
    const run::Settings history{{"check", model()}, {"burst", "4"}};
    if (const auto planned = plan({.request = {.rate_per_s = 1}, .options = history}); !planned) {
      return planned.error();
    }
    options.insert(history.begin(), history.end());
    return "";
  }

  /// A durability class without the disk's latency, unless the user chose a class.
  [[nodiscard]] run::Settings quickest_class() const {
    return !conformance_.options.given("durability") && base_.servers->durability.contains("memory")
               ? run::Settings{{"durability", "memory"}}
               : run::Settings{};
  }

  Strategy check_round_trip() {
    // Several writes per round trip: a leader must commit while newer entries are on their way.
    const auto attempts = [this](int stretch) {
      return Attempt{.request = {.rate_per_s = 50,
                                 .measure = stretch * 4s,
                                 .fault = slow_leader(stretch * 1s)},
                     .options = quickest_class(),
                     .keeps_cluster = true};
    };
    co_yield check("round-trip", attempts, judge_round_trip);
  }

  Strategy check_leader_kill() {
    run::Settings options = quickest_class();
    const std::string no_history = add_history(options);
    const auto attempts = [&options](int stretch) {
      return Attempt{.request = {.rate_per_s = 200,
                                 .measure = stretch * 4s,
                                 .fault = "kill-leader@" + format_duration(stretch * 1s)},
                     .options = options};
    };
    const auto judge = [&no_history](const Measured& measured) {
      return judge_leader_kill(measured, no_history);
    };
    co_yield check("linearizable", attempts, judge);
  }

  /// Too few writes for a snapshot, so only a log can bring them back.
  Strategy check_log() {
    run::Settings options = quickest_class();
    (void)add_history(options);  // The write count serves otherwise.
    const auto attempts = [&options](int stretch) {
      return Attempt{.request = {.rate_per_s = 100,
                                 .measure = stretch * 2s,
                                 .fault = "restart-all@" + format_duration(stretch * 1s),
                                 .in_flight = kPowerLossInFlight},
                     .options = options};
    };
    co_yield check("log", attempts, judge_log);
  }

  /// The runs on the cluster of the last run. REQUIRES: there was one.
  [[nodiscard]] std::span<const Measured> runs_on_cluster() const {
    return std::span(runs_).subspan(first_on_cluster_);
  }

  [[nodiscard]] std::uint64_t writes_on_cluster() const {
    return sum_of<std::uint64_t>(runs_on_cluster(),
                                 [&](const auto& run) { return run.record.books.ok; });
  }

  /// `most`, or less if the kept cluster needs less at its last rate.
  [[nodiscard]] load::Duration time_for_snapshots(std::chrono::seconds most) const {
    const double per_s = kept_ ? runs_.back().record.window.achieved_per_s : 0;
    if (per_s < 1) {
      return most;
    }
    const double needed_s = static_cast<double>(kSnapshotCheckWrites - writes_on_cluster()) / per_s;
    return std::min(most, std::chrono::seconds(static_cast<int>(needed_s) + 2));
  }

  [[nodiscard]] run::Settings as_compared() const {
    run::Settings options = quickest_class();
    if (!conformance_.options.given("profile") && base_.servers->profiles.contains("uniform")) {
      options["profile"] = "uniform";
    }
    return options;
  }

  /// Uses the cluster that the check of the snapshots has warmed up.
  Strategy check_handover() {
    if (base_.servers->leader_move == cluster::SystemDescriptor::LeaderControl::kNone ||
        base_.nodes() < 2) {
      judged_["handover"] = {.remark = "the leadership cannot be moved"};
      co_return;
    }
    const auto attempts = [this](int stretch) {
      return Attempt{.request = {.rate_per_s = 200,
                                 .measure = stretch * 3s,
                                 .fault = "restart-leader@" + format_duration(stretch * 1s)},
                     .options = as_compared()};
    };
    co_yield check("handover", attempts, judge_handover);
  }

  /// Saturates one new cluster, in the profile of a comparison, until it has had enough writes.
  Strategy check_snapshot_interval() {
    const std::string name = "snapshot-interval";
    const auto pattern = base_.log_patterns.find("snapshot");
    if (pattern == base_.log_patterns.end()) {
      judged_[name] = {.remark = "snapshots cannot be counted; add `snapshot` to [log_patterns]"};
      co_return;
    }
    const run::Settings options = as_compared();
    const auto uniform = plan({.request = {.rate_per_s = 1}, .options = options});
    const std::uint64_t clients = clients_for(uniform ? *uniform : base_, kSnapshotsClients);
    const auto attempts = [&](int stretch) {
      return Attempt{.request = {.clients = clients, .measure = time_for_snapshots(stretch * 2s)},
                     .options = options,
                     .keeps_cluster = true};
    };
    const auto judge = [&](const Measured& measured) {
      return measured.record.failures.empty()
                 ? judge_snapshot_interval(writes_on_cluster(),
                                           logged_snapshots(runs_on_cluster(), pattern->second))
                 : Judged{.remark = measured.record.failures.front().detail};
    };
    co_yield check(name, attempts, judge, kSnapshotsStretchMax);
  }

  /// A closed loop, which saturates a cluster of any speed.
  Strategy check_overload() {
    const std::uint64_t clients = clients_for(base_, kOverloadClients);
    const auto attempts = [&](int stretch) {
      return Attempt{
          .request = {.clients = clients, .measure = stretch * 2s},
          .options = has_fsync() ? run::Settings{{"durability", "fsync"}} : run::Settings{},
          .keeps_cluster = true};
    };
    co_yield check("overload", attempts, judge_overload);
  }

  Strategy check_power_loss() {
    run::Settings knobs = run::parse_settings(conformance_.options.text("set")).value();
    knobs.insert(base_.servers->snapshots.frequent.begin(),
                 base_.servers->snapshots.frequent.end());
    run::Settings options{{"durability", "fsync"}};
    if (!knobs.empty()) {
      options["set"] = run::to_text(knobs);
    }
    (void)add_history(options);  // The write count serves otherwise.
    const auto attempts = [&options](int stretch) {
      return Attempt{.request = {.rate_per_s = 100,
                                 .measure = stretch * 5s,
                                 .fault = "power-loss@" + format_duration(stretch * 3s),
                                 .in_flight = kPowerLossInFlight},
                     .options = options};
    };
    co_yield check("power-loss", attempts, judge_power_loss);
  }

  /// Needs a run of its own only if the others have not settled it.
  Strategy check_replicas() {
    const auto attempts = [](int stretch) {
      return Attempt{.request = {.rate_per_s = 100, .measure = stretch * 1s}};
    };
    const auto judge = [this](const Measured& /*last*/) { return judge_replicas(runs_); };
    if (judge_replicas(runs_).needs_longer_run) {
      co_yield check("replicas", attempts, judge, kReplicasStretchMax);
    }
  }

  const ConformanceContext& conformance_;
  const CheckNames& wanted_;
  const run::Plan base_;
  std::optional<fault::FaultPlan> kept_;  ///< The faults of the run whose cluster is still up.
  std::string problem_;
  std::vector<Measured> runs_;
  /// The index in `runs_` of the first run on the cluster of the last run.
  std::size_t first_on_cluster_ = 0;
  std::map<std::string, Judged, std::less<>> judged_;
};

}  // namespace

void reserve_conformance_namespaces(run::Options options) {
  if (options.give("fault", slow_leader(1s))) {
    run::reserve_namespaces(options);
  }
}

Strategy check_conformance(ConformanceContext conformance, CheckNames wanted,
                           Result<std::vector<Check>>& checks) {
  run::Plan base =
      run::plan_request({}, conformance.options, conformance.system, conformance.series.place())
          .value();
  CheckNames made = wanted;
  if (!(base.servers && base.servers->is_library) &&
      std::ranges::all_of(kConformanceChecks, [&](auto name) { return wanted.contains(name); })) {
    made.erase("snapshot-interval");
    made.erase("handover");
  }
  Examination examination(conformance, made, std::move(base));
  co_yield examination.run();
  if (!examination.problem().empty() && !examination.has_measured()) {
    checks = Error::bad_response(examination.problem());
    co_return;
  }
  checks = std::vector<Check>();
  for (const std::string_view name : kConformanceChecks) {
    if (made.contains(name)) {
      checks->push_back(examination.result(name));
    }
  }
}

}  // namespace raftperf::verify
