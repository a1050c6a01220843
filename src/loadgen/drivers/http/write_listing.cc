// SPDX-License-Identifier: Apache-2.0
#include "drivers/http/write_listing.h"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/reply_text.h"
#include "drivers/written_keys.h"

namespace raftperf::drivers {
namespace {

/// An empty reply with status 404 gives `if_absent`.
Result<std::string> get_listing(HttpClient& client, const std::string& path,
                                std::chrono::milliseconds timeout, Result<std::string> if_absent) {
  constexpr std::size_t kMebibytesMax = 64;
  std::string body;
  const auto fits = [&body] { return body.size() <= kMebibytesMax << 20U; };
  const auto status = client.get(path, timeout, [&](std::string_view piece) {
    body += piece;
    return fits();
  });
  if (!status) {
    return Error::bad_response(fits() ? status.error()
                                      : fmt::format("the reply exceeds {} MiB", kMebibytesMax));
  }
  if (*status == 404 && body.empty()) {
    return if_absent;
  }
  if (*status != 200) {
    return Error::bad_response("HTTP {}: {}", *status, cluster::beginning_of(body));
  }
  return body;
}

}  // namespace

Result<wire::AppliedWrites> read_ledger(HttpClient& client, std::uint64_t stream,
                                        std::chrono::milliseconds timeout) {
  return wire::read_applied_writes([&](std::uint64_t from) {
    return get_listing(client,
                       fmt::format("/raftperf/applied-writes?stream={}&from={}", stream, from),
                       timeout, Error::bad_response("HTTP 404"));
  });
}

Result<wire::AppliedWrites> list_written_keys(HttpClient& client, const std::string& path,
                                              std::chrono::milliseconds timeout) {
  TRY_ASSIGN(const std::string body, get_listing(client, path, timeout, std::string("[]")));
  const auto keys = nlohmann::json::parse(body, nullptr, false);
  if (!keys.is_array() ||
      !std::all_of(keys.begin(), keys.end(), [](const auto& key) { return key.is_string(); })) {
    return Error::bad_response("list_path returned no JSON array of keys: " +
                               cluster::beginning_of(body));
  }
  wire::AppliedWrites applied;
  for (const auto& key : keys) {
    add_written_key(key.get_ref<const std::string&>(), 1, 0, applied);
  }
  return applied;
}

}  // namespace raftperf::drivers
