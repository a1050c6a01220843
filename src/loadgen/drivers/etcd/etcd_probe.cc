// SPDX-License-Identifier: Apache-2.0
#include "drivers/etcd/etcd_probe.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <protozero/pbf_writer.hpp>

#include "base/reply_text.h"
#include "base/units.h"
#include "drivers/etcd/etcd_keys.h"
#include "drivers/etcd/etcd_members.h"
#include "drivers/http/metrics_probe.h"
#include "net/protobuf.h"

namespace raftperf::cluster {
namespace {

using net::protobuf::find_field;
using net::protobuf::repeated_field;
using Consistency = drivers::EtcdKeys::Consistency;
using Role = NodeStatus::Role;

// Field numbers of rpc.proto.
enum StatusResponse : std::uint32_t {
  kHeader = 1,
  kServerVersion = 2,
  kDbSize = 3,
  kLeaderId = 4,
  kRaftIndex = 5,
  kRaftTerm = 6,
  kRaftAppliedIndex = 7,
  kErrors = 8,
  kIsLearner = 10,
  kDbSizeQuota = 12,
};
enum ResponseHeader : std::uint32_t { kClusterId = 1, kMemberId = 2, kRevision = 3 };

constexpr std::string_view kStatus = "Maintenance/Status";
constexpr std::uint64_t kDefaultQuota = std::uint64_t{2} << 30U;
constexpr double kNoQuota = 0x1p60;

/// What a node has reported; 0 until it has been asked.
struct Identity {
  std::atomic<std::uint64_t> id;
  std::atomic<std::uint64_t> cluster;
};

/// Common to the probes of all nodes.
struct Shared {
  StatusSource source;
  std::shared_ptr<const drivers::TlsClient> tls;
  drivers::Credentials credentials;
  std::vector<Identity> members;
};

std::uint64_t header_field(std::string_view reply, ResponseHeader field) {
  return find_field(find_field(reply, kHeader).text(), field).value;
}

class EtcdProbe final : public StatusProbe {
 public:
  EtcdProbe(const net::Endpoint& endpoint, std::size_t node, std::shared_ptr<Shared> shared)
      : endpoint_(endpoint),
        address_(net::to_string(endpoint)),
        node_(node),
        shared_(std::move(shared)),
        client_(endpoint, shared_->tls, shared_->credentials),
        keys_(client_, shared_->source.prefix.empty() ? "raftperf/" : shared_->source.prefix,
              parse_digits<std::size_t>(shared_->source.setting("value_size")).value_or(0)) {}

  Result<NodeStatus> status(Timeout timeout) override {
    TRY_ASSIGN(const std::string reply, client_.call(kStatus, "", timeout));
    NodeStatus state{.role = Role::kUntold,
                     .term = find_field(reply, kRaftTerm).value,
                     .commit_index = find_field(reply, kRaftIndex).value,
                     .applied_index = find_field(reply, kRaftAppliedIndex).value,
                     .version = "etcd " + printable(find_field(reply, kServerVersion).text()),
                     .database_bytes = find_field(reply, kDbSize).value,
                     .cluster_id = header_field(reply, kClusterId),
                     .member_id = header_field(reply, kMemberId),
                     .revision = header_field(reply, kRevision),
                     .is_learner = find_field(reply, kIsLearner).value != 0};
    if (!shared_->source.via_proxy) {
      TRY(join(state));
      set_role(state, find_field(reply, kLeaderId).value);
    }
    if (shared_->source.counts) {
      // The leader's count has all that was committed; the others report what they have applied.
      const bool is_replica = state.role == Role::kFollower || state.role == Role::kCandidate;
      TRY_ASSIGN(const auto count,
                 keys_.count(is_replica ? Consistency::kLocal : Consistency::kLinearizable));
      state.operation_count = count.writes;
      state.checksum = count.checksum;
      state.commit_index = state.applied_index;
    }
    return state;
  }

  Result<void> check_access(Timeout timeout) override {
    const auto first = client_.call(kStatus, "", timeout);
    if (!first) {
      if (!client_.denied() && !shared_->tls &&
          drivers::speaks_tls(endpoint_, std::chrono::steady_clock::now() + timeout)) {
        return Error::invalid("{0} requires TLS; use https://{0} and --cacert FILE", address_);
      }
      return client_.denied() ? first.failure() : Result<void>();
    }
    if (auto login = client_.log_in(timeout); !login && client_.denied()) {
      return login;
    }
    const auto second = client_.call(kStatus, "", timeout);
    if (!shared_->source.via_proxy && second &&
        header_field(*first, kMemberId) != header_field(*second, kMemberId)) {
      return Error::invalid(address_ + " is a proxy for several members")
          .advise("add --send-to given");
    }
    return {};
  }

  Result<void> write(Timeout timeout) override { return keys_.put("ready", timeout); }

  Result<void> transfer_leader(int node, Timeout timeout) override {
    std::string request;
    protozero::pbf_writer(request).add_uint64(
        1, shared_->members.at(static_cast<std::size_t>(node)).id);
    TRY(client_.call("Maintenance/MoveLeader", request, timeout));
    return {};
  }

  Result<wire::AppliedWrites> applied_writes(std::uint64_t /*stream*/,
                                             Timeout /*timeout*/) override {
    return keys_.applied_writes();
  }

  Result<void> remove_keys(Timeout timeout) override {
    TRY(client_.call(kStatus, "", timeout));  // Only a live member is worth the long wait.
    return keys_.remove();
  }

  Result<std::optional<Storage>> storage(Timeout timeout) override {
    TRY_ASSIGN(const std::string reply, client_.call(kStatus, "", timeout));
    if (quota_ == 0) {
      quota_ = read_quota(reply, timeout);
    }
    const bool full = std::ranges::any_of(
        repeated_field(reply, kErrors),
        [](std::string_view error) { return error.find("NOSPACE") != std::string_view::npos; });
    return std::optional(Storage{.bytes = find_field(reply, kDbSize).value,
                                 .quota_bytes = quota_ == 0 ? kDefaultQuota : quota_,
                                 .quota_assumed = quota_ == 0,
                                 .full = full,
                                 .member = fmt::format("node{} ({})", node_, address_)});
  }

  std::vector<Member> members(Timeout timeout) override {
    auto listed = drivers::etcd::list_members(client_, timeout);
    return listed ? *std::move(listed) : std::vector<Member>();
  }

  Result<Admitted> add_learner(const Joiner& joiner, Timeout timeout) override {
    return drivers::etcd::add_learner(client_, fmt::format("node{}", joiner.node),
                                      "http://" + joiner.peer, timeout);
  }

  Result<void> promote(std::uint64_t id, Timeout timeout) override {
    return drivers::etcd::promote(client_, id, timeout);
  }

  Result<void> remove_member(std::uint64_t id, Timeout timeout) override {
    return drivers::etcd::remove_member(client_, id, timeout);
  }

  Result<void> read(Timeout timeout) override {
    std::string request;
    protozero::pbf_writer(request).add_string(1, "raftperf/ready");
    TRY(client_.call("KV/Range", request, timeout));
    return {};
  }

 private:
  void set_role(NodeStatus& state, std::uint64_t leader) const {
    const auto& known = shared_->members;
    // An index that no node has, if another member leads.
    const auto leading =
        std::ranges::find_if(known, [&](const Identity& member) { return member.id == leader; });
    state.node = static_cast<int>(node_);
    state.leader_id = leader;
    state.role = leader == 0                 ? Role::kCandidate
                 : leader == state.member_id ? Role::kLeader
                                             : Role::kFollower;
    state.leader = leader == 0 ? -1 : static_cast<int>(leading - known.begin());
  }

  /// 0 if the member does not report it. The status has it from etcd 3.6 on.
  [[nodiscard]] std::uint64_t read_quota(std::string_view reply, Timeout timeout) const {
    if (const std::uint64_t quota = find_field(reply, kDbSizeQuota).value; quota > 0) {
      return quota;
    }
    drivers::HttpClient http(endpoint_, shared_->source);
    const auto page = drivers::scrape(http, "/metrics", timeout);
    if (!page) {
      return 0;
    }
    const double bytes =
        drivers::metric_value(*page, "etcd_server_quota_backend_bytes").value_or(0);
    // A negative quota switches the limit off.
    return static_cast<std::uint64_t>(bytes >= 0 ? std::min(bytes, kNoQuota) : kNoQuota);
  }

  /// Notes who this node is. Refuses one that an earlier node is already, and one of another
  /// cluster: they would count as further nodes that agree, or lead as well.
  Result<void> join(const NodeStatus& state) {
    for (std::size_t other = 0; other < node_; ++other) {
      const Identity& member = shared_->members[other];
      if (member.cluster != 0 && member.cluster != state.cluster_id) {
        return Error::invalid("{} belongs to another cluster than node{}", address_, other);
      }
      if (member.id != 0 && member.id == state.member_id) {
        return Error::invalid("{} is the same member as node{}", address_, other)
            .advise("name each once");
      }
    }
    shared_->members[node_].id = state.member_id;
    shared_->members[node_].cluster = state.cluster_id;
    return {};
  }

  net::Endpoint endpoint_;
  std::string address_;
  std::size_t node_;
  std::shared_ptr<Shared> shared_;
  drivers::EtcdClient client_;
  drivers::EtcdKeys keys_;
  std::uint64_t quota_ = 0;
};

}  // namespace

Result<Probes> make_etcd_probes(const StatusSource& source, const Endpoints& endpoints) {
  const auto shared = std::make_shared<Shared>();
  shared->source = source;
  shared->members = std::vector<Identity>(endpoints.size());
  auto settings = source.settings;
  TRY_ASSIGN(shared->tls, drivers::TlsClient::take(settings, "h2"));
  TRY_ASSIGN(shared->credentials, drivers::Credentials::take(settings));
  Probes probes;
  for (const net::Endpoint& endpoint : endpoints) {
    probes.push_back(std::make_unique<EtcdProbe>(endpoint, probes.size(), shared));
  }
  return probes;
}

}  // namespace raftperf::cluster
