// SPDX-License-Identifier: Apache-2.0
#include "drivers/etcd/etcd_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <protozero/pbf_writer.hpp>

#include "net/protobuf.h"

namespace raftperf::drivers {
namespace {

constexpr EtcdClient::Timeout kLoginTimeout{5000};

bool says(const GrpcClient::Reply& reply, std::string_view part) {
  return reply.error.find(part) != std::string::npos;
}

/// Goes by the error's text: the status codes differ between etcd's services and versions.
bool needs_login(const GrpcClient::Reply& reply) {
  return says(reply, "user name is empty") || says(reply, "invalid auth token") ||
         says(reply, " is old") || says(reply, "permission denied") ||
         says(reply, "user name not found") || says(reply, "user not found");
}

}  // namespace

EtcdClient::EtcdClient(const net::Endpoint& endpoint, std::shared_ptr<const TlsClient> tls,
                       Credentials credentials)
    : address_(net::to_string(endpoint)),
      client_(endpoint, std::move(tls)),
      credentials_(std::move(credentials)) {}

Result<std::string> EtcdClient::call(std::string_view method, std::string_view request,
                                     Timeout timeout) {
  // A login needs a quorum and costs the server a password hash, so it waits until it is required.
  TRY_ASSIGN(GrpcClient::Reply reply, send(method, request, timeout));
  if (!credentials_.user.empty() && needs_login(reply)) {
    TRY(log_in(timeout));
    TRY_ASSIGN(reply, send(method, request, timeout));
  }
  if (reply.status != 0) {
    return refusal(method, reply);
  }
  return std::move(reply.body);
}

Result<void> EtcdClient::log_in(Timeout timeout) {
  if (credentials_.user.empty()) {
    return {};
  }
  token_.clear();  // etcd 3.4 refuses a login that carries an expired token.
  std::string request;
  protozero::pbf_writer writer(request);
  writer.add_string(1, credentials_.user);
  writer.add_string(2, credentials_.password);
  TRY_ASSIGN(const auto reply,
             send("Auth/Authenticate", request, std::max(timeout, kLoginTimeout)));
  if (reply.status != 0 && !says(reply, "authentication is not enabled")) {
    return refusal(fmt::format("the login as '{}'", credentials_.user), reply);
  }
  token_ = net::protobuf::find_field(reply.body, 2).text();
  return {};
}

Result<GrpcClient::Reply> EtcdClient::send(std::string_view method, std::string_view request,
                                           Timeout timeout) {
  denied_ = false;
  return client_.call(fmt::format("/etcdserverpb.{}", method), request, token_, timeout);
}

Error EtcdClient::refusal(std::string_view method, const GrpcClient::Reply& reply) {
  const std::string_view fix =
      says(reply, "authentication failed") ? "; check --user and its password"
      : says(reply, "user name is empty")  ? "; log in with --user NAME:PASSWORD"
      : !says(reply, "permission denied")  ? ""
      : method.starts_with("KV/")
          ? "; choose a prefix that this user may read and write with --key-root"
      : method == "Maintenance/Status"
          ? "; use a login with the role root, or etcd 3.5.32, 3.6.12 or later, where any login "
            "may read the status"
          : "; this etcd version requires the role root for that request";
  denied_ = !fix.empty();
  return Error::bad_response("{} ({} refused {}){}", reply.error, address_, method, fix);
}

}  // namespace raftperf::drivers
