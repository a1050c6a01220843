// SPDX-License-Identifier: Apache-2.0
#include "systems/libraft/server/raft_node.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <limits>
#include <thread>
#include <utility>

#include "base/check.h"
#include "net/socket.h"

namespace raftperf::libraft {
namespace {

constexpr std::uint64_t kSnapshotLineEveryMs = 50;

wire::Role role_of(int state) noexcept {
  switch (state) {
    case RAFT_FOLLOWER:
      return wire::Role::kFollower;
    case RAFT_CANDIDATE:
      return wire::Role::kCandidate;
    case RAFT_LEADER:
      return wire::Role::kLeader;
    default:
      return wire::Role::kUnavailable;
  }
}

}  // namespace

struct RaftNode::ApplyRequest {
  struct raft_apply apply {};
  RaftNode* node = nullptr;
};

struct RaftNode::BarrierRequest {
  struct raft_barrier barrier {};
};

RaftNode::RaftNode(uv_loop_t* loop, const Options& options, const Events& events, Owner& owner)
    : options_(options), events_(events), owner_(owner), loop_(loop), transport_(loop) {
  transport_.observe(
      [](void* context, raft_id peer, bool no_delay) {
        const auto* node = static_cast<RaftNode*>(context);
        node->events_.emit("peer_connection", {{"peer", node_of(peer)}, {"no_delay", no_delay}});
      },
      this);
  fsm_.version = 3;
  fsm_.data = this;
  fsm_.apply = [](raft_fsm* fsm, const raft_buffer* entry, void** result) {
    *result = nullptr;
    return static_cast<RaftNode*>(fsm->data)->apply_entry(*entry);
  };
  fsm_.snapshot = [](raft_fsm* fsm, raft_buffer** /*buffers*/, unsigned* /*count*/) {
    static_cast<RaftNode*>(fsm->data)->take_snapshot();
    return 0;
  };
  // Without a snapshot_finalize, the library frees the buffers.
  fsm_.snapshot_async = [](raft_fsm* fsm, raft_buffer** buffers, unsigned* count) {
    return static_cast<RaftNode*>(fsm->data)->write_snapshot(buffers, count);
  };
  fsm_.restore = [](raft_fsm* fsm, raft_buffer* buffer) {
    return static_cast<RaftNode*>(fsm->data)->restore_snapshot(*buffer);
  };
}

RaftNode::~RaftNode() {
  CHECK(!raft_open_);
  if (io_open_) {
    raft_uv_close(io_.get());
  }
}

Error RaftNode::error_of(const char* what, int code) const {
  const std::string_view detail = raft_.errmsg;
  return Error{
      fmt::format("{}: {}{}{}", what, raft_strerror(code), detail.empty() ? "" : ": ", detail)};
}

Result<void> RaftNode::start(const DataDirectory& directory) {
  // libraft says no more than "I/O error" about a taken port; the kernel says which.
  const net::Endpoint& address = options_.nodes[options_.node];
  if (auto probe = net::listen_on(address.host, address.port); !probe) {
    return Error{fmt::format("raft address {}", probe.error())};
  }
  TRY(open(directory));
  TRY(bootstrap(directory));
  if (const int code = raft_start(&raft_); code != 0) {
    return error_of("raft_start", code);
  }
  started_ = true;
  return check_configuration(directory);
}

Result<void> RaftNode::open(const DataDirectory& directory) {
  int code = raft_uv_init(io_.get(), loop_, directory.path().c_str(), transport_.get());
  if (code != 0) {
    return Error{fmt::format("--dir: {}: {}", directory.path(), io_.get()->errmsg)};
  }
  io_open_ = true;
  // 0.15 provides async_work, but declares a version without it, which raft_init would refuse.
  if (io_.get()->version < 2) {
    io_.get()->version = 2;
  }
  raft_uv_set_segment_size(io_.get(), options_.segment_size);
  raft_uv_set_connect_retry_delay(io_.get(), static_cast<unsigned>(options_.connect_retry.count()));
  count_syncs();
  if constexpr (RAFTPERF_LIBRAFT_VERSION > 1500) {
    batch_requests();
  }
  io_.install(static_cast<unsigned>(options_.nodes.size()));
  const std::string address = options_.raft_address(options_.node);
  code = raft_init(&raft_, io_.get(), &fsm_, id_of(options_.member()), address.c_str());
  if (code != 0) {
    return error_of("raft_init", code);
  }
  raft_open_ = true;
  raft_.data = this;
  raft_set_election_timeout(&raft_, static_cast<unsigned>(options_.election_timeout.count()));
  raft_set_heartbeat_timeout(&raft_, static_cast<unsigned>(options_.heartbeat.count()));
  raft_set_snapshot_threshold(&raft_, options_.snapshot_threshold);
  raft_set_snapshot_trailing(&raft_, options_.snapshot_trailing);
  raft_set_pre_vote(&raft_, options_.pre_vote);
#if RAFTPERF_LIBRAFT_VERSION >= 2201
  // As in 0.15. The defaults allow 32 entries per round trip, and refuse writes until a majority
  // has reported 4 MiB of preallocated log, which small segments never reach.
  raft_set_max_inflight_entries(&raft_, std::numeric_limits<int>::max());
  raft_set_capacity_threshold(&raft_, 0);
#endif
  return {};
}

void RaftNode::count_syncs() {
  append_ = io_.get()->append;
  io_.get()->append = [](raft_io* io, raft_io_append* request, const raft_entry* entries,
                         unsigned count, raft_io_append_cb done) {
    auto* node = static_cast<RaftNode*>(static_cast<raft*>(io->data)->data);
    return node->syncs_.append(node->append_, io, request, entries, count, done);
  };
}

void RaftNode::batch_requests() {
  batch_.emplace(*io_.get());
  io_.get()->append = [](raft_io* io, auto... request) {
    return static_cast<RaftNode*>(static_cast<raft*>(io->data)->data)->batch_->append(request...);
  };
  io_.get()->send = [](raft_io* io, auto... request) {
    return static_cast<RaftNode*>(static_cast<raft*>(io->data)->data)->batch_->send(request...);
  };
}

Result<void> RaftNode::bootstrap(const DataDirectory& directory) {
  if (directory.has_raft_data() || options_.joins()) {
    return {};
  }
  if (!options_.bootstrap) {
    return Error{fmt::format("--dir: {} holds no Raft data; add --bootstrap to begin with one",
                             directory.path())};
  }
  raft_configuration configuration;
  raft_configuration_init(&configuration);
  int code = 0;
  const std::size_t founders = options_.founders > 0 ? options_.founders : options_.nodes.size();
  for (std::size_t i = 0; i < founders && code == 0; ++i) {
    code = raft_configuration_add(&configuration, id_of(i), options_.raft_address(i).c_str(),
                                  RAFT_VOTER);
  }
  if (code == 0) {
    code = raft_bootstrap(&raft_, &configuration);
  }
  raft_configuration_close(&configuration);
  return code == 0 ? Result<void>() : error_of("raft_bootstrap", code);
}

Result<void> RaftNode::check_configuration(const DataDirectory& directory) const {
  const raft_configuration& found = raft_.configuration;
  if (found.n == 0 && !options_.joins()) {
    return Error{fmt::format("--dir: {} was never fully bootstrapped; remove it and begin anew",
                             directory.path())};
  }
  bool same = true;
  std::string addresses;
  for (unsigned i = 0; i < found.n; ++i) {
    const raft_server& server = found.servers[i];
    const auto node = static_cast<std::size_t>(node_of(server.id));
    same = same && node < options_.nodes.size() && server.address == options_.raft_address(node);
    addresses += (i == 0 ? "" : ",") + std::string(server.address);
  }
  if (same) {
    return {};
  }
  return Error{
      fmt::format("--dir: {} belongs to the cluster --nodes {}", directory.path(), addresses)};
}

void RaftNode::close() {
  CHECK(!closing_);
  if (batch_) {
    batch_->close();
  }
  closing_ = true;
  if (!raft_open_) {
    owner_.closed();
    return;
  }
  raft_close(&raft_, [](raft* raft) {
    auto* node = static_cast<RaftNode*>(raft->data);
    node->raft_open_ = false;
    node->owner_.closed();
  });
}

int RaftNode::propose(std::span<const raft_buffer> entries) {
  if (!is_leader()) {
    return RAFT_NOTLEADER;
  }
  if (!batch_) {
    return submit(entries);
  }
  batch_->begin();
  submit_each(entries);
  if (const int code = batch_->flush(); code != 0) {
    fail_write(code);
  }
  return 0;
}

// Despite its documentation, raft_apply of 0.22 ignores every entry but the first.
void RaftNode::submit_each(std::span<const raft_buffer> entries) {
  for (const raft_buffer& entry : entries) {
    if (closing_) {
      raft_free(entry.base);
    } else if (const int code = submit({&entry, 1}); code != 0) {
      // Earlier entries may still commit, so the batch cannot be refused. The library may have
      // freed this one.
      fail(fmt::format("the log could not be written: {}: {}", raft_strerror(code), raft_.errmsg));
    }
  }
}

int RaftNode::submit(std::span<const raft_buffer> entries) {
  if (idle_requests_.empty()) {
    idle_requests_.push_back(std::make_unique<ApplyRequest>());
  }
  std::unique_ptr<ApplyRequest> request = std::move(idle_requests_.back());
  idle_requests_.pop_back();
  request->node = this;
  request->apply.data = request.get();
  const int code =
      raft_apply(&raft_, &request->apply, entries.data(), static_cast<unsigned>(entries.size()),
                 [](struct raft_apply* apply, int status, void* /*result*/) {
                   auto* done = static_cast<ApplyRequest*>(apply->data);
                   done->node->proposal_done(done, status);
                 });
  if (code == 0) {
    (void)request.release();  // Until its callback, which libraft always makes.
  } else {
    idle_requests_.push_back(std::move(request));
  }
  return code;
}

void RaftNode::proposal_done(ApplyRequest* request, int status) {
  idle_requests_.emplace_back(request);
  if (status == 0) {
    return;  // Once for all its entries; each is answered by `apply_entry`.
  }
  owner_.leadership_lost();
}

int RaftNode::transfer(std::int32_t to) {
  if (raft_.state != RAFT_LEADER) {
    return RAFT_NOTLEADER;
  }
  const auto voters = membership_.members().voters;
  const auto successor = std::ranges::find(voters, to, wire::node_of_member);
  if (successor == voters.end()) {
    return RAFT_BADID;
  }
  if (raft_.transfer != nullptr) {
    return RAFT_BUSY;
  }
  if (to == options_.node) {
    return 0;
  }
  events_.emit("transfer", {{"to", to}, {"term", raft_.current_term}});
  return raft_transfer(&raft_, &transfer_, id_of(*successor), nullptr);
}

void RaftNode::watch() {
  syncs_.iteration_ended();
  if (!started_ || closing_) {
    return;
  }
  if (batch_) {
    batch_->report_stored();
  }
  const Seen now{.role = raft_.state, .term = raft_.current_term, .leader = leader()};
  if (now != seen_) [[unlikely]] {
    seen_ = now;
    events_.emit(
        "role",
        {{"role", wire::to_string(role_of(now.role))}, {"term", now.term}, {"leader", now.leader}});
  }
  if (std::exchange(was_changing_, raft_.configuration_uncommitted_index != 0) && !was_changing_)
      [[unlikely]] {
    events_.emit("members",
                 {{"library", fmt::to_string(fmt::join(membership_.members().voters, " "))}});
  }
  if (io_.dropped() != dropped_seen_) [[unlikely]] {
    dropped_seen_ = io_.dropped();
    events_.emit("bad_leader_address_dropped", {{"count", dropped_seen_}});
  }
  if (raft_.state == RAFT_UNAVAILABLE) [[unlikely]] {
    fail(fmt::format("libraft gave up: {}", raft_.errmsg));
  } else if (is_leader() && barrier_term_ != raft_.current_term) [[unlikely]] {
    add_barrier();
  }
}

void RaftNode::add_barrier() {
  auto request = std::make_unique<BarrierRequest>();
  request->barrier.data = request.get();
  const int code = raft_barrier(&raft_, &request->barrier, [](struct raft_barrier* barrier, int) {
    delete static_cast<BarrierRequest*>(barrier->data);
  });
  if (code == 0) {
    (void)request.release();
    barrier_term_ = raft_.current_term;
  }
}

bool RaftNode::is_leader() const noexcept {
  return raft_.state == RAFT_LEADER && raft_.transfer == nullptr;
}

std::int32_t RaftNode::leader() const noexcept {
  switch (raft_.state) {
    case RAFT_LEADER:
      return raft_.transfer != nullptr ? node_of(raft_.transfer->id) : options_.node;
    case RAFT_FOLLOWER:
      return node_of(raft_.follower_state.current_leader.id);
    default:
      return wire::kNoNode;
  }
}

wire::NodeStatus RaftNode::status() const noexcept {
  return {.node = options_.node,
          .role = role_of(raft_.state),
          .leader = leader(),
          .term = raft_.current_term,
          .commit_index = raft_.commit_index,
          .applied_index = raft_.last_applied,
          .operation_count = state_.operation_count(),
          .checksum = state_.checksum(),
          .run_token = options_.run_token};
}

int RaftNode::apply_entry(const raft_buffer& entry) {
  const std::span bytes(static_cast<const std::byte*>(entry.base), entry.len);
  if (is_write(bytes)) {
    apply_delay_.wait([this](std::chrono::nanoseconds time) {
      owner_.apply_will_block();
      std::this_thread::sleep_for(time);
    });
  }
  const auto applied = state_.apply(bytes);
  if (!applied) [[unlikely]] {
    fail(fmt::format("the log entry at {} is none of this server's", raft_.last_applied + 1));
    return RAFT_MALFORMED;
  }
  owner_.applied(*applied, raft_.last_applied + 1);  // libraft counts it afterwards.
  return 0;
}

int RaftNode::write_snapshot(raft_buffer** buffers, unsigned* count) {
  const wire::State::Snapshot snapshot = std::exchange(snapshot_, {});
  const std::size_t size = snapshot.size();
  auto* buffer = static_cast<raft_buffer*>(raft_malloc(sizeof(raft_buffer)));
  void* memory = raft_malloc(size);
  if (buffer == nullptr || memory == nullptr) {
    raft_free(buffer);
    raft_free(memory);
    return RAFT_NOMEM;
  }
  *buffer = {.base = memory, .len = size};
  snapshot.write({static_cast<std::byte*>(memory), size});
  *buffers = buffer;
  *count = 1;
  return 0;
}

void RaftNode::take_snapshot() {
  snapshot_ = state_.snapshot();
  ++snapshots_;
  // Each line dates a stall, but a tiny threshold must not flood the log.
  if (const std::uint64_t now = uv_now(loop_); now - snapshot_said_ms_ >= kSnapshotLineEveryMs) {
    snapshot_said_ms_ = now;
    events_.emit("snapshot", {{"log_index", raft_.last_applied},
                              {"bytes", snapshot_.size()},
                              {"keys", state_.key_count() + state_.stored_key_count()},
                              {"taken", snapshots_}});
  }
}

int RaftNode::restore_snapshot(raft_buffer& buffer) {
  const auto restored = state_.restore({static_cast<const std::byte*>(buffer.base), buffer.len});
  if (!restored) {
    fail(restored.error());
    return RAFT_MALFORMED;
  }
  events_.emit("restored", {{"bytes", buffer.len}, {"operation_count", state_.operation_count()}});
  if (started_) {  // Before that it is the node's own.
    events_.emit("snapshot_installed", {{"bytes", buffer.len}});
  }
  raft_free(buffer.base);  // On success it is ours.
  return 0;
}

void RaftNode::fail(const std::string& why) const {
  if (!closing_) {
    events_.emit("failed", {{"reason", why}});
    ::_exit(1);
  }
}

void RaftNode::fail_write(int code) {
  fail(fmt::format("the log could not be written: {}: {}", raft_strerror(code), io_.get()->errmsg));
}

}  // namespace raftperf::libraft
