// SPDX-License-Identifier: Apache-2.0
//
// Any bytes as a replica's list of applied writes, and as a saved ledger.
#include "base/check.h"
#include "wire/cpp/applied_writes.h"
#include "wire/cpp/ledger.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using raftperf::wire::Ledger;
  const auto applied = raftperf::wire::read_applied_writes(
      [&](std::uint64_t /*from*/) { return std::string(data, data + size); });
  if (applied) {
    const auto distinct = applied->numbers.distinct();
    const auto repeated = applied->numbers.repeated();
    CHECK(size_of(distinct) + size_of(repeated) <= applied->count);
    CHECK(repeated.empty() == (size_of(distinct) == applied->count));
    CHECK(intersection(distinct, repeated) == repeated);
  }
  if (const auto ledger = Ledger::restore(std::as_bytes(std::span(data, size)))) {
    const std::vector<std::uint64_t> saved = ledger->save();
    CHECK(saved.empty() || Ledger::restore(std::as_bytes(std::span(saved)))->save() == saved);
  }
  return 0;
}
