// SPDX-License-Identifier: Apache-2.0
#include "fault/round_trips.h"

#include <fmt/format.h>

#include <optional>
#include <sstream>

#include "base/units.h"

namespace raftperf::fault {
namespace {

// Status probes and the first write take up to three round trips, within a timeout of 1.5 s.
constexpr std::chrono::milliseconds kRoundTripMax{400};

Error invalid_rtt(const std::string& problem) {
  return Error::invalid(problem + " (examples: 0.4ms or 0.4ms,0-2:30ms,1-2:30ms)");
}

Result<Link> parse_link(std::string_view text, int nodes) {
  const std::size_t dash = text.find('-');
  const Link link = link_between(parse_digits<int>(text.substr(0, dash)).value_or(-1),
                                 parse_digits<int>(text.substr(dash + 1)).value_or(-1));
  if (link.first < 0 || link.first == link.second || link.second >= nodes) {
    return invalid_rtt(
        fmt::format("{} is not a pair of the nodes 0 to {}", in_quotes(text), nodes - 1));
  }
  return link;
}

}  // namespace

Result<RoundTrips> parse_round_trips(std::string_view text, int nodes) {
  RoundTrips trips;
  std::optional<std::chrono::nanoseconds> others;
  std::istringstream entries(text.empty() ? "" : std::string(text) + ",");
  for (std::string entry; std::getline(entries, entry, ',');) {
    const std::size_t colon = entry.find(':');
    const auto time = parse_duration(colon == std::string::npos ? entry : entry.substr(colon + 1));
    if (!time || *time > kRoundTripMax) {
      return invalid_rtt("expected a round trip from 0 to " + format_duration(kRoundTripMax));
    }
    if (colon != std::string::npos) {
      TRY_ASSIGN(const Link link, parse_link(entry.substr(0, colon), nodes));
      if (!trips.emplace(link, *time).second) {
        return invalid_rtt(fmt::format("the pair {}-{} is given twice", link.first, link.second));
      }
    } else if (std::exchange(others, *time)) {
      return invalid_rtt("only one value can apply to all pairs");
    }
  }
  for (int a = 0; a < nodes; ++a) {
    for (int b = a + 1; b < nodes; ++b) {
      trips.emplace(Link(a, b), others.value_or(std::chrono::nanoseconds(0)));
    }
  }
  return trips;
}

}  // namespace raftperf::fault
