// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>

#include "drivers/etcd/etcd_client.h"
#include "wire/cpp/applied_writes.h"

namespace raftperf::drivers {

/// The keys below one prefix in etcd. Reads them in pages, so that neither this process nor etcd
/// needs memory for all of them.
class EtcdKeys {
 public:
  enum class Consistency : std::uint8_t { kLinearizable, kLocal };
  struct Count {
    std::uint64_t writes = 0;    ///< The sum of the keys' versions.
    std::uint64_t checksum = 0;  ///< Over the revisions of all keys and the first values.
  };

  /// `client` must outlive this object. REQUIRES: `prefix` ends with a slash.
  EtcdKeys(EtcdClient& client, std::string prefix, std::size_t value_bytes);

  Result<void> put(std::string_view name, EtcdClient::Timeout timeout);
  Result<Count> count(Consistency consistency);
  /// Reads the writes from this member's own copy, for a load with one key per write.
  Result<wire::AppliedWrites> applied_writes();
  /// Deletes the keys in batches, because etcd applies no other write during a deletion.
  Result<void> remove();
  /// Takes the KeyValue messages of one page, without values.
  using Visit = std::function<Result<void>(const std::vector<std::string_view>&)>;
  Result<void> scan(Consistency consistency, const Visit& visit);

 private:
  EtcdClient& client_;
  std::string prefix_;
  std::string end_;
  std::size_t value_bytes_;
};

}  // namespace raftperf::drivers
