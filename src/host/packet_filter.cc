// SPDX-License-Identifier: Apache-2.0
#include "host/packet_filter.h"

#include <fmt/format.h>

#include <sstream>

#include "base/fork.h"
#include "net/socket.h"

namespace raftperf::cluster {
namespace {

constexpr int kAll = 1000;
constexpr const char* kHelper = R"(trap '' PIPE TERM HUP
table=$1 rules=$2; shift 2
said=$("$@" "$rules" 2>&1 </dev/null) || { echo "-$said"; exit 1; }
printf +
read -r _
"$@" "list table inet $table"
"$@" "delete table inet $table")";

/// Only resolved addresses reach nft, never the caller's text.
Result<std::string> rules_for(const std::string& table, const std::vector<std::string>& sources,
                              int per_mille) {
  // On input: a drop on output would tell the sender at once, which a real network does not.
  std::string rules = fmt::format(
      "add table inet {0}; add counter inet {0} dropped; "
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
  return Error{"cannot run nft; allow it through passwordless sudo"};
}

Result<std::unique_ptr<PacketFilter>> PacketFilter::install(const std::vector<std::string>& command,
                                                            const std::vector<std::string>& sources,
                                                            int per_mille) {
  const std::string table = "raftperf_" + token_text(new_run_token());
  TRY_ASSIGN(const std::string rules, rules_for(table, sources, per_mille));
  std::vector<std::string> arguments{"sh", "-c", kHelper, "sh", table, rules};
  arguments.insert(arguments.end(), command.begin(), command.end());
  TRY_ASSIGN(Pipe input, make_pipe());
  TRY_ASSIGN(Pipe output, make_pipe());
  auto filter = std::make_unique<PacketFilter>();
  const int said = output.write_end.get();
  TRY_ASSIGN(filter->helper_, Process::start({.arguments = arguments,
                                              .working_directory = "/",
                                              .streams = {input.read_end.get(), said, said}}));
  output.write_end.reset();
  filter->input_ = std::move(input.write_end);
  filter->output_ = std::move(output.read_end);
  char outcome = 0;
  if (TEMP_FAILURE_RETRY(::read(filter->output_.get(), &outcome, 1)) != 1 || outcome != '+') {
    filter->input_.reset();
    TRY_ASSIGN(const std::string text, read_all(filter->output_.get(), "nft"));
    return Error{"nft: " + text.substr(0, text.find('\n'))};
  }
  return filter;
}

Result<std::uint64_t> PacketFilter::remove() {
  if (!helper_) {
    return Error{"the packet filter is not installed"};
  }
  input_.reset();
  const auto listing = read_all(output_.get(), "nft");
  const bool deleted =
      helper_->ended(std::chrono::seconds(10)) && helper_->exit_status()->code == 0;
  helper_->reap();
  helper_.reset();
  if (!listing || !deleted) {
    return Error{"cannot delete the nftables table; check `nft list tables` on the node"};
  }
  std::istringstream words(*listing);
  for (std::string word; words >> word && word != "packets";) {
  }
  std::uint64_t dropped = 0;
  words >> dropped;
  return dropped;
}

}  // namespace raftperf::cluster
