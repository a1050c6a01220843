// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string_view>

#include "base/random.h"
#include "base/units.h"
#include "load/write_numbers.h"
#include "wire/cpp/applied_writes.h"
#include "wire/cpp/ledger.h"

namespace raftperf::drivers {

/// Adds a key of a store that gets one key per write, unless its last number is not that of a
/// write. `version` counts the writes to it. `position` is that of the last one in the store's log,
/// and matters only if `applied` has a chain.
inline void add_written_key(std::string_view key, std::uint64_t version, std::uint64_t position,
                            wire::AppliedWrites& applied) {
  constexpr std::string_view kDigits = "0123456789";
  key = key.substr(0, key.find_last_of(kDigits) + 1);
  key.remove_prefix(key.find_last_not_of(kDigits) + 1);
  const std::uint64_t number = parse_digits<std::uint64_t>(key).value_or(0);
  if (version == 0 || number < load::kNumbersPerWorker || number >= wire::kWriteNumberEnd) {
    return;
  }
  applied.numbers.add(number);
  if (version > 1) {
    applied.numbers.add(number);
  }
  applied.count += version;
  if (applied.chain) {
    *applied.chain += scramble(scramble(number) + position);
  }
}

}  // namespace raftperf::drivers
