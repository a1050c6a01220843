// SPDX-License-Identifier: Apache-2.0
#include "host/packet_filter.h"

#include <fmt/format.h>
#include <sys/socket.h>
#include <unistd.h>

#include <sstream>

#include "base/fork.h"
#include "net/socket.h"

namespace raftperf::cluster {
namespace {

constexpr int kAll = 1000;
// nft takes commands until its input ends. The deletion is for a table that it does not own.
constexpr const char* kHelper = R"(trap '' PIPE TERM HUP
table=$1; shift
"$@" -i
"$@" "delete table inet $table" >/dev/null 2>&1
exit 0)";

/// Only resolved addresses reach nft, never the caller's text.
Result<std::string> rules_for(const std::string& table, const std::vector<std::string>& sources,
                              int per_mille) {
  // On input: a drop on output would tell the sender at once, which a real network does not.
  std::string rules = fmt::format(
      "add counter inet {0} dropped; "
      "add chain inet {0} incoming {{ type filter hook input priority -300; }}",
      table);
  const std::string share =
      per_mille < kAll ? fmt::format("numgen random mod {} < {}", kAll, per_mille) : "";
  for (const std::string& source : sources) {
    TRY_ASSIGN(const auto addresses, net::resolve({.host = source, .port = 1}));
    for (const net::SocketAddress& address : addresses) {
      rules += fmt::format("; add rule inet {} incoming {} saddr {} {} counter name dropped drop",
                           table, address.storage.ss_family == AF_INET6 ? "ip6" : "ip",
                           net::literal(address).host, share);
    }
  }
  return rules;
}

}  // namespace

Result<std::vector<std::string>> PacketFilter::find_command() {
  TRY_ASSIGN(const std::string nft, find_program("nft"));
  if (output_of({nft, "list tables"})) {
    return std::vector<std::string>{nft};
  }
  if (output_of({"sudo", "-n", nft, "list tables"})) {
    return std::vector<std::string>{"sudo", "-n", nft};
  }
  return Error::io("cannot run nft").advise("allow it through passwordless sudo");
}

Result<std::unique_ptr<PacketFilter>> PacketFilter::install(const std::vector<std::string>& command,
                                                            const std::vector<std::string>& sources,
                                                            int per_mille) {
  auto filter = std::make_unique<PacketFilter>();
  filter->command_ = command;
  filter->table_ = "raftperf_" + token_text(new_run_token());
  TRY_ASSIGN(const std::string rules, rules_for(filter->table_, sources, per_mille));
  if (!filter->start_helper(
          fmt::format("add table inet {} {{ flags owner; }}; {}", filter->table_, rules))) {
    TRY(filter->start_helper(fmt::format("add table inet {}; {}", filter->table_, rules)));
  }
  return filter;
}

Result<void> PacketFilter::start_helper(const std::string& rules) {
  std::vector<std::string> arguments{"sh", "-c", kHelper, "sh", table_};
  arguments.insert(arguments.end(), command_.begin(), command_.end());
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
    return system_error("socketpair");
  }
  connection_.reset(ends[0]);
  FileDescriptor theirs(ends[1]);
  TRY_ASSIGN(helper_, Process::start({.arguments = arguments,
                                      .environment = {{"HOME", "/dev/null"}},  // No history file.
                                      .working_directory = "/",
                                      .streams = {ends[1], ends[1], ends[1]}}));
  theirs.reset();
  const std::string lines = fmt::format("{}\nlist counter inet {} dropped\n", rules, table_);
  (void)::send(connection_.get(), lines.data(), lines.size(), MSG_NOSIGNAL);
  std::string said;
  while (said.find("Error") == std::string::npos) {
    char buffer[512];
    const ssize_t got = TEMP_FAILURE_RETRY(::read(connection_.get(), buffer, sizeof buffer));
    if (got <= 0) {
      break;
    }
    said.append(buffer, static_cast<std::size_t>(got));
    if (said.find("packets") != std::string::npos) {
      return {};
    }
  }
  said += end_helper();
  const std::size_t error = said.find("Error");
  said.erase(0, error == std::string::npos ? 0 : error);
  return Error::io("nft: " + said.substr(0, said.find('\n')));
}

std::string PacketFilter::end_helper() {
  (void)::shutdown(connection_.get(), SHUT_WR);
  const auto said = read_all(connection_.get(), "nft");
  if (!helper_->ended(std::chrono::seconds(10)) || helper_->exit_status()->code != 0) {
    (void)run("delete");
  }
  helper_->reap();
  helper_.reset();
  return said ? *said : "";
}

Result<std::string> PacketFilter::run(std::string_view verb) const {
  std::vector<std::string> arguments = command_;
  arguments.push_back(fmt::format("{} table inet {}", verb, table_));
  return output_of(arguments);
}

Result<std::uint64_t> PacketFilter::remove() {
  if (!helper_) {
    return Error::io("the packet filter is not installed");
  }
  const auto listing = run("list");
  (void)end_helper();
  if (run("list")) {
    return Error::io("cannot delete the nftables table")
        .advise("check `nft list tables` on the node");
  }
  if (!listing) {
    return Error::io("the nftables table was removed before the end of the fault");
  }
  std::istringstream words(*listing);
  for (std::string word; words >> word && word != "packets";) {
  }
  std::uint64_t dropped = 0;
  words >> dropped;
  return dropped;
}

}  // namespace raftperf::cluster
