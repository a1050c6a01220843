// SPDX-License-Identifier: Apache-2.0
#include "record/slower_shares.h"

#include <fmt/format.h>

#include <sstream>

namespace raftperf::record {

std::string shares_text(const SlowerShares& shares) {
  std::string text;
  for (const auto& [latency_ns, share] : shares) {
    text += fmt::format("{}{}={}", text.empty() ? "" : " ", latency_ns / 1000, share);
  }
  return text;
}

SlowerShares stored_shares(std::string_view text) {
  SlowerShares shares;
  std::istringstream stored{std::string(text)};
  std::int64_t latency_us = 0;
  double share = 0;
  for (char sign = 0; stored >> latency_us >> sign >> share && sign == '=';) {
    if (latency_us > 0 && latency_us < INT64_MAX / 1000 && share >= 0 && share <= 1) {
      shares[1000 * latency_us] = share;
    }
  }
  return shares;
}

}  // namespace raftperf::record
