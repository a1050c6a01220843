// SPDX-License-Identifier: Apache-2.0
#include "systems/braft/server/replica.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <sstream>
#include <string_view>
#include <thread>
#include <utility>

#include "systems/braft/server/snapshot_file.h"

namespace raftperf::braft_server {
namespace {

constexpr const char* kGroup = "raftperf";
constexpr const char* kSnapshotFile = "state";

bool is_read(wire::Kind kind) noexcept {
  return kind == wire::Kind::kGet || kind == wire::Kind::kGetValue;
}

/// A view of the state on its way to a file, while the next entries are applied.
struct SnapshotJob {
  wire::State::Snapshot snapshot;
  braft::SnapshotWriter* writer;
  braft::Closure* done;

  static void* run(void* argument) {
    const std::unique_ptr<SnapshotJob> job(static_cast<SnapshotJob*>(argument));
    const brpc::ClosureGuard guard(job->done);
    const std::string path = job->writer->get_path() + "/" + kSnapshotFile;
    // braft syncs only its own files before it drops the previous snapshot and the log.
    const auto synced = write_snapshot_file(path, job->snapshot);
    if (!synced || job->writer->add_file(kSnapshotFile) != 0) {
      job->done->status().set_error(EIO, "cannot write %s", path.c_str());
    }
    return nullptr;
  }
};

/// Passes on how a request to braft has ended.
class Notice final : public braft::Closure {
 public:
  explicit Notice(std::function<void(const butil::Status&)> on_end) : on_end_(std::move(on_end)) {}

  void Run() override {
    const std::unique_ptr<Notice> self(this);
    on_end_(status());
  }

 private:
  std::function<void(const butil::Status&)> on_end_;
};

wire::Role role_of(braft::State state) noexcept {
  switch (state) {
    case braft::STATE_LEADER:
    case braft::STATE_TRANSFERRING:
      return wire::Role::kLeader;
    case braft::STATE_CANDIDATE:
      return wire::Role::kCandidate;
    case braft::STATE_FOLLOWER:
      return wire::Role::kFollower;
    default:
      return wire::Role::kUnavailable;
  }
}

Fate fate_of(const butil::Status& failure) {
  // braft answers EPERM both for what it did not take and for what was in its log when it
  // lost its leadership; only the text tells them apart (node.cpp, closure_queue.cpp).
  const std::string_view text = failure.error_cstr();
  const bool not_taken = failure.error_code() == EBUSY || text.starts_with("is not leader") ||
                         text.starts_with("expected_term") || text.starts_with("Node is down");
  return not_taken ? Fate::kNotLeader : Fate::kUnknown;
}

/// Refers to a member function. An explicit instantiation may name a private one.
template <auto kFunction>
struct Needs {
  [[gnu::used]] static inline const auto function = kFunction;
};
// Exists only in a braft that was built with its bthread mutex; any other one hangs when a leader
// steps down under load, and must not be linked or loaded.
template struct Needs<&braft::LogManager::wakeup_all_waiter>;

}  // namespace

/// A command on its way through the log. braft runs it when the command has ended.
class Replica::Proposal final : public braft::Closure {
 public:
  Proposal(OnEnd on_end, std::atomic<std::int64_t>& under_way)
      : on_end_(std::move(on_end)), under_way_(under_way) {
    ++under_way_;
  }
  ~Proposal() override { --under_way_; }

  void Run() override {
    const std::unique_ptr<Proposal> self(this);
    if (!status().ok()) {
      ending.fate = fate_of(status());
    }
    on_end_(ending);
  }

  Ending ending;  ///< Set when it is applied.
  bool ends_inline = false;

 private:
  OnEnd on_end_;
  std::atomic<std::int64_t>& under_way_;
};

Replica::Replica(const Options& options, std::uint32_t group,
                 const std::atomic<std::uint32_t>& active_groups,
                 std::atomic<std::int64_t>& under_way)
    : options_(options), group_(group), active_groups_(active_groups), under_way_(under_way) {}

Replica::~Replica() { stop(); }

Result<void> Replica::start() {
  if (group_ == 0 && !options_.log_on_disk &&
      std::filesystem::exists(options_.directory + "/meta")) {
    return Error{fmt::format(
        "{} has the votes of an earlier run, whose log was in memory and is gone, so this node "
        "could not join again; give every node a new --dir",
        options_.directory)};
  }
  for (const net::Endpoint& node : options_.nodes) {
    butil::EndPoint address;
    if (butil::hostname2endpoint(node.host.c_str(), node.port, &address) != 0) {
      return Error{fmt::format("{}: no IPv4 address, and braft speaks nothing else", node.host)};
    }
    addresses_.push_back(address);
  }
  braft::NodeOptions node;
  const bool joins = options_.join_as != Options::kFounder;
  const std::size_t founders = options_.founders > 0 ? options_.founders : addresses_.size();
  for (std::size_t founder = 0; founder < founders && !joins; ++founder) {
    node.initial_conf.add_peer(peer_of(founder));
  }
  node.election_timeout_ms = static_cast<int>(options_.election_timeout.count());
  node.snapshot_interval_s =
      static_cast<int>(std::chrono::ceil<std::chrono::seconds>(options_.snapshot_interval).count());
  node.fsm = this;
  const std::string suffix = group_ == 0 ? "" : std::to_string(group_);
  node.log_uri =
      (options_.log_on_disk ? "local://" + options_.directory + "/log" : "memory://log") + suffix;
  // Further groups keep their votes in one LevelDB, which writes them in batches.
  node.raft_meta_uri = group_ == 0 ? "local://" + options_.directory + "/meta"
                                   : "local-merged://" + options_.directory + "/votes";
  node.snapshot_uri = "local://" + options_.directory + "/snapshot" + suffix;
  node_ = std::make_unique<braft::Node>(kGroup + suffix,
                                        peer_of(joins ? options_.join_as : options_.node));
  if (node_->init(node) != 0) {
    return Error{
        fmt::format("braft does not start in {}; its log lines say why", options_.directory)};
  }
  started_ = true;
  return {};
}

void Replica::stop() {
  if (stopping_.exchange(true) || !started_) {
    return;
  }
  const auto deadline = std::chrono::steady_clock::now() + options_.drain_timeout;
  while (under_way_ > 0 && std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::milliseconds{5});
  }
  node_->shutdown(nullptr);
  node_->join();
}

void Replica::propose(const wire::CompareAndSet& request, OnEnd on_end) {
  std::array<std::byte, wire::kCompareAndSetSize> body;
  wire::put(body.data(), request);
  propose(wire::Kind::kCompareAndSet, body, std::move(on_end));
}

void Replica::propose(std::string_view command, OnEnd on_end) {
  propose(wire::Kind::kAppend, std::as_bytes(std::span(command)), std::move(on_end));
}

void Replica::read(std::uint64_t key, OnEnd on_end) {
  std::array<std::byte, sizeof key> body;
  wire::store(body.data(), key);
  propose(wire::Kind::kGet, body, std::move(on_end));
}

void Replica::propose(const wire::Frame& request, OnEnd on_end) {
  propose(request.kind, request.body, std::move(on_end), true);
}

void Replica::propose(wire::Kind kind, std::span<const std::byte> body, OnEnd on_end,
                      bool ends_inline) {
  const std::int64_t term = leader_term_;
  if (term < 0 || stopping_) {
    on_end({.fate = Fate::kNotLeader});
    return;
  }
  if (options_.read_mode == ReadMode::kLease && is_read(kind)) {
    on_end(read_under_lease(kind, body));
    return;
  }
  butil::IOBuf entry;
  entry.push_back(static_cast<char>(kind));
  entry.append(body.data(), body.size());
  braft::Task task;
  task.data = &entry;
  auto* proposal = new Proposal(std::move(on_end), under_way_);
  proposal->ends_inline = ends_inline;
  task.done = proposal;
  task.expected_term = term;
  node_->apply(task);
}

Ending Replica::read_under_lease(wire::Kind kind, std::span<const std::byte> body) {
  // A lease is valid only once the entries of earlier terms are applied, and this leader has
  // applied whatever it acknowledged. So the state is current, and the read waits for nothing.
  braft::LeaderLeaseStatus lease;
  node_->get_leader_lease_status(&lease);
  if (lease.state != braft::LEASE_VALID) {
    return {.fate = Fate::kNotLeader};
  }
  const std::lock_guard lock(mutex_);
  return look_up(kind, body);
}

Ending Replica::look_up(wire::Kind kind, std::span<const std::byte> body) const {
  const auto key = wire::load<std::uint64_t>(body.data());
  if (kind == wire::Kind::kGetValue) {
    return {.fate = Fate::kApplied, .stored = state_.get_value(key)};
  }
  return {.fate = Fate::kApplied, .compared = {.value = state_.get(key)}};
}

void Replica::on_apply(braft::Iterator& iterator) {
  for (; iterator.valid(); iterator.next()) {
    const butil::IOBuf& entry = iterator.data();
    gathered_.resize(std::max(gathered_.size(), entry.size()));
    const void* bytes = entry.fetch(gathered_.data(), entry.size());
    Ending ending = apply({static_cast<const std::byte*>(bytes), entry.size()}, iterator.index());
    if (auto* proposal = static_cast<Proposal*>(iterator.done())) {  // null on followers
      ending.log_index = iterator.index();
      proposal->ending = std::move(ending);
      if (proposal->ends_inline) {
        proposal->Run();
      } else {
        // Answered on another thread: writing to a socket is no part of applying.
        braft::run_closure_in_bthread(proposal);
      }
    }
    ++since_snapshot_;
  }
  // braft itself takes snapshots only by time.
  if (options_.snapshot_threshold > 0 && since_snapshot_ >= options_.snapshot_threshold &&
      started_) {
    since_snapshot_ = 0;
    node_->snapshot(nullptr);
  }
}

Ending Replica::apply(std::span<const std::byte> entry, std::int64_t index) {
  const auto kind = static_cast<wire::Kind>(entry[0]);
  const auto body = entry.subspan(1);
  if (!is_read(kind)) {
    apply_delay_.wait([](std::chrono::nanoseconds time) {
      const auto microseconds = std::chrono::ceil<std::chrono::microseconds>(time);
      bthread_usleep(static_cast<std::uint64_t>(microseconds.count()));
    });
  }
  const std::lock_guard lock(mutex_);
  applied_index_ = index;
  state_.set_active_groups(active_groups_);
  if (kind == wire::Kind::kAppend) {
    state_.append(body);
    return {.fate = Fate::kApplied};
  }
  if (kind == wire::Kind::kPut) {
    state_.put(body);
    return {.fate = Fate::kApplied};
  }
  if (is_read(kind)) {
    return look_up(kind, body);
  }
  const wire::CompareAndSet request = wire::get_compare_and_set(body);
  // The same on every node, since all have the same entries before this one.
  if (state_.key_count() >= options_.keys_max && state_.get(request.key) == 0) {
    return {.fate = Fate::kRefused};
  }
  return {.fate = Fate::kApplied, .compared = state_.compare_and_set(request)};
}

std::vector<std::uint64_t> Replica::applied_writes(std::span<const std::byte> request) {
  const std::lock_guard lock(mutex_);
  return state_.ledger().page(request);
}

void Replica::on_snapshot_save(braft::SnapshotWriter* writer, braft::Closure* done) {
  fmt::print(stderr, "{{\"event\":\"snapshot\",\"unix_ms\":{}}}\n", butil::gettimeofday_ms());
  std::unique_lock lock(mutex_);
  auto job = std::make_unique<SnapshotJob>(SnapshotJob{state_.snapshot(), writer, done});
  lock.unlock();
  bthread_t thread = 0;
  if (bthread_start_background(&thread, nullptr, SnapshotJob::run, job.get()) == 0) {
    (void)job.release();
  } else {
    SnapshotJob::run(job.release());
  }
}

int Replica::on_snapshot_load(braft::SnapshotReader* reader) {
  auto restored = read_snapshot_file(reader->get_path() + "/" + kSnapshotFile);
  if (!restored) {
    fmt::print(stderr, "raftperf-braft-server: {}\n", restored.error());
    return -1;
  }
  const std::lock_guard lock(mutex_);
  std::swap(state_, *restored);  // The old state is freed after the lock is released.
  return 0;
}

void Replica::on_error(const braft::Error& error) {
  // The node takes no part any more, and would only look alive.
  fmt::print(stderr, "raftperf-braft-server: braft gives up: {}\n", error.status().error_cstr());
  std::_Exit(1);
}

std::string Replica::leader() {
  if (!started_) {
    return "";
  }
  const braft::PeerId leader = node_->leader_id();
  return leader.is_empty() ? "" : leader.to_string();
}

std::int32_t Replica::believed_leader() {
  return started_ ? node_of(node_->leader_id()) : wire::kNoNode;
}

std::int32_t Replica::other_leader() {
  const int leader = believed_leader();
  return std::cmp_equal(leader, options_.node) ? wire::kNoNode : leader;
}

bool Replica::transfer_leader(std::uint32_t node) {
  for (const std::uint64_t voter : members().voters) {
    if (started_ && std::cmp_equal(wire::node_of_member(voter), node)) {
      return node_->transfer_leadership_to(peer_of(voter)) == 0;
    }
  }
  return false;
}

braft::PeerId Replica::peer_of(std::uint64_t member) const {
  return {addresses_.at(member % wire::kIdsPerGeneration),
          static_cast<int>(member / wire::kIdsPerGeneration)};
}

int Replica::node_of(const braft::PeerId& peer) const {
  const auto found = std::find(addresses_.begin(), addresses_.end(), peer.addr);
  return found == addresses_.end() ? wire::kNoNode : static_cast<int>(found - addresses_.begin());
}

void Replica::on_configuration_committed(const braft::Configuration& committed) {
  std::ostringstream text;
  text << committed;
  if (group_ == 0) {
    fmt::print(stderr, "{{\"event\":\"members\",\"library\":\"{}\"}}\n", text.str());
  }
  const std::lock_guard lock(mutex_);
  members_.voters.clear();
  for (const braft::PeerId& peer : committed) {
    if (const int node = node_of(peer); node != wire::kNoNode) {
      members_.voters.insert(wire::member_id(node, static_cast<std::uint64_t>(peer.idx)));
    }
  }
}

wire::Members Replica::members() {
  const std::lock_guard lock(mutex_);
  return members_;
}

void Replica::change_members(const wire::Change& change,
                             std::function<void(const butil::Status&)> on_end) {
  using Action = wire::Change::Action;
  if (!started_ || change.action == Action::kAddLearner) {
    return on_end(started_ ? butil::Status(EINVAL, "braft has no learners")
                           : butil::Status(EBUSY, "starting"));
  }
  auto* done = new Notice(std::move(on_end));
  if (change.action == Action::kAddVoter) {
    return node_->add_peer(peer_of(change.ids.front()), done);
  }
  if (change.action == Action::kRemove) {
    return node_->remove_peer(peer_of(change.ids.front()), done);
  }
  braft::Configuration voters;
  for (const std::uint64_t id : change.ids) {
    voters.add_peer(peer_of(id));
  }
  node_->change_peers(voters, done);
}

Replica::Status Replica::status() {
  if (!started_) {
    return {};
  }
  braft::NodeStatus raft;
  node_->get_status(&raft);
  const std::lock_guard lock(mutex_);
  return {.role = role_of(raft.state),
          .leader = node_of(raft.leader_id),
          .term = raft.term,
          .commit_index = std::max(raft.committed_index, applied_index_),
          .applied_index = std::max(raft.known_applied_index, applied_index_),
          .operation_count = state_.operation_count(),
          .checksum = state_.checksum()};
}

}  // namespace raftperf::braft_server
