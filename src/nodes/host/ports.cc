// SPDX-License-Identifier: Apache-2.0
#include "host/ports.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <unistd.h>

#include <fstream>
#include <sstream>

#include "host/proc.h"
#include "host/proc_files.h"
#include "net/socket.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kListening = "0A";  // TCP_LISTEN, linux/include/net/tcp_states.h

struct Socket {
  std::string inode{};  ///< Empty if there is none.
  std::string uid{};
};

/// The inode of the socket that has a TCP port, of a listener before any other; "" if there is
/// none.
Socket find_socket(std::uint16_t port) {
  const std::string suffix = fmt::format(":{:04X}", port);
  Socket found;
  for (const char* table : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    std::ifstream file(table);
    for (std::string line; std::getline(file, line);) {
      std::istringstream words(line);
      std::string slot, local, remote, state, queues, timer, retransmits, uid, timeout, inode;
      words >> slot >> local >> remote >> state >> queues >> timer >> retransmits >> uid >>
          timeout >> inode;
      // Inode 0 is a connection without an owner, in TIME_WAIT: it hinders nobody.
      if (!words || !local.ends_with(suffix) || inode == "0") {
        continue;
      }
      if (state == kListening) {
        return {inode, uid};
      }
      found = found.inode.empty() ? Socket{inode, uid} : found;
    }
  }
  return found;
}

bool holds_socket(pid_t pid, const std::string& link_text) {
  const std::string directory = fmt::format("/proc/{}/fd", pid);
  const std::vector<int> descriptors = numbers_in(directory);
  return std::ranges::any_of(descriptors, [&](int descriptor) {
    std::error_code gone;
    return fs::read_symlink(fmt::format("{}/{}", directory, descriptor), gone) == link_text;
  });
}

}  // namespace

std::optional<PortOwner> find_port_owner(std::uint16_t port) {
  const std::string inode = find_socket(port).inode;
  if (inode.empty()) {
    return std::nullopt;
  }
  const std::string link_text = fmt::format("socket:[{}]", inode);
  for (const pid_t pid : all_pids()) {
    if (holds_socket(pid, link_text)) {
      return PortOwner{.pid = pid, .command = read_command(pid), .run_token = read_run_token(pid)};
    }
  }
  return PortOwner{};
}

bool port_is_free(const std::string& host, std::uint16_t port) {
  const auto addresses = net::resolve({.host = host, .port = port});
  if (!addresses || addresses->empty()) {
    return false;
  }
  // It does not listen: a copy in a child that another thread forks now would block the server.
  const net::SocketAddress& address = addresses->front();
  const FileDescriptor probe(::socket(address.storage.ss_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int on = 1;
  (void)::setsockopt(probe.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  return ::bind(probe.get(), reinterpret_cast<const sockaddr*>(&address.storage), address.length) ==
         0;
}

bool is_held_by_stranger(const std::string& host, std::uint16_t port, std::uint64_t run_token,
                         pid_t group) {
  const auto owner = port_is_free(host, port) ? std::nullopt : find_port_owner(port);
  if (!owner || owner->run_token == run_token ||
      (owner->pid > 0 && ::getpgid(owner->pid) == group)) {
    return false;
  }
  // A process of the run that is exiting has lost its command line and its descriptors before the
  // kernel closes its socket. Only the socket of another user can have a hidden, living owner.
  const Socket socket = find_socket(port);
  return !socket.inode.empty() &&
         (!owner->command.empty() || socket.uid != std::to_string(::geteuid()));
}

}  // namespace raftperf::cluster
