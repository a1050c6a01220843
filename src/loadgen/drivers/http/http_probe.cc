// SPDX-License-Identifier: Apache-2.0
#include "drivers/http/http_probe.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "base/reply_text.h"
#include "drivers/http/http_client.h"
#include "drivers/http/http_message.h"
#include "drivers/http/leader_page.h"
#include "drivers/http/status_document.h"
#include "drivers/http/write_listing.h"

namespace raftperf::cluster {
namespace {

using Json = nlohmann::json;

constexpr int kHttpNotFound = 404;
constexpr std::chrono::seconds kListTimeout{10};

/// What a refusal says: its `error` or `message` field, else the beginning of the body.
std::string reason_in(const std::string& body) {
  const Json json = Json::parse(body, nullptr, false);
  for (const char* field : {"error", "message"}) {
    if (json.is_object() && json.contains(field) && json[field].is_string()) {
      return printable(json[field].get_ref<const std::string&>());
    }
  }
  return beginning_of(body);
}

/// The probe for servers that tell their state as a document over HTTP, whatever their clients
/// speak.
class HttpProbe final : public StatusProbe {
 public:
  HttpProbe(const net::Endpoint& endpoint, const StatusSource& source, StatusPage fallback)
      : address_(net::to_string(endpoint)),
        source_(source),
        client_(endpoint, source),
        fallback_(std::move(fallback)) {
    if (has_leader_page()) {
      page_ = leader_page(source);
    }
  }

  Result<NodeStatus> status(Timeout timeout) override {
    TRY_ASSIGN(const auto reply, client_.request("GET", page_.path, "", timeout));
    if (reply.status == kHttpNotFound && fallback_.parse) {
      page_ = std::exchange(fallback_, {});
      return status(timeout);
    }
    TRY(check_ok(reply, "status"));
    auto parsed = page_.parse(reply.body);
    if (parsed && source_.counts && lists_keys()) {
      TRY_ASSIGN(const auto applied, applied_writes(0, kListTimeout));
      parsed->operation_count = applied.count;
      parsed->commit_index = parsed->applied_index;
    }
    return parsed ? std::move(parsed) : parsed.failure().prefixed("{}: ", address_);
  }

  Result<void> check_access(Timeout timeout) override {
    const auto reply = client_.request("GET", page_.path, "", timeout);
    if (!reply) {
      return client_.tls_failed() ? reply.failure() : Result<void>();
    }
    if (reply->status == 401 || reply->status == 403) {
      return Error::bad_response("HTTP {}: {} ({} refused the status request)", reply->status,
                                 reason_in(reply->body), address_)
          .advise("pass credentials with --set headers_file=FILE");
    }
    return {};
  }

  /// A third-party service has no such route; the run's preflight waits for its first write.
  Result<void> write(Timeout timeout) override {
    return has_leader_page() ? Result<void>() : post("/raftperf/write", "{}", timeout);
  }

  Result<void> transfer_leader(int node, Timeout timeout) override {
    if (has_leader_page()) {
      return Error::unsupported("this system's description has no way to move the leader")
          .advise("use --leader any");
    }
    return post("/raftperf/transfer-leader", fmt::format(R"({{"node":{}}})", node), timeout);
  }

  Result<std::uint64_t> delay_apply(std::chrono::nanoseconds delay, Timeout timeout) override {
    constexpr const char* kPath = "/raftperf/delay-apply";
    if (has_leader_page()) {
      return Error::unsupported("a third-party service cannot delay applying");
    }
    TRY_ASSIGN(const auto reply,
               client_.request("POST", kPath, std::to_string(delay.count()), timeout));
    TRY(check_ok(reply, kPath));
    const Json count = Json::parse(reply.body, nullptr, false);
    if (!count.is_number_unsigned()) {
      return Error::bad_response("{}: {} returned no number: {}", address_, kPath,
                                 beginning_of(reply.body));
    }
    return count.get<std::uint64_t>();
  }

  Result<void> remove_keys(Timeout timeout) override {
    const std::string path = source_.setting("delete_path");
    if (source_.prefix.empty() || path.find(drivers::kPrefixPlaceholder) == std::string::npos) {
      return Error::unsupported("the description has no delete_path");
    }
    TRY_ASSIGN(const auto reply,
               client_.request("DELETE", drivers::with_prefix(path, source_.prefix), "", timeout));
    if (reply.status / 100 != 2) {
      return Error::bad_response("HTTP {}: {}", reply.status, reason_in(reply.body));
    }
    return {};
  }

  Result<wire::AppliedWrites> applied_writes(std::uint64_t stream, Timeout timeout) override {
    const std::string path = drivers::with_prefix(source_.setting("list_path"), source_.prefix);
    return lists_keys() ? drivers::list_written_keys(client_, path, timeout)
                        : drivers::read_ledger(client_, stream, timeout);
  }

 private:
  /// Only with one key per write does the number of keys count the writes.
  [[nodiscard]] bool lists_keys() const { return source_.settings.contains("key_per_write"); }
  [[nodiscard]] bool has_leader_page() const { return source_.settings.contains("status_path"); }

  [[nodiscard]] Result<void> check_ok(const drivers::HttpClient::Reply& reply,
                                      std::string_view request) const {
    if (reply.status / 100 != 2) {
      return Error::bad_response("{}: {} returned {}: {}", address_, request, reply.status,
                                 reason_in(reply.body));
    }
    return {};
  }

  Result<void> post(const char* path, const std::string& body, Timeout timeout) {
    TRY_ASSIGN(const auto reply, client_.request("POST", path, body, timeout));
    return check_ok(reply, path);
  }

  std::string address_;
  StatusSource source_;
  drivers::HttpClient client_;
  StatusPage page_{.path = "/raftperf/status", .parse = parse_status_document};
  StatusPage fallback_;
};

}  // namespace

Probes make_page_probes(const StatusSource& source, const Endpoints& endpoints,
                        const StatusPage& fallback) {
  Probes probes;
  for (const net::Endpoint& endpoint : endpoints) {
    probes.push_back(
        std::make_unique<HttpProbe>(endpoint, for_node(source, probes.size()), fallback));
  }
  return probes;
}

Result<Probes> make_http_probes(const StatusSource& source, const Endpoints& endpoints) {
  return make_page_probes(source, endpoints, {});
}

}  // namespace raftperf::cluster
