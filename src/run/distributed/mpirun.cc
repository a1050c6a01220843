// SPDX-License-Identifier: Apache-2.0
#include "distributed/mpirun.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdlib>
#include <sstream>

#include "base/prefixed.h"
#include "distributed/listen_address.h"
#include "host/directories.h"
#include "host/process.h"
#include "host/shell_text.h"
#include "net/socket.h"

namespace raftperf::run {
namespace {

// Open MPI runs this in place of ssh, with the host and the command. The user's SSH configuration
// applies, except that the question about a new host key, which nobody could answer, is answered
// with yes. ssh adds a new key to its first file and accepts a key from any, so ours is left out if
// the user knows the host. The remote processes listen on the address that ssh has reached.
constexpr const char* kLoginScript = R"sh(
host=$1
shift
settings=$("$ssh" -GT "$host") || exit
setting() { printf '%s\n' "$settings" | sed -n "s/^$1 //p"; }
policy=$(setting stricthostkeychecking) files=$(setting userknownhostsfile) name=$(setting hostname)
[ "$(setting port)" = 22 ] || name="[$name]:$(setting port)"
[ -z "$(setting hostkeyalias)" ] || name=$(setting hostkeyalias)
[ "$policy" != true ] || ours=/dev/null
for file in $files $(setting globalknownhostsfile); do
  if ssh-keygen -F "$name" -f "$file" >/dev/null 2>&1; then ours=/dev/null; fi
done
[ "$policy" != ask ] || [ "$ours" = /dev/null ] || policy=accept-new
mkdir -p "${ours%/*}"
exec "$ssh" -4Tx -o BatchMode=yes -o UpdateHostKeys=no -o "StrictHostKeyChecking=$policy" \
  -o "UserKnownHostsFile=\"$(printf %s "$ours" | sed 's/%/%%/g')\" ${files#none}" "$host" \
  "reached=\${SSH_CONNECTION#* * }; export $variable=\${reached%% *} LD_PRELOAD=$library;" "$@"
)sh";

Result<FileDescriptor> login_script(const std::string& library) {
  TRY_ASSIGN(const auto state, cluster::state_directory());
  TRY_ASSIGN(const auto ssh, cluster::find_program("ssh"));  // mpirun changes PATH.
  FileDescriptor script(::memfd_create("login", MFD_CLOEXEC));
  const std::string text =
      fmt::format("ssh={} ours={} variable={} library={}{}", cluster::shell_word(ssh),
                  cluster::shell_word((state / "known_hosts").string()), kListenAddressVariable,
                  cluster::shell_word(cluster::shell_word(library)), kLoginScript);
  if (const int code = write_all(script.get(), text); code != 0) {
    return system_error("the script that starts the clients", code);
  }
  return script;
}

/// The name or address for which `machine` stands in the user's SSH configuration.
Result<std::string> ssh_host_name(const std::string& machine) {
  TRY_ASSIGN(const auto settings, cluster::output_of({"ssh", "-GT", machine}));
  std::istringstream lines(settings);
  for (std::string key, value; lines >> key && std::getline(lines >> std::ws, value);) {
    if (key == "hostname") {
      return value;
    }
  }
  return machine;
}

/// This machine's IPv4 address on the route to `host`. Nothing is sent.
Result<std::string> own_address_towards(const net::Endpoint& host) {
  TRY_ASSIGN(const auto addresses, net::resolve(host));
  for (const net::SocketAddress& to : addresses) {
    const FileDescriptor socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
    net::SocketAddress own{.storage = {}, .length = sizeof own.storage};
    if (::connect(socket.get(), reinterpret_cast<const sockaddr*>(&to.storage), to.length) == 0 &&
        ::getsockname(socket.get(), reinterpret_cast<sockaddr*>(&own.storage), &own.length) == 0) {
      return net::literal(own).host;
    }
  }
  return Error::io("no IPv4 route to {}", host.host).advise("the clients must reach each other");
}

/// The address at which the other machines reach this one; loopback if there are none.
Result<std::string> listen_address(const ClientHosts& hosts) {
  constexpr std::uint16_t kAnyPort = 22;
  for (const std::string& machine : hosts.machines) {
    if (!net::is_this_machine({.host = machine, .port = kAnyPort})) {
      TRY_ASSIGN(const auto name, ssh_host_name(machine));
      if (const net::Endpoint host{.host = name, .port = kAnyPort}; !net::is_this_machine(host)) {
        return own_address_towards(host);
      }
    }
  }
  return std::string("127.0.0.1");
}

Result<std::string> bind_library(const ClientHosts& hosts) {
  const std::string path = std::filesystem::absolute(hosts.program.parent_path() / kBindPlugin);
  if (!std::filesystem::exists(path)) {
    return Error::not_found("{} is missing", path)
        .advise("in raftperf's source directory, run: make mpi");
  }
  if (path.find_first_of(" :") != std::string::npos) {
    return Error::io("LD_PRELOAD cannot name {}", path)
        .advise("move raftperf to a path without a space or a colon");
  }
  return path;
}

}  // namespace

Result<Mpirun> prepare_mpirun(const ClientHosts& hosts) {
  TRY_ASSIGN(const auto library, prefixed("--client-hosts: ", bind_library(hosts)));
  TRY_ASSIGN(const auto address, prefixed("--client-hosts: ", listen_address(hosts)));
  // The path includes the directory, in which the other machines have Open MPI too.
  TRY_ASSIGN(const auto program, cluster::find_program("mpirun"));
  const char* preloaded = std::getenv("LD_PRELOAD");
  Mpirun mpirun{
      .arguments = {program, "--oversubscribe", "--bind-to", "none", "-n",
                    std::to_string(hosts.count)},
      // Whoever measures as root has chosen that already.
      .environment = {{"OMPI_ALLOW_RUN_AS_ROOT", "1"},
                      {"OMPI_ALLOW_RUN_AS_ROOT_CONFIRM", "1"},
                      {kListenAddressVariable, address},
                      {"LD_PRELOAD", preloaded == nullptr ? library : library + ":" + preloaded}},
      .login_script = {}};
  // A machine's own Open MPI may be configured for another network.
  std::map<std::string, std::string> settings{
      {"pml", "ob1"}, {"btl", "self,vader,tcp"}, {"mpi_yield_when_idle", "1"}};
  if (!hosts.machines.empty()) {
    TRY_ASSIGN(mpirun.login_script, login_script(library));
    settings["plm_rsh_agent"] =
        fmt::format("sh /proc/{}/fd/{}", ::getpid(), mpirun.login_script.get());
    settings["plm_rsh_no_tree_spawn"] = "1";  // Only this machine has the script.
    mpirun.arguments.insert(
        mpirun.arguments.end(),
        {"--map-by", "node", "--host", fmt::format("{}", fmt::join(hosts.machines, ","))});
  }
  for (const auto& [name, value] : settings) {
    mpirun.arguments.insert(mpirun.arguments.end(), {"--mca", name, value});
  }
  mpirun.arguments.insert(mpirun.arguments.end(), {hosts.program.string(), "client"});
  return mpirun;
}

}  // namespace raftperf::run
