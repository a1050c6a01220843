// SPDX-License-Identifier: Apache-2.0
#include "drivers/etcd/etcd_keys.h"

#include <algorithm>
#include <protozero/pbf_writer.hpp>

#include "base/random.h"
#include "drivers/status_probe.h"
#include "drivers/written_keys.h"
#include "net/protobuf.h"

namespace raftperf::drivers {
namespace {

using net::protobuf::find_field;

// Field numbers of rpc.proto and kv.proto.
enum RangeRequest : std::uint32_t {
  kKey = 1,
  kRangeEnd = 2,
  kLimit = 3,
  kSerializable = 7,
  kKeysOnly = 8
};
enum RangeResponse : std::uint32_t { kEntries = 2, kMore = 3 };
enum KeyValue : std::uint32_t { kLastRevision = 3, kVersion = 4 };

constexpr std::size_t kFirstPageKeys = 16;  // Few, because their size is not known yet.
// Pages are large and may take long: etcd walks its index to the end of the range for each.
constexpr std::size_t kPageBytes = std::size_t{16} << 20U;
constexpr EtcdClient::Timeout kTimeout{60'000};
constexpr std::size_t kDeleteBatch = 2000;

std::string key_range(const std::string& from, const std::string& to) {
  std::string request;
  protozero::pbf_writer writer(request);
  writer.add_bytes(kKey, from);
  if (!to.empty()) {
    writer.add_bytes(kRangeEnd, to);
  }
  return request;
}

/// The lowest key above that of a KeyValue message.
std::string after(std::string_view entry) {
  return std::string(find_field(entry, kKey).text()) + '\0';
}

}  // namespace

EtcdKeys::EtcdKeys(EtcdClient& client, std::string prefix, std::size_t value_bytes)
    : client_(client), prefix_(std::move(prefix)), end_(prefix_), value_bytes_(value_bytes) {
  CHECK(prefix_.ends_with('/'));
  ++end_.back();
}

Result<void> EtcdKeys::put(std::string_view name, EtcdClient::Timeout timeout) {
  TRY(client_.call("KV/Put", key_range(prefix_ + std::string(name), ""), timeout));
  return {};
}

Result<void> EtcdKeys::scan(Consistency consistency, const Visit& visit) {
  // Before 3.7, etcd loads the values of a page even if it returns only the keys.
  const auto keys_per_page = [this](std::size_t entry_bytes) {
    return std::max<std::size_t>(1, kPageBytes / (entry_bytes + value_bytes_));
  };
  std::string from = prefix_;
  std::size_t limit = std::min(kFirstPageKeys, keys_per_page(prefix_.size()));
  while (true) {
    std::string request = key_range(from, end_);
    protozero::pbf_writer writer(request);
    writer.add_uint64(kLimit, limit);
    writer.add_bool(kSerializable, consistency == Consistency::kLocal);
    writer.add_bool(kKeysOnly, true);
    TRY_ASSIGN(const std::string page, client_.call("KV/Range", request, kTimeout));
    const std::vector<std::string_view> entries = net::protobuf::repeated_field(page, kEntries);
    TRY(visit(entries));
    if (entries.empty() || find_field(page, kMore).value == 0) {
      return {};
    }
    from = after(entries.back());
    limit = keys_per_page(page.size() / entries.size());
  }
}

Result<EtcdKeys::Count> EtcdKeys::count(Consistency consistency) {
  Count total;
  const auto add = [&](std::string_view bytes) {
    total.checksum = scramble(total.checksum + std::hash<std::string_view>()(bytes));
  };
  std::vector<std::string> first_keys;
  const Visit add_page = [&](const std::vector<std::string_view>& entries) {
    for (const std::string_view entry : entries) {
      total.writes += find_field(entry, kVersion).value;
      add(entry);
      if (first_keys.size() < cluster::kValuesCompared) {
        first_keys.emplace_back(find_field(entry, kKey).text());
      }
    }
    return Result<void>();
  };
  TRY(scan(consistency, add_page));
  // The first value shows how many fit into one response.
  for (std::size_t i = 0, batch = 1; i < first_keys.size();) {
    const std::size_t end = std::min(first_keys.size(), i + batch);
    std::string request = key_range(first_keys[i], first_keys[end - 1] + '\0');
    protozero::pbf_writer(request).add_bool(kSerializable, consistency == Consistency::kLocal);
    TRY_ASSIGN(const std::string page, client_.call("KV/Range", request, kTimeout));
    std::ranges::for_each(net::protobuf::repeated_field(page, kEntries), add);
    batch = std::max<std::size_t>(1, kPageBytes * (end - i) / (page.size() + 1));
    i = end;
  }
  return total;
}

Result<wire::AppliedWrites> EtcdKeys::applied_writes() {
  wire::AppliedWrites applied{.chain = 0};
  const Visit add_page = [&](const std::vector<std::string_view>& entries) {
    for (const std::string_view entry : entries) {
      add_written_key(find_field(entry, kKey).text(), find_field(entry, kVersion).value,
                      find_field(entry, kLastRevision).value, applied);
    }
    return Result<void>();
  };
  TRY(scan(Consistency::kLocal, add_page));
  return applied;
}

Result<void> EtcdKeys::remove() {
  const Visit remove_page = [&](const std::vector<std::string_view>& entries) -> Result<void> {
    for (std::size_t i = 0; i < entries.size(); i += kDeleteBatch) {
      const std::string first(find_field(entries[i], kKey).text());
      const std::string_view last = entries[std::min(i + kDeleteBatch, entries.size()) - 1];
      TRY(client_.call("KV/DeleteRange", key_range(first, after(last)), kTimeout));
    }
    return {};
  };
  const auto scanned = scan(Consistency::kLinearizable, remove_page);
  if (!scanned && !client_.denied()) {  // A user who may only write can still delete.
    return scanned.failure();
  }
  TRY(client_.call("KV/DeleteRange", key_range(prefix_, end_), kTimeout));
  return {};
}

}  // namespace raftperf::drivers
