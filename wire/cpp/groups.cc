// SPDX-License-Identifier: Apache-2.0
#include "wire/cpp/groups.h"

#include <algorithm>

#include "wire/cpp/frame.h"
#include "wire/cpp/ledger.h"

namespace raftperf::wire {
namespace {

constexpr std::size_t kHeadSize = 8;

/// For each remainder modulo the number of groups, the quotients of the listed numbers.
std::vector<NumberRuns> quotients_of(std::span<const AppliedWrites> groups) {
  const std::uint64_t stride = kWriteNumberEnd / groups.size();
  std::vector<NumberRuns> quotients(groups.size());
  for (const AppliedWrites& group : groups) {
    for (std::size_t i = 0; i < group.numbers.run_count(); ++i) {
      const NumberRun run = group.numbers.run(i);
      const std::uint64_t remainder =
          std::min<std::uint64_t>(run.first / stride, groups.size() - 1);
      quotients[remainder].add({run.first - remainder * stride, run.end - remainder * stride});
    }
  }
  return quotients;
}

}  // namespace

std::vector<std::byte> GroupLeaders::body() const {
  std::vector<std::byte> bytes(kHeadSize + leaders.size());
  store(bytes.data(), active);
  store<std::uint32_t>(bytes.data() + sizeof active, awaits_quiescence ? 1 : 0);
  std::ranges::copy(std::as_bytes(std::span(leaders)), bytes.begin() + kHeadSize);
  return bytes;
}

GroupLeaders GroupLeaders::read(std::span<const std::byte> body) {
  GroupLeaders list{
      .active = load<std::uint32_t>(body.data()),
      .awaits_quiescence = (load<std::uint32_t>(body.data() + sizeof active) & 1U) != 0,
      .leaders = std::vector<std::uint8_t>(body.size() - kHeadSize)};
  std::ranges::copy(body.subspan(kHeadSize),
                    std::as_writable_bytes(std::span(list.leaders)).begin());
  return list;
}

AppliedWrites merge_groups(std::span<const AppliedWrites> groups) {
  AppliedWrites all{.chain = 0};
  for (const AppliedWrites& group : groups) {
    all.count += group.count;
    all.chain = hash_round(all.chain.value_or(0), group.chain.value_or(0));
    all.streams_begun = std::max(all.streams_begun, group.streams_begun);
  }
  // A quotient that has every remainder stands for consecutive numbers. Only the rest, which is
  // small in a correct system, is added number by number.
  const std::uint64_t count = groups.size();
  const std::vector<NumberRuns> quotients = quotients_of(groups);
  NumberSet whole = quotients.front().distinct();
  for (const NumberRuns& each : quotients) {
    whole = intersection(whole, each.distinct());
  }
  for (const NumberRun& run : whole) {
    all.numbers.add({run.first * count, run.end * count});
  }
  for (std::uint64_t remainder = 0; remainder < count; ++remainder) {
    const NumberRuns& own = quotients[remainder];
    for (const NumberSet& rest : {difference(own.distinct(), whole), own.repeated()}) {
      for (const NumberRun& run : rest) {
        for (std::uint64_t quotient = run.first; quotient < run.end; ++quotient) {
          all.numbers.add(quotient * count + remainder);
        }
      }
    }
  }
  return all;
}

}  // namespace raftperf::wire
