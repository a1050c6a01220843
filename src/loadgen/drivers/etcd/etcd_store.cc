// SPDX-License-Identifier: Apache-2.0
#include "drivers/etcd/etcd_store.h"

#include <algorithm>
#include <protozero/pbf_writer.hpp>
#include <utility>

#include "base/random.h"
#include "drivers/etcd/etcd_keys.h"
#include "drivers/etcd/etcd_names.h"
#include "drivers/etcd/etcd_watch.h"
#include "net/protobuf.h"

namespace raftperf::drivers {
namespace {

using net::protobuf::find_field;

constexpr EtcdClient::Timeout kStoreTimeout{10'000};
constexpr EtcdClient::Timeout kCompactionTimeout{60'000};
// Below etcd's default limits of 128 operations and 1.5 MiB for a request.
constexpr std::uint64_t kPutsPerBatch = 100;
constexpr std::uint64_t kBytesPerBatch = 1U << 20U;

std::uint64_t header_revision(std::string_view response) {
  return find_field(find_field(response, 1).text(), 3).value;
}

class EtcdStore final : public ObjectStore {
 public:
  EtcdStore(const net::Endpoint& member, std::shared_ptr<const TlsClient> tls,
            Credentials credentials, std::string prefix)
      : member_(member),
        tls_(std::move(tls)),
        client_(member, tls_, std::move(credentials)),
        prefix_(std::move(prefix)) {}

  Result<std::uint64_t> revision() override {
    std::string request;
    protozero::pbf_writer(request).add_bytes(1, prefix_);
    TRY_ASSIGN(const std::string response, client_.call("KV/Range", request, kStoreTimeout));
    return header_revision(response);
  }

  Result<bool> is_stored(std::uint64_t revision) override {
    std::string request;
    protozero::pbf_writer writer(request);
    writer.add_bytes(1, prefix_);
    writer.add_uint64(4, revision);
    const auto read = client_.call("KV/Range", request, kStoreTimeout);
    if (!read && read.error().find("compacted") == std::string::npos) {
      return read.failure();
    }
    return read.ok();
  }

  [[nodiscard]] std::uint64_t batch_size(const load::Group& group) const override {
    return std::clamp<std::uint64_t>(kBytesPerBatch / std::max(1U, group.value_size), 1,
                                     kPutsPerBatch);
  }

  Result<std::uint64_t> write(const load::Group& group, std::span<const std::uint64_t> keys,
                              std::uint64_t lease) override {
    std::string request;
    std::string value(group.value_size, '\0');
    protozero::pbf_writer transaction(request);
    for (const std::uint64_t key : keys) {
      load::write_payload({.value = scramble(key)}, std::as_writable_bytes(std::span(value)));
      protozero::pbf_writer success(transaction, 2);
      protozero::pbf_writer put(success, 2);
      put.add_bytes(1, etcd::object_key(prefix_, group.name, key));
      put.add_bytes(2, value);
      if (lease != 0) {
        put.add_uint64(3, etcd::lease_id(prefix_, lease));
      }
    }
    TRY_ASSIGN(const std::string response, client_.call("KV/Txn", request, kStoreTimeout));
    return header_revision(response);
  }

  Result<load::Objects::Stored> stored(const load::Group& group) override {
    load::Objects::Stored found;
    EtcdKeys keys(client_, etcd::group_prefix(prefix_, group.name), group.value_size);
    TRY(keys.scan(EtcdKeys::Consistency::kLinearizable, [&found](const auto& entries) {
      for (const std::string_view entry : entries) {
        found.emplace_hint(found.end(), etcd::number_of_key(find_field(entry, 1).text()),
                           find_field(entry, 3).value);
      }
      return Result<void>();
    }));
    return found;
  }

  Result<void> compact(std::uint64_t revision, bool waits) override {
    std::string request;
    protozero::pbf_writer writer(request);
    writer.add_uint64(1, revision);
    writer.add_bool(2, waits);  // Physical: the same work, but the response waits for it.
    TRY(client_.call("KV/Compact", request, kCompactionTimeout));
    return {};
  }

  Result<void> grant(std::uint64_t lease, std::chrono::seconds ttl) override {
    std::string request;
    protozero::pbf_writer writer(request);
    writer.add_int64(1, ttl.count());
    writer.add_uint64(2, etcd::lease_id(prefix_, lease));
    TRY(client_.call("Lease/LeaseGrant", request, kStoreTimeout));
    return {};
  }

  Result<void> revoke(std::uint64_t lease) override {
    std::string request;
    protozero::pbf_writer(request).add_uint64(1, etcd::lease_id(prefix_, lease));
    if (const auto revoked = client_.call("Lease/LeaseRevoke", request, kStoreTimeout);
        !revoked && revoked.error().find("lease not found") == std::string::npos) {
      return revoked.failure();
    }
    return {};
  }

  Result<std::unique_ptr<WatchFeed>> open_feed(const std::vector<load::Group>& groups,
                                               load::TimePoint deadline) override {
    TRY(client_.log_in(kStoreTimeout));
    return open_etcd_feed(member_, tls_, client_.token(), {prefix_, groups}, deadline);
  }

 private:
  net::Endpoint member_;
  std::shared_ptr<const TlsClient> tls_;
  EtcdClient client_;
  std::string prefix_;
};

}  // namespace

Result<std::unique_ptr<ObjectStore>> make_etcd_store(const cluster::StatusSource& source,
                                                     const net::Endpoint& member) {
  auto settings = source.settings;
  TRY_ASSIGN(std::shared_ptr<const TlsClient> tls, TlsClient::take(settings, "h2"));
  TRY_ASSIGN(Credentials credentials, Credentials::take(settings));
  return std::unique_ptr<ObjectStore>(
      std::make_unique<EtcdStore>(member, std::move(tls), std::move(credentials), source.prefix));
}

}  // namespace raftperf::drivers
