// SPDX-License-Identifier: Apache-2.0
#include "check/expected_keys.h"

#include <algorithm>
#include <numeric>

#include "base/check.h"

namespace raftperf::run {
namespace {

/// The sets of one key of a history. They never overlap, and none follows one of unknown outcome.
struct KeyWrites {
  std::array<std::uint64_t, 2> values{};  ///< The last acknowledged one, and the unknown one.
  std::int64_t last_call_ns = 0;          ///< When the acknowledged one was first sent.
  std::uint32_t count = 0;

  /// Takes the writes in the order in which they ended. A resent one may have the earliest call.
  void add(const load::HistoryEntry& entry) {
    ++count;
    if (entry.unknown) {
      values[1] = entry.written;
    } else {
      values[0] = entry.written;
      last_call_ns = entry.call_ns;
    }
  }
};

}  // namespace

ExpectedKeys::ExpectedKeys(SentStream sent)
    : sent_(std::move(sent)), keys_(acknowledged_writes(sent_.run)) {
  for (const NumberRun& run : keys_) {
    ends_.push_back(written() + run.end - run.first);
  }
  // Steps of the golden ratio spread evenly, and one without a common divisor visits every key.
  stride_ = std::max<std::uint64_t>(1, written() * 618 / 1000);
  while (written() > 0 && std::gcd(stride_, written()) > 1) {
    ++stride_;
  }
}

ExpectedKeys ExpectedKeys::of_writes(SentStream sent) { return ExpectedKeys(std::move(sent)); }

ExpectedKeys ExpectedKeys::of_history(const load::History& history, load::TimePoint origin) {
  std::vector<KeyWrites> keys(history.keys());
  for (const std::vector<load::HistoryEntry>& part : history.parts()) {
    for (const load::HistoryEntry& entry : part) {
      if (entry.kind == load::HistoryEntry::Kind::kWrite) {
        keys.at(entry.key).add(entry);
      }
    }
  }
  const std::uint64_t first = history.first_key();
  load::SentWrites writes{.numbers = {first, first + keys.size()}, .marks = {{first}}};
  NumberRuns open;
  NumberRuns rewritten;
  std::vector<std::array<std::uint64_t, 2>> values;
  for (std::uint64_t number = first; const KeyWrites& key : keys) {
    const auto [acknowledged, unknown] = key.values;
    values.push_back({acknowledged, unknown == 0 ? acknowledged : unknown});
    if (acknowledged == 0) {
      open.add(number);
    } else {
      writes.marks.push_back(
          {number, load::Duration(key.last_call_ns) - origin.time_since_epoch()});
    }
    if (key.count > 1) {
      rewritten.add(number);
    }
    ++number;
  }
  writes.unknown = open.distinct();
  ExpectedKeys expected(
      {.run = {writes}, .rewritten = rewritten.distinct(), .has_other_keys = true});
  expected.values_ = std::move(values);
  return expected;
}

std::uint64_t ExpectedKeys::key_at(std::uint64_t position) const {
  if (overwritten_ && position == 0) {
    return kOverwrittenKey;
  }
  const std::uint64_t count = written();
  CHECK(count > 0);
  const std::uint64_t index = position * stride_ % count;
  const auto end = std::ranges::upper_bound(ends_, index);
  return keys_.at(static_cast<std::size_t>(end - ends_.begin())).end - (*end - index);
}

ExpectedValue ExpectedKeys::value_of(std::uint64_t key) const {
  if (overwritten_ && key == kOverwrittenKey) {
    return {*overwritten_, {key, key}};
  }
  return {sent_.id, values_.empty() ? std::array{key, key}
                                    : values_.at(key - sent_.run.front().numbers.first)};
}

}  // namespace raftperf::run
