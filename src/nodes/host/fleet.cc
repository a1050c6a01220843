// SPDX-License-Identifier: Apache-2.0
#include "host/fleet.h"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <optional>
#include <sstream>
#include <thread>

#include "base/say.h"
#include "base/table.h"
#include "base/units.h"
#include "host/directories.h"
#include "host/host.h"
#include "host/process.h"
#include "host/shell_text.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::minutes kBootTime{3};  // From `make env` until sshd accepts the key.
constexpr std::chrono::minutes kCloudInitTimeout{20};

std::chrono::steady_clock::time_point boot_deadline_of(const fs::path& env_file) {
  std::error_code code;
  const auto written = fs::last_write_time(env_file, code);
  const auto now = fs::file_time_type::clock::now();
  return std::chrono::steady_clock::now() + kBootTime -
         (now - (code ? now : std::min(written, now)));
}

/// The reader that Make has as well, so that a line means the same to both.
fs::path reader(const fs::path& root) { return root / "tools" / "dotenv"; }

Machine machine(Settings& variables, const std::string& prefix, std::string name) {
  Machine machine{.name = std::move(name),
                  .address = variables[prefix],
                  .inside = variables[prefix + "_PRIVATE"],
                  .instance = variables[prefix + "_INSTANCE"],
                  .zone = variables[prefix + "_ZONE"],
                  .type = variables[prefix + "_TYPE"]};
  machine.is_inside_chosen = !machine.inside.empty();
  if (!machine.is_inside_chosen) {
    machine.inside = machine.address;
  }
  return machine;
}

std::string setting(const std::string& name, const std::string& value) {
  const bool is_plain = shell_word(value) == value || value.empty();
  const char* quote = is_plain ? "" : value.find('\'') == std::string::npos ? "'" : "\"";
  return fmt::format("{}={}{}{}\n", name, quote, value, quote);
}

std::string setting_if_any(const std::string& name, const std::string& value) {
  return value.empty() ? "" : setting(name, value);
}

std::string describe(const Machine& machine, const std::string& prefix) {
  return setting(prefix, machine.address) + setting(prefix + "_PRIVATE", machine.inside) +
         setting_if_any(prefix + "_INSTANCE", machine.instance) +
         setting_if_any(prefix + "_ZONE", machine.zone) +
         setting_if_any(prefix + "_TYPE", machine.type);
}

}  // namespace

std::vector<Machine> Inventory::machines() const {
  std::vector<Machine> all = nodes;
  all.insert(all.end(), more_clients.begin(), more_clients.end());
  all.push_back(client);
  return all;
}

bool Inventory::created(const Machine& machine) const {
  const bool is_deployed = is_managed && (topology == "multi_az" || topology == "single_az");
  return !machine.instance.empty() && (is_deployed || topology == "local");
}

fs::path fleet_directory(const fs::path& env_file) {
  return fs::absolute(env_file).parent_path() / ".fleet";
}

Result<Inventory> read_inventory(const fs::path& env_file, const fs::path& root) {
  TRY_ASSIGN(const auto text, output_of({reader(root), env_file}));
  Settings variables = read_settings(text);
  Inventory inventory;
  constexpr std::size_t kClientNumberMax = 999;
  // The reader refuses a gap in their numbers.
  for (int number = 1; !variables[fmt::format("NODE{}", number)].empty(); ++number) {
    Machine node =
        machine(variables, fmt::format("NODE{}", number), fmt::format("node{}", number - 1));
    const auto same = std::ranges::find(inventory.nodes, node.inside, &Machine::inside);
    if (same != inventory.nodes.end()) {
      return Error::invalid("{}: NODE{} and NODE{} are one machine, {}", env_file.string(),
                            same - inventory.nodes.begin() + 1, number, node.inside)
          .advise("each node has its own");
    }
    inventory.nodes.push_back(std::move(node));
  }
  inventory.client =
      machine(variables, variables["CLIENT"].empty() ? "CLIENT1" : "CLIENT", "client");
  for (int number = 2; !variables[fmt::format("CLIENT{}", number)].empty(); ++number) {
    inventory.more_clients.push_back(
        machine(variables, fmt::format("CLIENT{}", number), fmt::format("client{}", number)));
  }
  for (std::size_t number = inventory.more_clients.size() + 3; number <= kClientNumberMax;
       ++number) {
    if (!variables[fmt::format("CLIENT{}", number)].empty()) {
      return Error::invalid("{}: CLIENT{} without CLIENT{}", env_file.string(), number,
                            inventory.more_clients.size() + 2)
          .advise("number the clients without a gap");
    }
  }
  if (inventory.nodes.empty() || inventory.client.address.empty()) {
    return Error::invalid(
        "{} has no {}: `make env` writes it after `make deploy`, `raftperf fleet local up` "
        "starts a fleet on this machine",
        env_file.string(), inventory.nodes.empty() ? "fleet (NODE1)" : "client (CLIENT)");
  }
  inventory.topology = variables["FLEET"];
  inventory.ssh_user = variables["SSH_USER"];
  inventory.ssh_key = variables["SSH_KEY"];
  auto options = split_words(variables["SSH_OPTS"]);
  if (!options) {
    return options.failure().prefixed("{}: SSH_OPTS ", env_file.string());
  }
  inventory.ssh_options = *std::move(options);
  inventory.directory = fleet_directory(env_file);
  const std::string& managed = variables["FLEET_MANAGED"];
  if (!managed.empty() && managed != "0" && managed != "1") {
    return Error::invalid("{}: invalid FLEET_MANAGED={}", env_file.string(), managed)
        .advise("use 1 or 0");
  }
  inventory.is_managed = managed == "1";
  if (inventory.is_managed) {
    inventory.boot_deadline = boot_deadline_of(env_file);
  }
  return inventory;
}

Result<Inventory> read_or_plan_inventory(const fs::path& env_file, const fs::path& root) {
  auto inventory = read_inventory(env_file, root);
  if (inventory) {
    return inventory;
  }
  TRY_ASSIGN(const auto text, output_of({reader(root), env_file}));
  if (!read_settings(text)["NODE1"].empty()) {
    return inventory;
  }
  return Inventory{
      .topology = kPlannedTopology,
      .nodes = {{.inside = "127.0.0.1"}, {.inside = "127.0.0.2"}, {.inside = "127.0.0.3"}},
      .client = {.inside = "127.0.0.4", .type = "c6i.2xlarge"}};
}

std::string to_text(const Inventory& inventory) {
  std::string text = setting("FLEET", inventory.topology) +
                     setting_if_any("FLEET_MANAGED", inventory.is_managed ? "1" : "");
  for (std::size_t i = 0; i < inventory.nodes.size(); ++i) {
    text += describe(inventory.nodes[i], fmt::format("NODE{}", i + 1));
  }
  text += describe(inventory.client, "CLIENT");
  for (std::size_t i = 0; i < inventory.more_clients.size(); ++i) {
    text += describe(inventory.more_clients[i], fmt::format("CLIENT{}", i + 2));
  }
  return text + setting("SSH_USER", inventory.ssh_user) +
         setting_if_any("SSH_KEY", inventory.ssh_key) +
         setting_if_any("SSH_OPTS", command_line(inventory.ssh_options));
}

Result<void> write_fleet_part(const fs::path& env_file, const fs::path& root,
                              const std::string& text) {
  TRY(output_of({reader(root), env_file, "fleet"}, {.input = text}));
  return {};
}

namespace {

using Weight = Difference::Weight;

// A thousand connections and as much again for logs, libraries and what comes later.
constexpr std::uint64_t kFilesMin = 4096;

/// False for a host name, and for the ranges that the internet does not route: private, shared
/// (RFC 6598), link-local, loopback, and that for benchmarks (RFC 2544).
bool is_public_address(const std::string& text) {
  std::array<std::uint8_t, sizeof(in6_addr)> bytes{};
  if (::inet_pton(AF_INET, text.c_str(), bytes.data()) == 1) {
    const auto is_in = [&](int first, int second_min, int second_max) {
      return bytes[0] == first && bytes[1] >= second_min && bytes[1] <= second_max;
    };
    return !(is_in(10, 0, 255) || is_in(172, 16, 31) || is_in(192, 168, 168) ||
             is_in(100, 64, 127) || is_in(169, 254, 254) || is_in(127, 0, 255) ||
             is_in(198, 18, 19));
  }
  // Global IPv6 addresses are those of 2000::/3.
  return ::inet_pton(AF_INET6, text.c_str(), bytes.data()) == 1 && bytes[0] >> 5U == 1;
}

/// The servers have no login, so only the user may put them on a public address.
std::optional<Difference> exposure(const Machine& node, std::size_t index, const Facts& facts) {
  const std::string& address = is_public_address(node.inside) ? node.inside : facts.public_inside;
  if (node.is_inside_chosen || address.empty()) {
    return std::nullopt;
  }
  return Difference{.machine = node.name,
                    .what = "the servers' address",
                    .expected = "a private one",
                    .found = address,
                    .remedy = fmt::format(
                        "set NODE{}_PRIVATE in .env to a private address, or to {} if a firewall "
                        "protects it",
                        index + 1, node.inside)};
}

}  // namespace

std::vector<Difference> compare(const Inventory& inventory, const std::vector<Facts>& facts) {
  std::vector<Difference> differences;
  const std::vector<Machine> machines = inventory.machines();
  for (std::size_t i = 0; i < machines.size(); ++i) {
    const Machine& machine = machines[i];
    const Facts& found = facts[i];
    const auto note = notes_of(machine, differences);
    if (!found.problem.empty()) {
      note("machine", "answers", "left out", Weight::kNote);
      continue;
    }
    if (!found.boot_problem.empty()) {
      note("cloud-init", "done", found.boot_problem, Weight::kNote);
    }
    if (lacks_shutdown_timer(inventory, machine, found)) {
      note("shutdown timer", "set", "none: it runs until `make destroy`", Weight::kNote);
    }
    if (!machine.instance.empty() && found.instance != machine.instance) {
      note("instance", machine.instance, found.instance);
    }
    if (!machine.zone.empty() && found.zone != machine.zone) {
      note("zone", machine.zone, found.zone);
    }
    // A node listens on what its address means to itself.
    const bool is_node = i < inventory.nodes.size();
    if (is_node && (found.inside.starts_with("127.") || found.inside == "::1")) {
      note("name " + machine.inside, "its address", found.inside + " (by its /etc/hosts)");
    }
    if (auto exposed = is_node ? exposure(machine, i, found) : std::nullopt) {
      differences.push_back(*std::move(exposed));
    }
    if (is_node && disk_problem(found)) {
      note("/data", "a disk", "none is mounted: no fsync", Weight::kNote);
    }
    // The others cost a system call, or a trip to a device, for each reading.
    if (found.clock_source != "tsc" && found.clock_source != "kvm-clock") {
      note("clock source", "tsc", found.clock_source, Weight::kNote);
    }
    if (found.files_max > 0 && found.files_max < kFilesMin) {
      note("open files", fmt::format(">= {}", kFilesMin), std::to_string(found.files_max));
    }
    if (found.ends_sessions) {
      note("logind", "KillUserProcesses=no", "yes: nodes are killed at logout");
    }
    const std::uint64_t free_min = kFreeBytesMin >> 20U;
    if (found.home_free_mib < free_min) {
      note("free disk", fmt::format(">= {} MiB", free_min),
           fmt::format("{} MiB", found.home_free_mib));
    }
  }
  return differences;
}

bool lacks_shutdown_timer(const Inventory& inventory, const Machine& machine, const Facts& facts) {
  const bool is_deployed = inventory.created(machine) && inventory.topology != "local";
  return is_deployed && facts.problem.empty() && !facts.has_shutdown_timer;
}

std::optional<std::string> disk_problem(const Facts& facts) {
  if (!facts.lacks_data_disk) {
    return std::nullopt;
  }
  return fmt::format(
      "no disk is mounted at /data, and the data would go to the root disk{}: mount the "
      "instance store there, or remove the directory /data if that disk is what you want to "
      "measure",
      facts.disk.empty() ? "" : fmt::format(" ({})", facts.disk));
}

std::optional<std::string> first_error(const std::vector<Difference>& differences) {
  for (const Difference& each : differences) {
    if (each.weight == Weight::kError) {
      return fmt::format("{}: {} is {}, not {}{}", each.machine, each.what, each.found,
                         each.expected, each.remedy.empty() ? "" : "; " + each.remedy);
    }
  }
  return std::nullopt;
}

std::string to_text(const std::vector<Difference>& differences) {
  Table table{.columns = {{"machine", Align::kText},
                          {"what", Align::kText},
                          {"expected", Align::kText},
                          {"found", Align::kText},
                          {"", Align::kText}},
              .rows = {}};
  for (const Difference& each : differences) {
    table.rows.push_back({each.machine, each.what, each.expected, each.found,
                          each.weight == Weight::kNote ? "(note)" : each.remedy});
  }
  return raftperf::to_text(table);
}

namespace {

// cloud-init writes instance and zone where every user can read them; that spares a request
// to the metadata service, which wants a token. A folder /data, or an instance store, where nothing
// is mounted at /data, is what a machine has whose type was changed.
// cloud-init updates status.json at each stage and writes result.json last. Its state is read
// first, so that the other facts are final once it is done.
constexpr const char* kQuestions = R"sh(
boot=/run/cloud-init
if [ -e $boot/result.json ]; then echo "boot_result=$(tr -d '\n' <$boot/result.json)"
elif [ -n "$(find -L $boot/status.json -mmin -15)" ]; then echo boot=running
elif [ -e $boot/status.json ]; then echo boot=stalled; fi
if grep -qsx MODE=poweroff /run/systemd/shutdown/scheduled; then echo has_shutdown_timer=yes; fi
echo "home=$HOME"
echo "architecture=$(uname -m)"
echo "kernel=$(uname -r)"
echo "c_library=$(getconf GNU_LIBC_VERSION 2>/dev/null | cut -d' ' -f2)"
echo "clock_source=$(cat /sys/devices/system/clocksource/clocksource0/current_clocksource)"
echo "processor=$(sed -n 's/^model name[^:]*: //p' /proc/cpuinfo | head -n 1)"
echo "processors=$(getconf _NPROCESSORS_ONLN)"
echo "files_max=$(ulimit -H -n)"
echo "home_free_mib=$(df -Pm "$HOME" | awk 'NR == 2 {print $4}')"
cd "$HOME/raftperf/systems" 2>/dev/null && echo "builds=$(grep . */build-id /dev/null | tr '\n' ' ')"
if grep -qs '^KillUserProcesses=yes' /etc/systemd/logind.conf /etc/systemd/logind.conf.d/*; then echo ends_sessions=yes; fi
data=$HOME
if grep -q '^[^ ]* /data ' /proc/mounts && [ -w /data ]; then echo has_data_disk=yes; data=/data
elif [ -d /data ] || ls /dev/disk/by-id/nvme-Amazon_EC2_NVMe_Instance_Storage_* >/dev/null 2>&1; then echo lacks_data_disk=yes; fi
echo "disk=$(lsblk -nso MODEL "$(df -P "$data" | awk 'NR == 2 {print $1}')" 2>/dev/null | grep . | tail -n 1)"
echo "free_kib_memory=$(awk '$1 == "MemAvailable:" {print $2}' /proc/meminfo)"
echo "free_kib_shm=$(df -Pk /dev/shm | awk 'NR == 2 {print $4}')"
echo "free_kib_disk=$(df -Pk "$data" | awk 'NR == 2 {print $4}')"
echo "ports=$(awk '$4 == "0A" || $4 == "07" {sub(".*:", "", $2); printf "%s ", $2}' /proc/net/tcp /proc/net/tcp6 /proc/net/udp /proc/net/udp6)"
echo "cloud=$(tr -d '\n' </run/cloud-init/instance-data.json 2>/dev/null)"
)sh";

std::uint64_t number(const std::string& text, int base = 10) {
  return parse_digits<std::uint64_t>(text, base).value_or(0);
}

void read_boot(Settings& answers, Facts& facts) {
  const auto result = nlohmann::json::parse(answers["boot_result"], nullptr, false);
  facts.is_booting = answers["boot"] == "running";
  if (answers["boot"] == "stalled") {
    facts.boot_problem = "has not finished";
  } else if (result.contains("/v1/errors/0"_json_pointer)) {
    facts.boot_problem = "reported errors";
  }
}

Result<std::vector<Facts>> ask_facts_once(const Hosts& hosts, const Interrupted& interrupted) {
  auto answers = at_once(hosts.size(), [&](std::size_t i) {
    const std::string& problem = hosts[i]->problem();
    return problem.empty() ? ask_facts(*hosts[i], interrupted) : Facts{.problem = problem};
  });
  std::vector<Facts> facts;
  for (Result<Facts>& answer : answers) {
    TRY_ASSIGN(facts.emplace_back(), std::move(answer));
  }
  return facts;
}

void read_cloud(const std::string& text, Facts& facts) {
  const auto json = nlohmann::json::parse(text, nullptr, false);
  if (!json.is_object() || !json.contains("v1") || !json["v1"].is_object()) {
    return;
  }
  const auto text_of = [&](const char* key) {
    const auto found = json["v1"].find(key);
    return found != json["v1"].end() && found->is_string() ? found->get<std::string>() : "";
  };
  facts.instance = text_of("instance_id");
  facts.zone = text_of("availability_zone");
}

}  // namespace

std::string questions(const Machine& machine) {
  return fmt::format("{}echo \"inside=$(getent ahosts {} | cut -d' ' -f1 | tr '\\n' ' ')\"\n",
                     kQuestions, shell_word(machine.inside));
}

Facts read_facts(const std::string& text) {
  Settings answers = read_settings(text);
  Facts facts{.home = answers["home"],
              .architecture = answers["architecture"],
              .kernel = answers["kernel"],
              .c_library = answers["c_library"],
              .clock_source = answers["clock_source"],
              .processor = answers["processor"],
              .has_data_disk = answers["has_data_disk"] == "yes",
              .lacks_data_disk = answers["lacks_data_disk"] == "yes",
              .disk = answers["disk"],
              .home_free_mib = number(answers["home_free_mib"]),
              .files_max = number(answers["files_max"]),
              .processors = number(answers["processors"]),
              .ends_sessions = answers["ends_sessions"] == "yes",
              .has_shutdown_timer = answers["has_shutdown_timer"] == "yes"};
  for (const std::string name : {"memory", "shm", "disk"}) {
    if (const auto kibibytes = parse_digits<std::uint64_t>(answers["free_kib_" + name], 10)) {
      facts.free_bytes[name] = *kibibytes * 1024;
    }
  }
  std::istringstream addresses(answers["inside"]);
  for (std::string address; addresses >> address;) {
    if (facts.inside.empty()) {
      facts.inside = address;
    }
    if (is_public_address(address)) {
      facts.public_inside = address;
    }
  }
  read_boot(answers, facts);
  read_cloud(answers["cloud"], facts);
  // "libraft/build-id:0123456789abcdef ..."
  std::istringstream builds(answers["builds"]);
  for (std::string build; builds >> build;) {
    facts.builds[build.substr(0, build.find('/'))] = build.substr(build.find(':') + 1);
  }
  std::istringstream ports(answers["ports"]);
  for (std::string port; ports >> port;) {
    facts.ports.push_back(static_cast<std::uint16_t>(number(port, 16)));
  }
  return facts;
}

Result<Facts> ask_facts(Host& host, const Interrupted& interrupted) {
  TRY_ASSIGN(const auto text,
             host.output_of(questions(host.machine()), {.interrupted = interrupted}));
  Facts facts = read_facts(text);
  return facts.home.empty() ? host.error("the login shell is not a POSIX shell")
                            : Result<Facts>(std::move(facts));
}

Result<std::vector<Facts>> ask_facts(const Hosts& hosts, const Interrupted& interrupted) {
  const auto deadline = std::chrono::steady_clock::now() + kCloudInitTimeout;
  for (bool is_first = true;; is_first = false) {
    TRY_ASSIGN(auto facts, ask_facts_once(hosts, interrupted));
    const auto booting = std::ranges::find_if(facts, &Facts::is_booting);
    if (booting == facts.end()) {
      return facts;
    }
    if (interrupted && interrupted()) {
      return Error::interrupted("interrupted");
    }
    if (std::chrono::steady_clock::now() >= deadline) {
      return hosts[static_cast<std::size_t>(booting - facts.begin())]->error(
          "cloud-init has not finished; see /var/log/cloud-init-output.log there");
    }
    if (is_first) {
      say(stderr, "waiting for cloud-init to finish\n");
    }
    std::this_thread::sleep_for(std::chrono::seconds(1));
  }
}

std::string remote_folder(const Facts& facts) { return facts.home + "/raftperf"; }

}  // namespace raftperf::cluster
