// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "base/check.h"
#include "base/collections.h"
#include "base/json_text.h"
#include "base/units.h"
#include "cli/run_command.h"
#include "host/shell_text.h"
#include "plan/plan_placement.h"
#include "plan/plan_server.h"
#include "plan/settings.h"

namespace raftperf::cli {
namespace {

using namespace std::chrono_literals;
using Purpose = cluster::Cluster::Purpose;
using Scope = OptionSpec::Scope;

bool is_on(const OptionSpec& spec) { return spec.name == "on"; }

/// `raftperf cluster VERB SYSTEM`: a cluster that outlives the tool, on this machine or, with
/// `--on fleet`, on those of .env.
class ClusterCommand final : public Command {
 public:
  explicit ClusterCommand(const Arguments& root)
      : Command(root, "cluster", "Start, inspect, measure and stop a persistent cluster") {
    const Arguments start =
        add("start", "start a cluster that runs until `stop`", &ClusterCommand::start,
            [](const OptionSpec& spec) {
              // A run applies these itself, and only to nodes of its own.
              constexpr std::array<std::string_view, 7> kOfRun{
                  "sync-time", "sync-concurrency", "groups",    "active-groups",
                  "rtt",       "deployment",       "flamegraph"};
              return ((spec.scope == Scope::kServers || spec.scope == Scope::kLocalCluster) &&
                      !contains(kOfRun, spec.name)) ||
                     is_on(spec);
            });
    start.add_option("--node", node_, "restart only this stopped node, with its data")
        .type_name("NODE");
    start.add_option("--limit", limit_, "time after which the nodes stop [fleet: 4h]")
        .type_name("TIME");
    const Arguments status =
        add("status", "show the nodes, and which one leads", &ClusterCommand::status);
    status.alias("init-cluster");  // `start` has formed it.
    status.add_flag("--json", json_, "print JSON");
    add("logs", "print the last log lines of every node", &ClusterCommand::logs)
        .add_option("--lines", lines_, "number of lines for each node [20]")
        .type_name("N")
        .in_range(1, 10'000);
    const Arguments client =
        add("client", "measure the cluster, with the options of `run`", &ClusterCommand::client,
            [](const OptionSpec& spec) {
              return spec.scope != Scope::kLocalCluster && spec.name != "nodes";
            });
    client.add_option("--config", config_file_, "TOML file with the options of a run")
        .type_name("FILE");
    client.add_flag("--verbose", verbose_, "also print cost, set-up and all diagnostics");
    client.add_flag("--json", json_, "print the record as JSON");
    client.add_flag("--accept-doubtful", accepts_doubtful_,
                    "exit 0 after a run that is only OVERLOADED or INVALID");
    client.set_main_options({"--rate", "--threads", "--reads", "--warmup", "--measure", "--p99",
                             "--fault", "--on", "--out", "--json", "--verbose"});
    add("transfer-leader", "make another node the leader", &ClusterCommand::transfer_leader)
        .add_option("--leader,--to", node_, "node that should lead [node0]")
        .type_name("NODE");
    const Arguments stop =
        add("stop", "stop the cluster and remove its data", &ClusterCommand::stop);
    stop.add_option("--node", node_, "only this node, which keeps its data").type_name("NODE");
    arguments().add_examples({"raftperf cluster start libraft",
                              "raftperf cluster client libraft --rate 5000",
                              "raftperf cluster stop libraft"});
  }

  Result<int> execute(const Place& place) override {
    const Interrupts interrupts(signals_);
    place_ = place;
    const auto verb = std::find_if(verbs_.begin(), verbs_.end(),
                                   [](const Verb& each) { return each.command.given(); });
    CHECK(verb != verbs_.end());  // The parser requires one.
    options_ = &verb->options;
    TRY_ASSIGN(system_, cluster::find_system(place.root, system_name_));
    TRY(options_->resolve(config_file_));
    const bool starts = verb->act == &ClusterCommand::start;
    if (starts) {
      TRY(read_start());
      TRY(choose_server(*options_, place.build, system_));
      TRY(check_built(system_, *options_, place));
    }
    cluster::ClusterPlace where{.program = place.executable, .build = place.build};
    if (options_->text("on") == "fleet") {
      TRY_ASSIGN(where.fleet, cluster::read_inventory(place.env, place.root));
    }
    auto cluster = cluster::Cluster::open(system_, where,
                                          starts && node_.empty() ? Purpose::kStart : Purpose::kUse,
                                          [this] { return signals_.stopping(); });
    if (!cluster) {
      return fail(cluster.error());
    }
    cluster_.emplace(*std::move(cluster));
    return (this->*verb->act)();
  }

 private:
  struct Verb {
    Arguments command;
    Result<int> (ClusterCommand::*act)();
    Options options;
  };

  /// A subcommand; `act` does it, with `cluster_` opened, as `execute` does.
  Arguments add(const std::string& name, const std::string& description,
                Result<int> (ClusterCommand::*act)(), Options::Filter offered = is_on) {
    Arguments command = arguments().add_command(name, description);
    command.add_option("system", system_name_, "system name or description file").required();
    verbs_.push_back({.command = command, .act = act, .options = Options(offered)});
    verbs_.back().options.add_to(command);
    return command;
  }

  Result<int> start() {
    if (node_.empty()) {
      cluster::StartOptions options{
          .nodes = static_cast<int>(options_->count("cluster-size")),
          .durability = options_->text("durability"),
          .knobs = knobs_,
          .limit = lifetime_,
          .notice = [](const std::string& text) { say(stderr, "{}\n", text); }};
      if (options_->has_value("port-base")) {
        options.port_base = static_cast<std::uint16_t>(options_->count("port-base"));
      }
      const auto started = cluster_->start(options);
      return started ? status() : fail(started.error());
    }
    TRY_ASSIGN(const int node, chosen_node("--node"));
    const auto started = cluster_->start_node(node);
    return started ? kDone : fail(started.error());
  }

  Result<int> stop() {
    if (node_.empty()) {
      return print(cluster_->stop());
    }
    TRY_ASSIGN(const int node, chosen_node("--node"));
    return print({cluster_->stop_node(node)});
  }

  Result<int> status() {
    const auto status = cluster_->status();
    if (!status) {
      return fail(status.error());
    }
    if (json_) {
      say(stdout, "{}\n", json_text(status->nodes));
    } else {
      std::string nodes;
      for (const auto& node : status->nodes) {
        const auto client = node.at("client").get<std::string>();
        nodes += (nodes.empty() ? "" : ",") + client;
        say(stdout, "node{}  {:<13} pid {:<8} {:<22} {}\n", node.at("node").get<int>(),
            node.at("process").get<std::string>(), node.at("pid").get<int>(), client,
            node.at("answers").get<bool>()
                ? node.at("state").get<std::string>()
                : "no response: " + node.at("problem").get<std::string>());
      }
      const std::string system = cluster::shell_word(system_.argument);
      say(stdout, "measure it with: raftperf {}\n",
          options_->text("on") == "fleet" ? fmt::format("cluster client {} --on fleet", system)
                                          : fmt::format("run {} --nodes {}", system, nodes));
    }
    for (const std::string& problem : status->problems) {
      (void)fail(problem);
    }
    return status->in_service && status->problems.empty() ? kDone : kNoCluster;
  }

  Result<int> logs() { return print(cluster_->logs(lines_)); }
  Result<int> client() {
    const auto started = cluster_->running();
    if (!started) {
      return fail(started.error());
    }
    TRY(measure_started(*options_, system_, *started));
    cluster_.reset();  // Its connections end before the run makes its own.
    return run_once(*options_, system_name_, place_, json_ ? Output::kJson : Output::kText,
                    report::detail_of(verbose_),
                    {.with_line = !verbose_, .accepts_doubtful = accepts_doubtful_});
  }

  Result<int> transfer_leader() {
    if (node_.empty()) {
      const char* variable = std::getenv("RAFTPERF_LEADER");
      node_ = variable != nullptr && *variable != '\0' ? variable : "node0";
    }
    TRY_ASSIGN(const int node, chosen_node("--leader"));
    if (const auto moved = cluster_->transfer_leader(node); !moved) {
      return fail(moved.error());
    }
    say(stdout, "node{} leads\n", node);
    return kDone;
  }

  /// Checks what `start` was given, before anything is connected or started.
  Result<void> read_start() {
    TRY_ASSIGN(knobs_, start_settings(*options_, system_));
    if (const OptionSpec* choice =
            node_.empty() ? nullptr : options_->first_stray(run::is_server_choice, "with --node")) {
      return Error::invalid("--{}: --node restarts a node as it was", choice->name)
          .advise("omit one of the two");
    }
    const bool is_here = options_->text("on") == "here";
    const auto is_local = [](const OptionSpec& spec) { return spec.scope == Scope::kLocalCluster; };
    if (const OptionSpec* local =
            is_here ? nullptr : options_->first_stray(is_local, "on a fleet")) {
      return Error::invalid("--{}: does not apply to --on fleet, which uses the machines in .env",
                            local->name);
    }
    TRY_ASSIGN(lifetime_, read_limit(limit_, is_here ? 0h : 4h));
    return {};
  }

  /// The node that the option `flag` names.
  Result<int> chosen_node(const char* flag) const {
    const auto node = parse_count(node_.starts_with("node") ? node_.substr(4) : node_);
    if (!node || *node >= static_cast<std::uint64_t>(cluster_->nodes())) {
      return Error::invalid("{} '{}': node0 to node{}", flag, node_, cluster_->nodes() - 1)
          .advise("example: {} node1", flag);
    }
    return static_cast<int>(*node);
  }

  /// Says what is wrong with the cluster; the exit status for that.
  static int fail(const std::string& message) { return refused(message, kNoCluster); }

  static int print(const std::vector<Result<std::string>>& texts) {
    int status = kDone;
    for (const Result<std::string>& text : texts) {
      if (text) {
        say(stdout, "{}{}", *text, text->ends_with('\n') ? "" : "\n");
      } else {
        status = fail(text.error());
      }
    }
    return status;
  }

  std::deque<Verb> verbs_;  ///< The parser writes to their options: they stay where they are.
  std::string system_name_;
  std::string node_;
  std::string limit_;
  std::string config_file_;
  int lines_ = 20;
  bool json_ = false;
  bool verbose_ = false;
  bool accepts_doubtful_ = false;

  run::Signals signals_;
  Place place_;
  Options* options_ = nullptr;  ///< Of the verb that was typed.
  cluster::SystemDescriptor system_;
  run::Settings knobs_;
  std::chrono::seconds lifetime_{0};
  std::optional<cluster::Cluster> cluster_;
};

}  // namespace

std::unique_ptr<Command> make_cluster_command(const Arguments& root) {
  return std::make_unique<ClusterCommand>(root);
}

}  // namespace raftperf::cli
