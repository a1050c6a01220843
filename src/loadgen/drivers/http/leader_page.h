// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>

#include "drivers/http/http_probe.h"

namespace raftperf::cluster {

/// The keys of `[leader]` that describe a service's own status page (systems/README.md).
inline constexpr std::array<std::string_view, 6> kLeaderPageKeys{
    "status_path", "is_leader", "term", "unapplied", "applied_index", "version"};

Result<void> check_leader_page_key(const StatusSource& source, std::string_view key);

/// Replaces `{node}` in `is_leader` by the node's index.
StatusSource for_node(StatusSource source, std::size_t node);

/// REQUIRES: each key passes `check_leader_page_key`.
StatusPage leader_page(const StatusSource& source);

}  // namespace raftperf::cluster
