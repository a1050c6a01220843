// SPDX-License-Identifier: Apache-2.0
#include "wire/cpp/applied_writes.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "wire/cpp/frame.h"
#include "wire/cpp/ledger.h"

namespace raftperf::wire {
namespace {

// So many runs take 64 MiB.
constexpr std::uint64_t kRunsMax = std::uint64_t{1} << 22U;

struct PageHeader {
  std::uint64_t streams_begun = 0;
  std::uint64_t chain = 0;
  std::uint64_t write_count = 0;
  std::uint64_t run_count = 0;

  friend bool operator==(const PageHeader&, const PageHeader&) = default;
};

Result<PageHeader> header_of(std::span<const std::byte> page, std::uint64_t from) {
  if (page.size() < sizeof(PageHeader)) {
    return Error::bad_response("a reply of {} bytes is too short", page.size());
  }
  const auto header = load<PageHeader>(page.data());
  if (header.run_count > kRunsMax) {
    return Error::bad_response("the list has {} runs, and the limit is {}", header.run_count,
                               kRunsMax);
  }
  const std::uint64_t runs =
      std::min(header.run_count - std::min(from, header.run_count), kRunsPerPage);
  if (page.size() != sizeof header + runs * sizeof(NumberRun)) {
    return Error::bad_response("a reply of {} bytes does not fit its {} runs", page.size(), runs);
  }
  return header;
}

}  // namespace

Result<AppliedWrites> read_applied_writes(const FetchPage& fetch) {
  AppliedWrites applied;
  PageHeader first;
  for (std::uint64_t from = 0; from == 0 || from < first.run_count; from += kRunsPerPage) {
    TRY_ASSIGN(const std::string body, fetch(from));
    const auto page = std::as_bytes(std::span(body));
    TRY_ASSIGN(const PageHeader header, header_of(page, from));
    if (from > 0 && header != first) {
      return Error::bad_response("the list changed while it was read");
    }
    first = header;
    for (std::size_t at = sizeof header; at < page.size(); at += sizeof(NumberRun)) {
      const auto run = load<NumberRun>(page.data() + at);
      if (run.first >= run.end || run.end > kWriteNumberEnd ||
          run.end - run.first > header.write_count - applied.count) {
        return Error::bad_response("the run from {} to {} is invalid", run.first, run.end);
      }
      applied.numbers.add(run);
      applied.count += run.end - run.first;
    }
  }
  if (applied.count != first.write_count) {
    return Error::bad_response("the list has {} of its {} writes", applied.count,
                               first.write_count);
  }
  applied.chain = first.chain;
  applied.streams_begun = first.streams_begun;
  return applied;
}

}  // namespace raftperf::wire
