// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

namespace raftperf::record {

/// Maps a latency in ns to the share of the responses that took longer.
using SlowerShares = std::map<std::int64_t, double>;

/// "20000=0.005 30000=0.001", with the latencies in us.
std::string shares_text(const SlowerShares& shares);
/// Parses the text of a stored result, as far as it can be read.
SlowerShares stored_shares(std::string_view text);

}  // namespace raftperf::record
