// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "plan/client_plan.h"

namespace raftperf::run {

struct SessionContext;

/// Whether memory, disk and quota have room for what the session preloads and stores. The quota is
/// known only once the nodes run. If raftperf did not start the cluster, only the quota is known;
/// QuotaGuard checks that.
Result<void> check_room_for_load(const SessionContext& context);

/// The free bytes of "memory", "shm" and "disk".
using FreeBytes = std::map<std::string, std::uint64_t>;

/// Whether this machine has room for what its nodes preload, before they start. The error says what
/// the preload would need.
Result<void> check_room_here(const ClientPlan& plan, const FreeBytes& free);

/// "preloading [####....] 1,000 of 5,000 keys"
std::string preload_progress(std::uint64_t done, std::uint64_t total, std::string_view unit);

}  // namespace raftperf::run
