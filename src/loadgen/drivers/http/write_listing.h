// SPDX-License-Identifier: Apache-2.0
//
// The writes that a node has applied, read over HTTP.
#pragma once

#include "drivers/http/http_client.h"
#include "wire/cpp/applied_writes.h"

namespace raftperf::drivers {

/// Reads the writes from a server whose status document announces a ledger.
Result<wire::AppliedWrites> read_ledger(HttpClient& client, std::uint64_t stream,
                                        std::chrono::milliseconds timeout);

/// Reads the writes from a system definition's `list_path`, which returns a JSON array of keys.
Result<wire::AppliedWrites> list_written_keys(HttpClient& client, const std::string& path,
                                              std::chrono::milliseconds timeout);

}  // namespace raftperf::drivers
