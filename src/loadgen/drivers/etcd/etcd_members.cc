// SPDX-License-Identifier: Apache-2.0
#include "drivers/etcd/etcd_members.h"

#include <fmt/format.h>

#include <protozero/pbf_writer.hpp>

#include "base/reply_text.h"
#include "net/protobuf.h"

namespace raftperf::drivers::etcd {
namespace {

using net::protobuf::find_field;
using net::protobuf::repeated_field;

// Field numbers of rpc.proto.
constexpr std::uint32_t kListedMembers = 2;
enum MemberField : std::uint32_t {
  kId = 1,
  kName = 2,
  kPeerUrl = 3,
  kClientUrl = 4,
  kIsLearner = 5
};

/// `is_done` is a part of the refusal which says that nothing is left to do.
Result<void> change(const Result<std::string>& response, std::string_view is_done) {
  return response || response.error().find(is_done) != std::string::npos ? Result<void>()
                                                                         : response.failure();
}

std::string naming(std::uint64_t id) {
  std::string request;
  protozero::pbf_writer(request).add_uint64(kId, id);
  return request;
}

}  // namespace

Result<std::vector<cluster::Member>> list_members(EtcdClient& client, EtcdClient::Timeout timeout) {
  TRY_ASSIGN(const std::string response, client.call("Cluster/MemberList", "", timeout));
  std::vector<cluster::Member> members;
  for (const std::string_view member : repeated_field(response, kListedMembers)) {
    if (const std::uint64_t id = find_field(member, kId).value; id != 0) {  // A proxy has none.
      members.push_back({.id = id,
                         .address = cluster::printable(find_field(member, kClientUrl).text()),
                         .is_learner = find_field(member, kIsLearner).value != 0});
    }
  }
  return members;
}

Result<cluster::Admitted> add_learner(EtcdClient& client, const std::string& name,
                                      const std::string& peer_url, EtcdClient::Timeout timeout) {
  std::string request;
  protozero::pbf_writer writer(request);
  writer.add_string(1, peer_url);
  writer.add_bool(2, true);
  TRY(change(client.call("Cluster/MemberAdd", request, timeout), "Peer URLs already exists"));
  TRY_ASSIGN(const std::string response, client.call("Cluster/MemberList", "", timeout));
  cluster::Admitted admitted;
  for (const std::string_view member : repeated_field(response, kListedMembers)) {
    const std::string_view url = find_field(member, kPeerUrl).text();
    const bool is_new = url == peer_url && find_field(member, kIsLearner).value != 0;
    admitted.id = is_new ? find_field(member, kId).value : admitted.id;
    admitted.members += fmt::format("{}{}={}", admitted.members.empty() ? "" : ",",
                                    is_new ? name : find_field(member, kName).text(), url);
  }
  return admitted.id == 0 ? Error::bad_response("the member list lacks the learner")
                          : Result<cluster::Admitted>(admitted);
}

Result<void> promote(EtcdClient& client, std::uint64_t id, EtcdClient::Timeout timeout) {
  const auto response = client.call("Cluster/MemberPromote", naming(id), timeout);
  if (!response && response.error().find("in sync") != std::string::npos) {
    return Error::unavailable("the learner has not caught up");
  }
  return change(response, "can only promote a learner member");
}

Result<void> remove_member(EtcdClient& client, std::uint64_t id, EtcdClient::Timeout timeout) {
  return change(client.call("Cluster/MemberRemove", naming(id), timeout), "member not found");
}

}  // namespace raftperf::drivers::etcd
