// SPDX-License-Identifier: Apache-2.0
#include "report/wait_text.h"

#include <fmt/format.h>

#include "base/enum_name.h"
#include "base/numbers.h"

namespace raftperf::report {
namespace {

std::string_view wait_words(load::Wait wait) {
  return enum_name(wait, {"a leader", "a connection (--connections; with HTTP/1.1, --max-inflight)",
                          "the server's limit of requests per connection (--connections)",
                          "the server to read earlier requests (--connections)"});
}

}  // namespace

Blocks wait_lines(const record::RunRecord& record) {
  const double total_ns =
      record.response.mean.value_or(0) * static_cast<double>(record.response.count);
  Blocks text;
  for (std::size_t i = 0; i < load::kWaitCount; ++i) {
    const auto wait = static_cast<load::Wait>(i);
    const double share = load::waited_share(record.counts, wait, total_ns);
    if (share >= load::kWaitedShareNoted) {
      text += field(text.empty() ? "in client" : "",
                    {fmt::format("{:.0f} % of the response time, waiting for {}", 100 * share,
                                 wait_words(wait))});
    }
  }
  if (record.counts.resent > 0) {
    const std::uint64_t unproven = record.counts.resent_unproven;
    text += field(
        "sent again",
        {fmt::format(
            "{}, which the server had left unprocessed{}", count_text(record.counts.resent),
            unproven == 0 ? ""
                          : fmt::format(", or for {} of them unanswered", count_text(unproven)))});
  }
  return text;
}

}  // namespace raftperf::report
