// SPDX-License-Identifier: Apache-2.0
#include "host/node_faults.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/mount.h>

#include <algorithm>
#include <iterator>
#include <sstream>

#include "host/full_disk.h"
#include "host/keeper_client.h"
#include "host/namespaces.h"
#include "host/packet_filter.h"
#include "host/process.h"

namespace raftperf::cluster {
namespace {

constexpr std::size_t kActiveMax = 256;

/// Ends the connection about ten seconds after the client's machine has disappeared.
void detect_lost_client(const FileDescriptor& connection) {
  const int on = 1;
  const int probes = 10;
  (void)::setsockopt(connection.get(), SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  (void)::setsockopt(connection.get(), IPPROTO_TCP, TCP_KEEPIDLE, &on, sizeof on);
  (void)::setsockopt(connection.get(), IPPROTO_TCP, TCP_KEEPINTVL, &on, sizeof on);
  (void)::setsockopt(connection.get(), IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof probes);
}

/// The job with another server executable.
Result<JobSpec> with_executable(JobSpec spec, const std::string& name) {
  const auto program = find_program(name);
  if (!program || !is_program(*program)) {
    return Error::not_found(name + " is not an executable file on the node's machine");
  }
  bool is_used = false;
  const auto replace = [&](std::string& text) {
    if (!spec.executable.empty() && text.ends_with(spec.executable)) {
      text.replace(text.size() - spec.executable.size(), spec.executable.size(), *program);
      is_used = true;
    }
  };
  std::ranges::for_each(spec.command, replace);
  std::ranges::for_each(spec.join_command, replace);
  for (auto& variable : spec.environment) {
    replace(variable.second);
  }
  if (!is_used) {
    return Error::unsupported("the node's start command does not use {executable}");
  }
  spec.executable = *program;
  return spec;
}

}  // namespace

Result<void> NodeFaults::prepare(const JobSpec& spec) {
  if (!spec.network.empty()) {
    TRY_ASSIGN(const auto network, NetworkNamespace::open(spec.network));
    TRY(network.enter());
  }
  spec_ = &spec;
  may_filter_ = spec.faults.packet_filter;
  if (spec.faults.sync_delay) {
    syncs_.emplace();
  }
  return spec.faults.volatile_disk ? disk_.emplace(spec.data).create()
         : spec.faults.own_disk
             ? mount_own_tmpfs(spec.faults.server_directory(spec.data), spec.faults.nodes_here)
             : Result<void>();
}

Result<void> NodeFaults::launch(const std::function<Result<void>()>& start) {
  return syncs_ ? syncs_->launch(start) : start();
}

Result<void> NodeFaults::find_nft() {
  if (!may_filter_) {
    return Error::unsupported("the node shares the host's network, which raftperf does not change");
  }
  if (nft_.empty()) {
    TRY_ASSIGN(nft_, PacketFilter::find_command());
  }
  return {};
}

Result<NodeFaults::Undo> NodeFaults::trap_syncs(SyncTrap::Fate fate, std::int64_t spared) {
  if (!syncs_->trap().set(fate, static_cast<std::uint64_t>(spared))) {
    return Error::conflict("another fault has the node's syncs");
  }
  return Undo([this] {
    syncs_->trap().clear();
    return syncs_->trap().met();
  });
}

Result<NodeFaults::Undo> NodeFaults::fill_disk() {
  TRY_ASSIGN(const FullDisk full, FullDisk::fill(spec_->faults.server_directory(spec_->data)));
  return Undo([full]() -> Result<std::uint64_t> {
    TRY_ASSIGN(const bool was_needed, full.free());
    return std::uint64_t{was_needed};
  });
}

std::optional<Result<NodeFaults::Undo>> NodeFaults::apply_to_syncs(const std::string& verb,
                                                                   std::int64_t amount) {
  if (verb == "delay-syncs" && amount > 0) {
    const std::uint64_t before = syncs_->delayed_calls();
    syncs_->add(std::chrono::nanoseconds(amount));
    return Undo([this, amount, before] {
      syncs_->add(std::chrono::nanoseconds(-amount));
      return syncs_->delayed_calls() - before;
    });
  }
  if (verb == "limit-syncs" && amount > 0) {
    syncs_->set_concurrency(static_cast<std::uint64_t>(amount));
    return Undo([this] {
      syncs_->set_concurrency(0);
      return std::uint64_t{0};
    });
  }
  if (verb == "count-syncs" || verb == "time-syncs" || verb == "count-retries") {
    const auto total = verb == "count-syncs"  ? &SyncDelay::delayed_calls
                       : verb == "time-syncs" ? &SyncDelay::held_ns
                                              : &SyncDelay::retries;
    return Undo([this, total, before = (*syncs_.*total)()] { return (*syncs_.*total)() - before; });
  }
  if ((verb == "fail-syncs" || verb == "hold-syncs") && amount >= 0) {
    return trap_syncs(verb == "fail-syncs" ? SyncTrap::Fate::kFail : SyncTrap::Fate::kHold, amount);
  }
  if (verb == "unseen-syncs") {
    return Undo([this] { return std::uint64_t{syncs_->has_unseen_syncs() ? 1U : 0U}; });
  }
  if (verb == "fail-one-sync") {
    return trap_syncs(SyncTrap::Fate::kFailOnce, 0);
  }
  return std::nullopt;
}

Result<NodeFaults::Undo> NodeFaults::apply(const std::string& command) {
  std::istringstream words(command);
  std::string verb;
  std::int64_t amount = 0;
  words >> verb >> amount;
  if (verb == "drop" && amount > 0 && amount <= 1000) {
    TRY(find_nft());
    const std::vector<std::string> sources(std::istream_iterator<std::string>{words}, {});
    TRY_ASSIGN(const std::shared_ptr<PacketFilter> filter,
               PacketFilter::install(nft_, sources, static_cast<int>(amount)));
    return Undo([filter] { return filter->remove(); });
  }
  if (auto undo = syncs_ ? apply_to_syncs(verb, amount) : std::nullopt) {
    return *std::move(undo);
  }
  if (verb == "tear" && disk_) {
    TRY_ASSIGN(const std::uint64_t kept, disk_->tear_unsynced(static_cast<std::uint64_t>(amount)));
    return Undo([kept] { return kept; });
  }
  if (verb == "fill-disk" && spec_->faults.own_disk) {
    return fill_disk();
  }
  if (verb == "resume-later" || verb == "restart-later") {
    return Undo([action = verb == "resume-later" ? node_.resume : node_.restart] {
      action();
      return std::uint64_t{0};
    });
  }
  if ((verb == "use-executable" || verb == "check-executable") && command != verb) {
    TRY_ASSIGN(const JobSpec changed, with_executable(*spec_, command.substr(verb.size() + 1)));
    TRY(verb == "use-executable" ? node_.change_job(changed) : Result<void>());
    return Undo();
  }
  if (verb == "check-filter") {
    TRY(find_nft());
    return Undo();
  }
  if ((verb == "sync" || verb == "discard") && disk_) {
    TRY(verb == "sync" ? disk_->sync() : disk_->discard_unsynced());
    return Undo();
  }
  if (verb == "check-written" && command != verb && disk_) {
    TRY(disk_->check_written(command.substr(verb.size() + 1)));
    return Undo();
  }
  return Error::unsupported("the node was not started with support for this fault");
}

std::string NodeFaults::data_directory() const {
  if (spec_->data.empty()) {
    return "";
  }
  const std::string path = spec_->faults.server_directory(spec_->data);
  // A file system of the node's own is mounted only in this process's namespace.
  return spec_->faults.volatile_disk || spec_->faults.own_disk
             ? "/proc/" + std::to_string(::getpid()) + "/root" + path
             : path;
}

void NodeFaults::serve(const std::string& command, FileDescriptor connection) {
  if (command == "locate-data") {
    return tell(connection, data_directory());
  }
  auto undo =
      active_.size() < kActiveMax ? apply(command) : Error::conflict("too many active faults");
  tell(connection, undo ? std::string(kKeeperDone) : undo.error());
  if (undo && *undo) {
    detect_lost_client(connection);
    active_.push_back({std::move(connection), *std::move(undo)});
  }
}

void NodeFaults::watch(std::vector<pollfd>& waiting) const {
  for (const Active& fault : active_) {
    waiting.push_back({.fd = fault.connection.get(), .events = POLLIN, .revents = 0});
  }
}

void NodeFaults::undo_released() {
  std::erase_if(active_, [this](const Active& fault) {
    char line[64];
    const ssize_t got = ::recv(fault.connection.get(), line, sizeof line, MSG_DONTWAIT);
    if (got < 0 && errno == EAGAIN) {
      return false;
    }
    if (got > 0 && syncs_ && std::string_view(line, static_cast<std::size_t>(got)) == "count\n") {
      tell(fault.connection, std::to_string(syncs_->trap().met()));
      return false;
    }
    const auto affected = fault.undo();
    tell(fault.connection, affected ? std::to_string(*affected) : affected.error());
    return true;
  });
}

void NodeFaults::close() {
  active_.clear();
  disk_.reset();
  if (spec_ != nullptr && spec_->faults.own_disk) {
    (void)::umount2(spec_->faults.server_directory(spec_->data).c_str(), MNT_DETACH);
  }
}

}  // namespace raftperf::cluster
