// SPDX-License-Identifier: Apache-2.0
#include "cluster/advertised_member.h"

#include "drivers/protocol.h"

namespace raftperf::cluster {

std::optional<AdvertisedMember> reach_member(const std::string& advertised,
                                             const StatusSource& source, std::uint64_t cluster_id) {
  constexpr std::chrono::milliseconds kTimeout{3000};
  const auto parsed = drivers::protocol_named(source.protocol).parse_addresses(advertised);
  if (!parsed) {
    return std::nullopt;
  }
  // Without TLS, nothing shows yet that an advertised address may be trusted with credentials.
  const auto probes =
      make_probes(source.setting("tls_ca").empty() ? StatusSource(source.protocol) : source,
                  {parsed->nodes.front()});
  const auto status = probes ? probes->front()->status(kTimeout) : Error{};
  if (!status || status->member_id == 0 || status->cluster_id != cluster_id) {
    return std::nullopt;
  }
  return AdvertisedMember{.address = parsed->nodes.front(), .member_id = status->member_id};
}

}  // namespace raftperf::cluster
