// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

namespace raftperf::cluster {

/// The name of a call by this machine's numbers: "fsync", or "system call 312" for one that servers
/// rarely block in.
std::string system_call_name(long number);

/// Whether threads sleep in this call when they have nothing to do.
bool waits_for_work(long number);

/// Whether a call of this name makes writes durable. Synchronous direct writes use io_submit.
bool is_disk_sync(std::string_view name);

}  // namespace raftperf::cluster
