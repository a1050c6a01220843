// SPDX-License-Identifier: Apache-2.0
#include "systems/braft/server/groups.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <thread>

#include "base/files.h"
#include "wire/cpp/ledger.h"

namespace raftperf::braft_server {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

bool sync_path(const std::filesystem::path& path) {
  const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return file.valid() && ::fsync(file.get()) == 0;
}

Result<void> write_durably(const std::filesystem::path& path, const std::string& text) {
  const std::filesystem::path partial = path.string() + ".partial";
  TRY(write_file(partial, text));
  const bool is_stored = sync_path(partial) && ::rename(partial.c_str(), path.c_str()) == 0 &&
                         sync_path(path.parent_path());
  return is_stored ? Result<void>() : Error::io("cannot store {}", path.string());
}

void exit_unless(const Result<void>& done) {
  if (!done) {
    fmt::print(stderr, "raftperf-braft-server: {}\n", done.error());
    std::_Exit(1);
  }
}

}  // namespace

Groups::Groups(Options options) : options_(std::move(options)) {
  first_ =
      replicas_.emplace_back(std::make_unique<Replica>(options_, 0, active_, under_way_)).get();
}

Result<void> Groups::start() {
  std::uint32_t count = 0;
  std::uint32_t active = 0;
  const bool has_run = static_cast<bool>(std::ifstream(counts_file()) >> count >> active);
  active_ = has_run ? active : 1;  // The first group's ledger depends on it.
  TRY(first_->start());
  return has_run ? want(count, active) : Result<void>();
}

std::vector<Replica*> Groups::started(std::size_t at_most) {
  const std::lock_guard lock(mutex_);
  std::vector<Replica*> found(std::min(at_most, replicas_.size()));
  for (std::size_t group = 0; group < found.size(); ++group) {
    found[group] = replicas_[group].get();
  }
  return found;
}

Replica* Groups::active(std::uint64_t group) {
  const std::lock_guard lock(mutex_);
  return group < active_ && group < replicas_.size() ? replicas_[group].get() : nullptr;
}

Replica* Groups::route(const wire::Frame& request) {
  const std::uint32_t count = active_;
  if (count == 1) {
    return first_;
  }
  if (!leads_active_) {
    return nullptr;
  }
  if (request.kind != wire::Kind::kAppend) {
    return active(wire::load<std::uint64_t>(request.body.data()) % count);
  }
  const auto number = wire::write_number(request.body);
  return active((number ? *number : ++unkeyed_) % count);
}

Replica::Status Groups::status() {
  Replica::Status sum = first_->status();
  if (sum.role == wire::Role::kLeader && active_ > 1 && !leads_active_) {
    sum.role = wire::Role::kCandidate;
    sum.leader = wire::kNoNode;
  }
  for (Replica* replica : started(active_)) {
    const Replica::Status each = replica == first_ ? Replica::Status() : replica->status();
    sum.commit_index += each.commit_index;
    sum.applied_index += each.applied_index;
    sum.operation_count += each.operation_count;
    sum.checksum += each.checksum;
  }
  return sum;
}

wire::GroupLeaders Groups::leaders() {
  wire::GroupLeaders list{.active = active_};
  for (Replica* replica : started(wire::kGroupsMax)) {
    const std::int32_t leader = replica->believed_leader();
    const bool agrees = std::cmp_equal(leader, options_.node) == replica->is_leader();
    list.leaders.push_back(agrees && leader != wire::kNoNode ? static_cast<std::uint8_t>(leader)
                                                             : wire::kNoLeader);
  }
  return list;
}

Result<void> Groups::want(std::uint32_t count, std::uint32_t active) {
  const std::lock_guard lock(mutex_);
  if (count < wanted_ || count > wire::kGroupsMax || active < 1 || active > wire::kGroupsMax) {
    return Error::invalid("the count must be from {0} to {1}, and active from 1 to {1}", wanted_,
                          wire::kGroupsMax);
  }
  if (is_count_given_ && active != active_) {
    return Error::invalid("active is {}, and cannot change", active_.load());
  }
  wanted_ = count;
  active_ = active;
  is_count_given_ = true;
  std::thread([this, count] { start_up_to(count); }).detach();
  return {};
}

void Groups::start_up_to(std::uint32_t count) {
  const std::lock_guard starting(starting_);
  auto group = static_cast<std::uint32_t>(started(wire::kGroupsMax).size());
  exit_unless(
      write_durably(counts_file(), fmt::format("{} {}\n", std::max(count, group), active_.load())));
  if (active_ > 1) {
    std::call_once(gathering_, [this] { std::thread([this] { gather_leaders(); }).detach(); });
  }
  for (; group < count; ++group) {
    auto replica = std::make_unique<Replica>(options_, group, active_, under_way_);
    exit_unless(replica->start());
    const std::lock_guard lock(mutex_);
    replicas_.push_back(std::move(replica));
  }
}

void Groups::spread_leaders() {
  std::thread([this, all = started(wire::kGroupsMax)] {
    for (std::size_t group = active_; group < all.size(); ++group) {
      if (const auto to = static_cast<std::uint32_t>(group % options_.nodes.size());
          to != options_.node && all[group]->is_leader()) {
        all[group]->transfer_leader(to);  // The client asks again if the leaders are not spread.
      }
    }
  }).detach();
}

/// Keeps transferring the active groups that this node leads to the leader of group 0.
void Groups::gather_leaders() {
  std::vector<Clock::time_point> next_transfer(active_);
  for (;; std::this_thread::sleep_for(20ms)) {
    const std::vector<Replica*> all = started(active_);
    leads_active_ = std::cmp_equal(std::ranges::count_if(all, &Replica::is_leader), active_.load());
    const std::int32_t to = first_->other_leader();
    for (std::size_t group = 1; group < all.size() && to != wire::kNoNode; ++group) {
      if (!all[group]->is_leader() || Clock::now() < next_transfer[group]) {
        continue;
      }
      // A transfer to a leader that has just died would block the group for an election timeout.
      if (!net::connect_to(options_.nodes.at(static_cast<std::size_t>(to)), 500ms)) {
        break;
      }
      next_transfer[group] = Clock::now() + 500ms;
      all[group]->transfer_leader(static_cast<std::uint32_t>(to));
    }
  }
}

}  // namespace raftperf::braft_server
