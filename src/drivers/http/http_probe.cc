// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <httplib.h>
#include <openssl/evp.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdlib>
#include <functional>
#include <limits>
#include <nlohmann/json.hpp>

#include "base/text_input.h"
#include "drivers/status_probe.h"

namespace raftperf::cluster {
namespace {

using Json = nlohmann::json;
using Role = NodeStatus::Role;

constexpr int kHttpOk = 200;
constexpr int kHttpNotFound = 404;
constexpr const char* kJson = "application/json";
constexpr const char* kStatusDocument = "/raftperf/status";
constexpr const char* kBraftPage = "/raft_stat?console=1";  // as text

/// What a refusal says: its `error` field, or as etcd has it from 3.5 on its `message`, else the
/// beginning of the body.
std::string reason_in(const std::string& body) {
  const Json json = Json::parse(body, nullptr, false);
  for (const char* field : {"error", "message"}) {
    if (json.is_object() && json.contains(field) && json[field].is_string()) {
      return printable(json[field].get_ref<const std::string&>());
    }
  }
  return beginning_of(body);
}

/// Why no answer came, as a sentence: the library has single words only, such as "Read".
std::string problem_of(httplib::Error error) {
  switch (error) {
    case httplib::Error::Connection:
      return "cannot connect";
    case httplib::Error::ConnectionTimeout:
      return "no connection in time";
    case httplib::Error::Read:
      return "no whole HTTP answer came";
    case httplib::Error::SSLConnection:
      return "no TLS connection: it speaks none, or refuses the client's certificate";
    case httplib::Error::SSLLoadingCerts:
      return "tls_ca, tls_cert or tls_key cannot be read";
    case httplib::Error::SSLServerVerification:
      return "the server's certificate is not accepted";
    case httplib::Error::Write:
      return "the request could not be sent";
    default:
      return httplib::to_string(error);
  }
}

/// For connecting, and for each wait for a reply.
void set_timeout(httplib::Client& client, StatusProbe::Timeout timeout) {
  client.set_connection_timeout(timeout);
  client.set_read_timeout(timeout);
  client.set_write_timeout(timeout);
}

/// The body of an answer that says OK, or why there is none.
Result<std::string> body_of(const httplib::Result& reply, const std::string& address,
                            std::string_view path, std::string_view request) {
  if (!reply) {
    return Error{fmt::format("{}{}: {}", address, path, problem_of(reply.error()))};
  }
  if (reply->status != kHttpOk) {
    return Error{fmt::format("{}: {} was answered {}: {}", address, request, reply->status,
                             reason_in(reply->body))};
  }
  return reply->body;
}

/// The probe for servers that tell their state as a document over HTTP, whatever their clients
/// speak.
class HttpProbe final : public StatusProbe {
 public:
  /// `otherwise` is where a server without the document tells its state; null: nowhere.
  HttpProbe(const net::Endpoint& endpoint, const char* otherwise)
      : address_(net::to_string(endpoint)),
        client_(endpoint.host, endpoint.port),
        otherwise_(otherwise) {
    client_.set_keep_alive(true);
    client_.set_tcp_nodelay(true);
  }

  Result<NodeStatus> status(Timeout timeout) override {
    set_timeout(client_, timeout);
    const auto reply = client_.Get(path_);
    if (reply && reply->status == kHttpNotFound && otherwise_ != nullptr && path_ != otherwise_) {
      path_ = otherwise_;
      return status(timeout);
    }
    TRY_ASSIGN(const std::string body, body_of(reply, address_, path_, "status"));
    auto status = path_ == kBraftPage ? parse_braft_page(body) : parse_status_document(body);
    return status ? std::move(status) : Error{fmt::format("{}: {}", address_, status.error())};
  }

  Result<void> write(Timeout timeout) override { return post("/raftperf/write", "{}", timeout); }

  Result<void> transfer_leader(int node, Timeout timeout) override {
    return post("/raftperf/transfer-leader", fmt::format(R"({{"node":{}}})", node), timeout);
  }

 private:
  Result<void> post(const char* path, const std::string& body, Timeout timeout) {
    set_timeout(client_, timeout);
    TRY(body_of(client_.Post(path, body, kJson), address_, path, path));
    return {};
  }

  const std::string address_;
  httplib::Client client_;
  const char* otherwise_;
  const char* path_ = kStatusDocument;
};

// etcd's own API, as JSON over HTTP on the port of its clients:
// https://etcd.io/docs/v3.5/dev-guide/api_grpc_gateway/

constexpr std::uint64_t kDefaultQuota = std::uint64_t{2} << 30U;
constexpr double kNoQuota = 0x1p60;

/// This API takes keys in base64.
std::string base64(std::string_view bytes) {
  std::string text((bytes.size() + 2) / 3 * 4, '\0');
  EVP_EncodeBlock(reinterpret_cast<unsigned char*>(text.data()),
                  reinterpret_cast<const unsigned char*>(bytes.data()),
                  static_cast<int>(bytes.size()));
  return text;
}

/// Numbers of 64 bits are texts in this JSON, and what is 0 or false is left out.
std::uint64_t number(const Json& json, const char* field) {
  return whole_number(json, field).value_or(0);
}

class EtcdProbe final : public StatusProbe {
 public:
  /// What each node has told; 0 until it has been asked. Shared by the probes of all nodes.
  struct Member {
    std::atomic<std::uint64_t> id;  ///< In its cluster, which may have others besides.
    std::atomic<std::uint64_t> cluster;
  };
  using Members = std::vector<Member>;

  EtcdProbe(const net::Endpoint& endpoint, int node, std::shared_ptr<Members> members,
            const Settings& settings)
      : address_(net::to_string(endpoint)),
        node_(node),
        members_(std::move(members)),
        settings_(settings),
        client_(make_client(endpoint)) {
    settings_.emplace("prefix", "raftperf/");
    client_->set_keep_alive(true);
    client_->set_tcp_nodelay(true);
  }

  Result<NodeStatus> status(Timeout timeout) override {
    TRY_ASSIGN(const Json reply, post("maintenance/status", Json::object(), timeout));
    if (reply.value("isLearner", false)) {
      return Error{address_ + " is a learner, which serves no clients: leave it out"};
    }
    const Json header = reply.value("header", Json::object());
    const std::uint64_t self = number(header, "member_id");
    const std::uint64_t leader = number(reply, "leader");
    TRY(join(self, number(header, "cluster_id")));
    // One that no node has, if another member leads.
    const auto leading =
        std::ranges::find_if(*members_, [&](const Member& member) { return member.id == leader; });
    NodeStatus status{.node = node_,
                      .role = leader == 0      ? Role::kCandidate
                              : leader == self ? Role::kLeader
                                               : Role::kFollower,
                      .leader = leader == 0 ? -1 : static_cast<int>(leading - members_->begin()),
                      .term = number(reply, "raftTerm"),
                      .commit_index = number(reply, "raftIndex"),
                      .applied_index = number(reply, "raftAppliedIndex"),
                      .version = "etcd " + reply.value("version", std::string("?")),
                      .database_bytes = number(reply, "dbSize")};
    if (settings_.contains("count")) {
      TRY(count(status, timeout));
    }
    return status;
  }

  Result<void> write(Timeout timeout) override {
    TRY(post("kv/put", Json{{"key", base64(settings_.at("prefix") + "ready")}}, timeout));
    return {};
  }

  Result<void> transfer_leader(int node, Timeout timeout) override {
    const std::string target = std::to_string(members_->at(static_cast<std::size_t>(node)).id);
    TRY(post("maintenance/transfer-leadership", Json{{"targetID", target}}, timeout));
    return {};
  }

  Result<void> remove_keys(Timeout timeout) override {
    TRY(post("kv/deleterange", range(), timeout));
    return {};
  }

  Result<std::optional<Storage>> storage(Timeout timeout) override {
    TRY_ASSIGN(const Json reply, post("maintenance/status", Json::object(), timeout));
    if (quota_ == 0) {
      quota_ = read_quota(reply);
    }
    return std::optional(
        Storage{.bytes = number(reply, "dbSize"),
                .quota_bytes = quota_ == 0 ? kDefaultQuota : quota_,
                .quota_assumed = quota_ == 0,
                .full = reply.value("errors", Json()).dump().find("NOSPACE") != std::string::npos});
  }

  std::vector<std::string> members(Timeout timeout) override {
    const auto reply = post("cluster/member/list", Json::object(), timeout);
    std::vector<std::string> addresses;
    for (const Json& member : reply ? reply->value("members", Json()) : Json()) {
      if (member.is_object() && member.value("isLearner", Json()) != Json(true)) {
        const Json urls = member.value("clientURLs", Json());
        const bool started = !urls.empty() && urls.front().is_string();
        addresses.push_back(started ? printable(urls.front().get<std::string>()) : "(not started)");
      }
    }
    return addresses;
  }

 private:
  /// 0 if the member does not report it. The status has it from etcd 3.6 on.
  std::uint64_t read_quota(const Json& reply) {
    if (const std::uint64_t quota = number(reply, "dbSizeQuota"); quota > 0) {
      return quota;
    }
    const auto metrics = client_->Get("/metrics");
    if (!metrics) {
      return 0;
    }
    const std::string text(value_after(metrics->body, "\netcd_server_quota_backend_bytes "));
    const double bytes = std::strtod(text.c_str(), nullptr);
    // A negative quota switches the limit off.
    return static_cast<std::uint64_t>(bytes >= 0 ? std::min(bytes, kNoQuota) : kNoQuota);
  }

  /// Notes who this node is. Refuses one that an earlier node is already, and one of another
  /// cluster: they would count as further nodes that agree, or lead as well.
  Result<void> join(std::uint64_t self, std::uint64_t cluster) {
    for (int other = 0; other < node_; ++other) {
      const Member& member = (*members_)[static_cast<std::size_t>(other)];
      if (member.cluster != 0 && member.cluster != cluster) {
        return Error{fmt::format("{} belongs to another cluster than node{}", address_, other)};
      }
      if (member.id != 0 && member.id == self) {
        return Error{
            fmt::format("{} is the same member as node{}; name each once", address_, other)};
      }
    }
    Member& own = (*members_)[static_cast<std::size_t>(node_)];
    own.id = self;
    own.cluster = cluster;
    return {};
  }

  [[nodiscard]] Json range() const {
    const std::string& prefix = settings_.at("prefix");
    CHECK(prefix.ends_with('/'));
    std::string end = prefix;
    ++end.back();
    return {{"key", base64(prefix)}, {"range_end", base64(end)}};
  }

  /// How often our keys were written, as this node has it, whatever other clients do. The checksum
  /// is over the revisions of all of them and over the first values.
  Result<void> count(NodeStatus& status, Timeout timeout) {
    Json keys = range();
    // The leader's answer has all that was committed before; the others tell what they have.
    keys["serializable"] = status.role != Role::kLeader;
    Json values = keys;
    keys["keys_only"] = true;
    values["limit"] = std::to_string(kValuesCompared);
    TRY_ASSIGN(const Json all, post("kv/range", keys, timeout));
    TRY_ASSIGN(const Json some, post("kv/range", values, timeout));
    std::uint64_t writes = 0;
    const Json none = Json::array();
    const Json& found = all.contains("kvs") ? all["kvs"] : none;
    for (const Json& each : found) {
      writes += number(each, "version");
    }
    status.operation_count = writes;
    status.checksum =
        std::hash<std::string>()(found.dump() + (some.contains("kvs") ? some["kvs"] : none).dump());
    status.commit_index = status.applied_index;
    return {};
  }

  std::unique_ptr<httplib::Client> make_client(const net::Endpoint& endpoint) {
    const std::string ca = settings_["tls_ca"];
    if (ca.empty()) {
      return std::make_unique<httplib::Client>(address_);
    }
    const std::string name = settings_["tls_server_name"];
    const net::Endpoint wanted{.host = name.empty() ? endpoint.host : name, .port = endpoint.port};
    auto client = std::make_unique<httplib::Client>("https://" + net::to_string(wanted),
                                                    settings_["tls_cert"], settings_["tls_key"]);
    if (!name.empty()) {
      client->set_hostname_addr_map({{name, endpoint.host}});
    }
    if (ca != "system") {
      client->set_ca_cert_path(ca);
    }
    return client;
  }

  /// A request in the name of `user`, if there is one.
  Result<Json> post(const std::string& what, const Json& request, Timeout timeout) {
    if (token_.empty() && !settings_["user"].empty()) {
      TRY_ASSIGN(std::string password, read_text_file(settings_["password_file"]));
      password.erase(std::min(password.find_last_not_of("\r\n") + 1, password.size()));
      TRY_ASSIGN(const Json login,
                 send("auth/authenticate", {{"name", settings_["user"]}, {"password", password}},
                      timeout));
      token_ = login.value("token", "");
      client_->set_default_headers({{"Authorization", token_}});
    }
    auto reply = send(what, request, timeout);
    if (!reply) {
      token_.clear();  // it may have run out
    }
    return reply;
  }

  Result<Json> send(const std::string& what, const Json& request, Timeout timeout) {
    set_timeout(*client_, timeout);
    const auto reply = client_->Post("/v3/" + what, request.dump(), kJson);
    if (reply && reply->status == kHttpNotFound) {
      return Error{
          fmt::format("{} has no {}: it is a proxy, older than etcd 3.4, or runs with "
                      "--enable-grpc-gateway=false. [leader] find = \"none\" in "
                      "systems/etcd/system.toml measures it without",
                      address_, what)};
    }
    const auto body = body_of(reply, address_, "", what);
    if (!body) {
      return Error{body.error() + hint(reply)};
    }
    Json json = Json::parse(*body, nullptr, false);
    return json.is_object()
               ? Result<Json>(std::move(json))
               : Error{fmt::format("{}: {} was answered {}", address_, what, beginning_of(*body))};
  }

  /// What to do about a refusal.
  std::string hint(const httplib::Result& reply) {
    if (reply) {
      const auto says = [&](const char* part) {
        return reply->body.find(part) != std::string::npos;
      };
      return says("user name is empty") ? "; --set user=NAME,password_file=FILE"
             : says("CommonName of client")
                 ? "; members that want client certificates cannot be measured with users"
                 : "";
    }
    // A server that wants something else closes the connection, now before and now after a write.
    if (reply.error() != httplib::Error::Read && reply.error() != httplib::Error::Write) {
      return "";
    }
    return settings_["tls_ca"].empty() ? "; if it speaks TLS: --set tls_ca=FILE"
           : settings_["tls_cert"].empty()
               ? "; if it wants a certificate: --set tls_cert=FILE,tls_key=FILE"
               : "";
  }

  std::string address_;
  int node_;
  std::shared_ptr<Members> members_;
  Settings settings_;
  std::unique_ptr<httplib::Client> client_;
  std::string token_;
  std::uint64_t quota_ = 0;
};

}  // namespace

Result<NodeStatus> parse_status_document(std::string_view text) {
  const Json json = Json::parse(text, nullptr, false);
  if (!json.is_object()) {
    return Error{fmt::format("status document: not a JSON object: {}", beginning_of(text))};
  }
  std::string mistake;  // The first one.
  const auto expect = [&](bool is_right, const char* field, const char* allowed) {
    if (!is_right && mistake.empty()) {
      mistake =
          fmt::format("status document: '{}' is missing or wrong; allowed: {}", field, allowed);
    }
  };
  const auto number = [&](const char* field) {
    const auto value = whole_number(json, field);
    expect(value || json.value(field, Json()).is_null(), field, "a whole number from 0, or null");
    return value;
  };
  const auto node_or_nobody = [&](const char* field) {
    const auto value = number(field);
    expect(!value || *value <= std::numeric_limits<int>::max(), field, "the index of a node");
    return value ? static_cast<int>(*value) : -1;
  };
  constexpr std::array kRoles{Role::kFollower, Role::kCandidate, Role::kLeader, Role::kUnavailable};
  const auto* const role = std::ranges::find_if(
      kRoles, [&](Role each) { return json.value("role", Json()) == Json(to_string(each)); });
  expect(role != kRoles.end(), "role", "follower, candidate, leader, unavailable");
  const auto term = number("term");
  expect(term.has_value(), "term", "a whole number from 0");
  NodeStatus status{.node = node_or_nobody("node"),
                    .role = role != kRoles.end() ? *role : Role::kUnavailable,
                    .leader = node_or_nobody("leader"),
                    .term = term.value_or(0),
                    .commit_index = number("commit_index").value_or(0),
                    .applied_index = number("applied_index").value_or(0),
                    .operation_count = number("operation_count"),
                    .checksum = number("checksum"),
                    .run_token = number("run_token"),
                    .version = "",
                    .database_bytes = 0};
  return mistake.empty() ? Result<NodeStatus>(std::move(status)) : Error{mistake};
}

Result<NodeStatus> parse_braft_page(std::string_view text) {
  const std::string_view state = value_after(text, "\nstate: ");
  if (state.empty()) {
    return Error{fmt::format("/raft_stat names no state: {}", beginning_of(text))};
  }
  NodeStatus status{.term = number_after(text, "\nterm: "),
                    .applied_index = number_after(text, "known_applied_index: ")};
  if (state == "LEADER" || state == "TRANSFERRING") {
    status.role = Role::kLeader;
  } else if (state == "FOLLOWER" || state == "CANDIDATE") {
    status.role = state == "FOLLOWER" ? Role::kFollower : Role::kCandidate;
  }
  return status;
}

Probes make_http_probes(const Endpoints& endpoints, bool is_braft) {
  return make_each<HttpProbe>(endpoints, is_braft ? kBraftPage : nullptr);
}

Probes make_etcd_probes(const Endpoints& endpoints, const Settings& settings) {
  const auto members = std::make_shared<EtcdProbe::Members>(endpoints.size());
  Probes probes;
  for (const net::Endpoint& endpoint : endpoints) {
    const int node = static_cast<int>(probes.size());
    probes.push_back(std::make_unique<EtcdProbe>(endpoint, node, members, settings));
  }
  return probes;
}

}  // namespace raftperf::cluster
