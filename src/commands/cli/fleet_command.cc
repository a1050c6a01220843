// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "base/check.h"
#include "cli/command.h"
#include "cli/options.h"
#include "cluster/cluster.h"
#include "cluster/provision.h"
#include "cluster/push.h"
#include "config/system_descriptor.h"
#include "engine/worker_thread.h"
#include "host/client_run.h"
#include "host/fleet.h"
#include "host/local_fleet.h"
#include "host/shell_text.h"

namespace raftperf::cli {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t kClientsMax = 9;

void notice(const std::string& text) { say(stderr, "{}\n", text); }

/// `raftperf fleet VERB`: what is done with the machines of .env beside measuring (docs/FLEET.md),
/// be they instances in three zones or namespaces of this machine.
class FleetCommand final : public Command {
 public:
  explicit FleetCommand(const Arguments& root)
      : Command(root, "fleet", "Prepare the machines listed in .env for --on fleet"),
        local_(arguments().add_command("local", "a fleet of namespaces on this machine")) {
    const Arguments up =
        add(local_, "up", "create the fleet and write it to .env", &FleetCommand::local_up);
    up.add_option("--limit", limit_, "time after which the fleet is stopped [8h]")
        .type_name("TIME");
    up.add_option("--home-mib", home_mib_, "size of each machine's disk [2048]").type_name("MIB");
    up.add_option("--clients", clients_, "machines that share the load [1]").type_name("N");
    up.add_option("--hide", hides_, "local file or directory to hide from the machines")
        .type_name("PATH");
    up.add_option("--image", image_, "root file system of the machines [this machine's]")
        .type_name("DIR");
    add(local_, "down", "stop the fleet and everything that runs in it", &FleetCommand::local_down);
    add(arguments(), "check", "compare .env with the machines", &FleetCommand::check)
        .add_option("system", system_name_, "system whose programs and ports are checked, too");
    add(arguments(), "provision", "install the packages that the system needs",
        &FleetCommand::provision)
        .add_option("system", system_name_, "system name or description file")
        .required();
    const Arguments push = add(arguments(), "push", "copy the system's programs to every machine",
                               &FleetCommand::push);
    push.add_option("system", system_name_, "system name or description file").required();
    push.add_option("--c-library", c_library_, "the machine's if new enough (auto), or ours [auto]")
        .type_name("WHICH")
        .one_of({"auto", "ours"});
    add(arguments(), "collect", "download results of runs whose connection was lost",
        &FleetCommand::collect);
    const Arguments rtt = add(arguments(), "node-rtt", "measure round-trip times between the nodes",
                              &FleetCommand::node_rtt);
    rtt.add_option("--count", pings_, "pings from each node to each other [1000]")
        .type_name("N")
        .in_range(1, 100'000);
    rtt.add_flag("--json", json_, "print JSON");
    add(arguments(), "env", "write Terraform's fleet into .env, as `make env`",
        &FleetCommand::write_env);
    arguments().add_examples(
        {"raftperf fleet check etcd   # is .env right, and can etcd run there?",
         "raftperf fleet push etcd"});
  }

  Result<int> execute(const Place& place) override {
    const Interrupts interrupts(signals_);
    if (!system_name_.empty()) {
      TRY_ASSIGN(system_, cluster::find_system(place.root, system_name_));
    }
    const auto verb = std::find_if(verbs_.begin(), verbs_.end(),
                                   [](const auto& each) { return each.first.given(); });
    CHECK(verb != verbs_.end());  // The parser requires one.
    if (!local_.given() && verb->second != &FleetCommand::write_env) {
      TRY_ASSIGN(inventory_, cluster::read_inventory(place.env, place.root));
    }
    const Result<int> status = (this->*verb->second)(place);
    return status ? *status : refused(status.error(), kNoCluster);
  }

 private:
  /// The exit status; an Error is one line, and kNoCluster.
  using Verb = Result<int> (FleetCommand::*)(const Place& place);

  /// A subcommand; `verb` does it.
  Arguments add(const Arguments& parent, const std::string& name, const std::string& description,
                Verb verb) {
    return verbs_.emplace_back(parent.add_command(name, description), verb).first;
  }

  Result<int> local_up(const Place& place) {
    const auto limit = read_limit(limit_, 8h);
    if (!limit) {
      return refused(limit.error(), kUsage);
    }
    if (clients_ < 1 || clients_ > kClientsMax) {
      return refused(fmt::format("--clients {}: must be from 1 to {}", clients_, kClientsMax),
                     kUsage);
    }
    TRY_ASSIGN(const auto inventory, cluster::local_fleet_up({.env_file = place.env,
                                                              .program = place.executable,
                                                              .root = place.root,
                                                              .limit = *limit,
                                                              .home_mib = home_mib_,
                                                              .clients = static_cast<int>(clients_),
                                                              .hides = hides_,
                                                              .image = image_,
                                                              .interrupted = interrupted()}));
    for (const cluster::Machine& machine : inventory.machines()) {
      say(stdout, "{:<8} {}\n", machine.name, machine.address);
    }
    say(stdout, "described in {}\n", place.env.string());
    return kDone;
  }

  Result<int> local_down(const Place& place) {
    TRY(cluster::local_fleet_down(place.env, place.root));
    return kDone;
  }

  Result<int> write_env(const Place& place) {
    const std::string deploy = "-chdir=" + (place.root / "deploy").string();
    TRY_ASSIGN(const auto settings, cluster::output_of({place.root / "tools/dotenv", place.env}));
    std::string program = cluster::read_settings(settings)["TERRAFORM"];
    if (program.empty()) {
      program = !cluster::find_program("terraform") && cluster::find_program("tofu") ? "tofu"
                                                                                     : "terraform";
    }
    TRY_ASSIGN(const auto fleet, cluster::output_of({program, deploy, "output", "-raw", "env"},
                                                    {.interrupted = interrupted()}));
    if (!fleet.starts_with("FLEET=")) {
      return Error::not_found("Terraform has no fleet").advise("create one with `make deploy`");
    }
    TRY(cluster::write_fleet_part(place.env, place.root, fleet + "\nFLEET_MANAGED=1"));
    say(stdout, "wrote the fleet to {}\n", place.env.string());
    return kDone;
  }

  Result<int> node_rtt(const Place& place) {
    TRY_ASSIGN(std::string text, cluster::output_of({place.root / "tools/node-rtt", place.env,
                                                     std::to_string(pings_)},
                                                    {.timeout = 3h, .interrupted = interrupted()}));
    if (json_) {
      TRY_ASSIGN(text, read_file(inventory_->directory / "node-rtt.json"));
    }
    say(stdout, "{}", text);
    return kDone;
  }

  // With inventory_; the last two with system_, `check` with or without.
  Result<int> collect(const Place& /*place*/) {
    TRY_ASSIGN(const auto hosts,
               cluster::connect(*inventory_, {inventory_->client}, interrupted()));
    TRY_ASSIGN(const auto folders, cluster::collect(*hosts.front(), "results", notice));
    for (const auto& folder : folders) {
      say(stdout, "{}\n", folder.string());
    }
    return kDone;
  }

  Result<int> check(const Place& place) {
    TRY_ASSIGN(const auto found, compare(place));
    if (found.empty()) {
      say(stdout, "the machines are as {} describes them\n", place.env.string());
      return kDone;
    }
    say(stdout, "{}", cluster::to_text(found));
    return cluster::first_error(found) ? kNoCluster : kDone;
  }

  Result<int> provision(const Place& place) {
    TRY_ASSIGN(auto cluster, open(place));
    TRY(cluster.facts());  // Waits for cloud-init, which sets up apt's sources.
    TRY(provisioner(cluster, place).install(notice));
    return kDone;
  }

  Result<int> push(const Place& place) {
    const auto bundle = cluster::make_bundle(*system_, place.build);
    if (!bundle) {
      return refused(bundle.error(), kUsage);
    }
    TRY_ASSIGN(auto cluster, open(place));
    TRY_ASSIGN(const auto facts, cluster.facts());
    TRY(cluster::push(
        cluster.hosts(), facts, *bundle,
        {.system = system_->name,
         .archive = inventory_->directory / "bundle.tgz",
         .c_library = c_library_ == "ours" ? cluster::CLibrary::kOurs : cluster::CLibrary::kAuto,
         .notice = notice,
         .interrupted = interrupted()}));
    say(stdout, "{} is on {} machines: {} files, {} MiB; needs GLIBC {}, brings GLIBCXX {}\n",
        system_->name, cluster.hosts().size(), bundle->files.size(), bundle->bytes >> 20U,
        bundle->c_library, bundle->cxx_library);
    return kDone;
  }

  [[nodiscard]] cluster::Provisioner provisioner(const cluster::Cluster& opened,
                                                 const Place& place) const {
    return {opened,
            {.build = place.build, .fleet = inventory_},
            {.network_faults = true, .several_clients = !inventory_->more_clients.empty()},
            interrupted()};
  }

  /// Connects to the machines for the system that was named.
  Result<cluster::Cluster> open(const Place& place) {
    return cluster::Cluster::open(
        *system_, {.program = place.executable, .build = place.build, .fleet = inventory_},
        cluster::Cluster::Purpose::kStart, interrupted());
  }

  Result<std::vector<cluster::Difference>> compare(const Place& place) {
    if (!system_) {
      TRY_ASSIGN(const auto hosts,
                 cluster::connect(*inventory_, inventory_->machines(), interrupted()));
      TRY_ASSIGN(const auto facts, cluster::ask_facts(hosts, interrupted()));
      return cluster::compare(*inventory_, facts);
    }
    TRY_ASSIGN(auto cluster, open(place));
    TRY_ASSIGN(const auto facts, cluster.facts());
    TRY_ASSIGN(const auto bundle, cluster::make_bundle(*system_, place.build));
    auto found = cluster::compare(*inventory_, facts, *system_, bundle, cluster.running().ok());
    TRY_ASSIGN(const auto software, provisioner(cluster, place).check());
    found.insert(found.end(), software.begin(), software.end());
    return found;
  }

  [[nodiscard]] cluster::Interrupted interrupted() const {
    return [this] { return signals_.stopping(); };
  }

  run::Signals signals_;
  Arguments local_;
  std::vector<std::pair<Arguments, Verb>> verbs_;
  std::string system_name_;
  std::optional<cluster::SystemDescriptor> system_;
  std::optional<cluster::Inventory> inventory_;
  std::string limit_;
  std::string image_;
  std::string c_library_ = "auto";
  std::vector<std::string> hides_;
  std::uint64_t home_mib_ = 2048;
  std::uint64_t clients_ = 1;
  int pings_ = 1000;
  bool json_ = false;
};

}  // namespace

std::unique_ptr<Command> make_fleet_command(const Arguments& root) {
  return std::make_unique<FleetCommand>(root);
}

}  // namespace raftperf::cli
