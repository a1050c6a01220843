// SPDX-License-Identifier: Apache-2.0
#include "host/local_fleet.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <nlohmann/json.hpp>
#include <system_error>
#include <thread>

#include "base/files.h"
#include "base/fork.h"
#include "base/json_text.h"
#include "host/directories.h"
#include "host/host.h"
#include "host/job.h"
#include "host/machine_image.h"
#include "host/namespaces.h"
#include "host/shell_text.h"
#include "net/socket.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;

constexpr const char* kTopology = "local";
constexpr const char* kUser = "raft";
constexpr uid_t kUserId = 64231;  // Of nobody on Debian or Ubuntu.
constexpr const char* kNetworkName = "network";
constexpr const char* kBridge = "fleet";       // In the namespace of the process "network".
constexpr const char* kNetwork = "10.231.0.";  // What the fleet's addresses begin with.
constexpr int kFirstAddress = 11;
constexpr int kNodes = 3;
constexpr std::uint16_t kSshPort = 22;
constexpr std::chrono::milliseconds kReadyTimeout = 60s;
constexpr std::chrono::milliseconds kStopGrace = 2s;
const fs::path kOwn = "/run/raftperf-machine";  // As a machine sees it: its own files.

/// One machine: what its processes are told.
///
/// It is a process of ours with a child that is the first process of new network, mount,
/// process, host name and IPC namespaces. If either ends, by whatever cause, the kernel ends
/// everything in them and takes them away with it.
struct LocalMachine {
  std::string name;
  std::string address;
  pid_t network = -1;              ///< The process that holds the fleet's bridge.
  std::uint64_t home_mib = 0;      ///< Size of its home file system.
  std::vector<std::string> hides;  ///< Files and folders that it does not have.
  fs::path keys;                   ///< Folder with its host key and who may log in.
  fs::path image;                  ///< Its root file system; empty: the host's.
};

void print_ready() {
  fmt::print("{{\"event\":\"ready\",\"run_token\":{}}}\n", std::getenv(kRunTokenVariable));
  std::fflush(stdout);
}

Result<NetworkNamespace> network_of(pid_t pid) {
  return NetworkNamespace::open(fmt::format("/proc/{}/ns/net", pid));
}

Result<void> join_network(const LocalMachine& machine) {
  TRY_ASSIGN(const auto bridge, network_of(machine.network));
  TRY_ASSIGN(const auto own, NetworkNamespace::create());
  TRY(own.connect("eth0", bridge, machine.name));
  TRY(own.configure("ip",
                    fmt::format("addr add {}/24 dev eth0\nlink set eth0 up\n", machine.address)));
  TRY(bridge.configure("ip", fmt::format("link set {} master {} up\n", machine.name, kBridge)));
  return own.enter();
}

Result<void> mount_memory(const fs::path& where, const std::string& options) {
  std::error_code code;
  fs::create_directories(where, code);
  return ::mount("tmpfs", where.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, options.c_str()) == 0
             ? Result<void>()
             : system_error(where.string());
}

void write_text(const fs::path& file, const std::string& content, mode_t mode) {
  std::error_code code;
  fs::create_directories(file.parent_path(), code);
  fs::remove(file, code);  // A copied link would lead to the host's own file.
  std::ofstream(file) << content;
  (void)::chmod(file.c_str(), mode);
}

/// A file or folder that looks empty to the machine.
Result<void> hide(const fs::path& path) {
  std::error_code code;
  if (!fs::exists(path, code)) {
    return {};  // Hidden already: the machine has its own /tmp, /home and /run.
  }
  if (fs::is_directory(path, code)) {
    return mount_memory(path, "size=0,mode=755");
  }
  return ::mount((kOwn / "empty").c_str(), path.c_str(), nullptr, MS_BIND, nullptr) == 0
             ? Result<void>()
             : system_error(path.string());
}

/// What makes it look like a machine of its own: processes, memory, home, identity.
Result<void> furnish(const LocalMachine& machine) {
  if (!own_mounts() || ::mount("proc", "/proc", "proc", 0, nullptr) != 0 ||
      ::sethostname(machine.name.data(), machine.name.size()) != 0) {
    return system_error("a machine's own /proc");
  }
  TRY_ASSIGN(const std::string keys, read_file(machine.keys / "login.pub"));
  TRY_ASSIGN(const std::string host_key, read_file(machine.keys / (machine.name + "_key")));
  const bool has_image = !machine.image.empty();
  TRY(has_image ? enter_image(machine.image, machine.keys) : Result<void>());
  for (const auto& [where, options] :
       {std::pair<const char*, std::string>{"/run", "mode=755"},
        {"/tmp", "mode=1777"},
        {"/dev/shm", "mode=1777"},
        {"/home", fmt::format("mode=755,size={}m", machine.home_mib)}}) {
    TRY(mount_memory(where, options));
  }
  write_text(kOwn / "authorized_keys", keys, 0644);
  write_text(kOwn / "host_key", host_key, 0600);
  write_text(kOwn / "empty", "", 0644);
  // All of /etc: a file that is mounted on /etc/passwd alone is gone once the host replaces its
  // own.
  std::error_code code;
  fs::copy("/etc", kOwn / "etc", fs::copy_options::recursive | fs::copy_options::copy_symlinks,
           code);
  if (code) {
    return system_error("a machine's own /etc", code.value());
  }
  std::ofstream(kOwn / "etc" / "passwd", std::ios::app)
      << fmt::format("{0}:*:{1}:{1}::/home/{0}:/bin/sh\n", kUser, kUserId);
  // Network faults run nft through sudo, as on real machines. sudo resolves the host name.
  write_text(
      kOwn / "etc/sudoers",
      fmt::format("{} ALL=(root) NOPASSWD: {}\n", kUser, has_image ? "ALL" : "/usr/sbin/nft"),
      0440);
  write_text(kOwn / "etc/hosts",
             fmt::format("127.0.0.1 localhost\n{} {}\n", machine.address, machine.name), 0644);
  write_text(
      "/run/cloud-init/instance-data.json",
      fmt::format(R"({{"v1": {{"instance_id": "i-local-{}", "availability_zone": "local"}}}})",
                  machine.name),
      0644);
  const std::string home = std::string("/home/") + kUser;
  if (::mkdir("/run/sshd", 0755) != 0 || ::mkdir(home.c_str(), 0755) != 0 ||
      ::chown(home.c_str(), kUserId, kUserId) != 0 ||
      ::mount((kOwn / "etc").c_str(), "/etc", nullptr, MS_BIND, nullptr) != 0) {
    return system_error("a machine's own user");
  }
  for (const std::string& path : machine.hides) {
    TRY(hide(path));
  }
  return has_image ? drop_host_capabilities() : Result<void>();
}

std::vector<std::string> sshd_command(const LocalMachine& machine) {
  std::vector<std::string> command{"/usr/sbin/sshd", "-D", "-e", "-f", "/dev/null"};
  // The default, post-quantum key exchange costs far more CPU time. This traffic stays on the host.
  const std::vector<std::string> options{
      fmt::format("ListenAddress={}:{}", machine.address, kSshPort),
      fmt::format("HostKey={}/host_key", kOwn.string()),
      fmt::format("AuthorizedKeysFile={}/authorized_keys .ssh/authorized_keys", kOwn.string()),
      fmt::format("AllowUsers={}", kUser),
      "PasswordAuthentication=no",
      "UsePAM=no",
      "KexAlgorithms=curve25519-sha256",
      "StrictModes=no",
      "PidFile=none",
      "MaxSessions=64",
      "MaxStartups=64"};
  for (const std::string& option : options) {
    command.insert(command.end(), {"-o", option});
  }
  return command;
}

/// The machine's first process: starts sshd, and reaps what is orphaned. Its end is the
/// machine's.
int be_first_process(const LocalMachine& machine) {
  (void)::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (auto furnished = furnish(machine); !furnished) {
    fmt::print(stderr, "{}\n", furnished.error());
    return 1;
  }
  const std::vector<std::string> command = sshd_command(machine);
  const pid_t sshd = ::fork();
  if (sshd == 0) {
    ::execv(command[0].c_str(), exec_vector(command).data());
    ::_exit(127);
  }
  while (!net::connect_to({.host = machine.address, .port = kSshPort}, 1s)) {
    if (::waitpid(sshd, nullptr, WNOHANG) != 0) {
      return 1;  // It said why on standard error.
    }
    std::this_thread::sleep_for(10ms);
  }
  print_ready();
  while (::waitpid(-1, nullptr, 0) != sshd) {
  }
  return 0;
}

/// The process that holds the bridge. Prints a ready line.
Result<int> hold_network() {
  TRY_ASSIGN(const auto own, NetworkNamespace::create());
  TRY(own.configure(
      "ip", fmt::format("link add {0} type bridge forward_delay 0\naddr add {1}1/24 dev {0}\n"
                        "link set {0} up\n",
                        kBridge, kNetwork)));
  TRY(own.enter());
  print_ready();
  while (true) {
    ::pause();
  }
}

/// The process of one machine. Prints a ready line once its sshd answers.
Result<int> hold_machine(const LocalMachine& machine) {
  TRY(join_network(machine));
  if (::unshare(CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWUTS | CLONE_NEWIPC) != 0) {
    return system_error("a machine's namespaces");
  }
  const pid_t first = ::fork();
  if (first == 0) {
    ::_exit(be_first_process(machine));
  }
  int status = 1;
  (void)TEMP_FAILURE_RETRY(::waitpid(first, &status, 0));
  return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}

fs::path local_directory(const fs::path& env_file) { return fleet_directory(env_file) / "local"; }

/// The network and the machines are jobs, with their folders beside the keys.
Jobs jobs_of(const fs::path& env_file, const fs::path& program) {
  return {fleet_directory(env_file) / "machines", program};
}

class LocalFleetStart {
 public:
  explicit LocalFleetStart(const LocalFleetOptions& options)
      : options_(options),
        directory_(local_directory(options.env_file)),
        jobs_(jobs_of(options.env_file, options.program)) {}

  Result<Inventory> run() {
    describe();
    TRY(prepare());
    TRY(make_keys());
    auto started = start_all();
    for (const Json& job : jobs_.list()) {
      const std::string name = job.at("name");
      const auto done = started ? jobs_.order(name, "release", nullptr) : jobs_.stop(name);
      started = started && !done ? done.failure() : started;
    }
    TRY(started);
    return inventory_;
  }

 private:
  void describe() {
    inventory_.topology = kTopology;
    inventory_.is_managed = !options_.image.empty();
    inventory_.directory = fleet_directory(options_.env_file);
    for (int i = 0; i < kNodes + options_.clients; ++i) {
      const std::string name = i < kNodes    ? fmt::format("node{}", i)
                               : i == kNodes ? "client"
                                             : fmt::format("client{}", i - kNodes + 1);
      const std::string address = fmt::format("{}{}", kNetwork, kFirstAddress + i);
      const Machine machine{.name = name,
                            .address = address,
                            .inside = address,
                            .instance = "i-local-" + name,
                            .zone = "local"};
      (i < kNodes    ? inventory_.nodes.emplace_back()
       : i == kNodes ? inventory_.client
                     : inventory_.more_clients.emplace_back()) = machine;
    }
    inventory_.ssh_user = kUser;
    inventory_.ssh_key = (directory_ / "login").string();
    inventory_.ssh_options = {
        "-o", "ProxyUseFdpass=yes", "-o",
        fmt::format("ProxyCommand={} host connect {} %h %p", shell_word(options_.program.string()),
                    shell_word((directory_.parent_path() / "machines").string()))};
  }

  Result<void> prepare() {
    if (::getuid() != 0) {
      return Error::unsupported(
          "a local fleet needs root: it makes network and process namespaces");
    }
    if (options_.image.empty()) {
      TRY(find_program("sshd"));
    } else {
      TRY(check_image(options_.image));
    }
    for (const char* program : {"ssh", "ssh-keygen", "ip"}) {
      TRY(find_program(program));
    }
    for (const std::string& path : options_.hides) {
      if (::access(path.c_str(), F_OK) != 0) {
        return system_error("--hide " + path);
      }
    }
    for (const Json& job : jobs_.list()) {
      if (job.at("state") == "running") {
        return Error::conflict("a local fleet is already running")
            .advise("`raftperf fleet local down` ends it");
      }
    }
    TRY(remove_tree(directory_));
    TRY(remove_tree(directory_.parent_path() / "machines"));
    std::error_code code;
    fs::create_directories(directory_, code);
    return code ? system_error(directory_, code.value()) : Result<void>();
  }

  Result<void> make_keys() {
    std::vector<std::string> files{"login"};
    for (const Machine& machine : inventory_.machines()) {
      files.push_back(machine.name + "_key");
    }
    for (const std::string& file : files) {
      const auto made = output_of({"ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "raftperf",
                                   "-f", (directory_ / file).string()});
      if (!made) {
        return made.failure().prefixed("ssh-keygen: ");
      }
    }
    return {};
  }

  /// As known before the first connection, which `accept-new` could not be surer of.
  Result<void> know_host_keys() {
    std::string lines;
    for (const Machine& machine : inventory_.machines()) {
      std::ifstream input(directory_ / (machine.name + "_key.pub"));
      std::string line;
      std::getline(input, line);
      lines += fmt::format("{} {}\n", machine.address, line);
    }
    return write_file(inventory_.directory / "known_hosts", lines);
  }

  /// A process of this program that lives until `local down`, or ends with us if we are killed.
  Result<Json> start_job(const std::string& name, const std::string& kind, Json about) {
    about["keys"] = directory_.string();
    return jobs_.start(
        {.name = name,
         .run_token = new_run_token(),
         .command = {options_.program.string(), "host", kind, json_text(about, -1)},
         .limit = options_.limit,
         .grace = kStopGrace,
         .patience = kReadyTimeout,
         .data = name == kNetworkName ? directory_ : fs::path(),  // The keys go with the network.
         .address = "127.0.0.1",
         .word = token_text(new_run_token()),
         .owner = this_owner()},
        options_.interrupted);
  }

  Result<void> start_all() {
    TRY_ASSIGN(const Json network, start_job(kNetworkName, kNetworkName, Json::object()));
    std::vector<std::string> hides{fs::absolute(options_.root)};
    for (const std::string& path : options_.hides) {
      hides.push_back(fs::absolute(path));
    }
    const std::vector<Machine> machines = inventory_.machines();
    TRY(first_error(at_once(machines.size(), [&](std::size_t i) {
      return start_job(
          machines[i].name, "machine",
          {{"name", machines[i].name},
           {"address", machines[i].address},
           {"network", network.at("pid")},
           {"home_mib", options_.home_mib},
           {"image", options_.image.empty() ? "" : fs::absolute(options_.image).string()},
           {"hides", hides}});
    })));
    TRY(write_fleet_part(options_.env_file, options_.root, to_text(inventory_)));
    return know_host_keys();
  }

  const LocalFleetOptions& options_;
  const fs::path directory_;
  const Jobs jobs_;
  Inventory inventory_;
};

/// Hands `fd` to the process at the other end of a Unix socket.
bool pass_descriptor(int socket, int fd) {
  char byte = 0;
  iovec data{.iov_base = &byte, .iov_len = 1};
  alignas(cmsghdr) char control[CMSG_SPACE(sizeof fd)] = {};
  msghdr message{};
  message.msg_iov = &data;
  message.msg_iovlen = 1;
  message.msg_control = control;
  message.msg_controllen = sizeof control;
  cmsghdr* header = CMSG_FIRSTHDR(&message);
  header->cmsg_level = SOL_SOCKET;
  header->cmsg_type = SCM_RIGHTS;
  header->cmsg_len = CMSG_LEN(sizeof fd);
  std::memcpy(CMSG_DATA(header), &fd, sizeof fd);
  return ::sendmsg(socket, &message, 0) == 1;
}

}  // namespace

Result<Inventory> local_fleet_up(const LocalFleetOptions& options) {
  return LocalFleetStart(options).run();
}

Result<void> local_fleet_down(const fs::path& env_file, const fs::path& root) {
  const Jobs jobs = jobs_of(env_file, "");
  for (const Json& job : jobs.list()) {
    TRY(jobs.stop(job.at("name")));
  }
  TRY(remove_tree(fleet_directory(env_file) / "machines"));
  TRY(remove_tree(local_directory(env_file)));
  const auto described = read_inventory(env_file, root);
  // By now .env may describe a fleet elsewhere.
  const bool is_described = described && described->topology == kTopology;
  return is_described ? write_fleet_part(env_file, root, "") : Result<void>();
}

Result<int> local_fleet_connect(const fs::path& jobs, const net::Endpoint& machine) {
  const auto process = JobFolder(jobs / kNetworkName).process("program");
  if (!process || !is_running(*process)) {
    return Error::not_found("the local fleet is not up")
        .advise("`raftperf fleet local up` starts one");
  }
  TRY_ASSIGN(const auto network, network_of(process->pid));
  TRY(network.enter());
  TRY_ASSIGN(const FileDescriptor connection, net::connect_to(machine, 5s));
  // ssh waits in its own way, and expects a socket that blocks.
  (void)::fcntl(connection.get(), F_SETFL, 0);
  return pass_descriptor(1, connection.get()) ? 0 : 1;
}

Result<int> local_fleet_process(const std::string& kind, const std::string& about) {
  if (kind == kNetworkName) {
    return hold_network();
  }
  LocalMachine machine;
  try {
    const Json spec = Json::parse(about);
    machine = {.name = spec.at("name"),
               .address = spec.at("address"),
               .network = spec.at("network"),
               .home_mib = spec.at("home_mib"),
               .hides = spec.at("hides"),
               .keys = spec.at("keys").get<std::string>(),
               .image = spec.value("image", "")};
  } catch (const Json::exception&) {
    return Error::invalid(
        "raftperf: host machine: this is for `raftperf fleet local up`, which describes "
        "a machine as JSON");
  }
  return hold_machine(machine);
}

}  // namespace raftperf::cluster
