// SPDX-License-Identifier: Apache-2.0
#include "wire/cpp/ledger.h"

#include <algorithm>

#include "wire/cpp/frame.h"

namespace raftperf::wire {

std::optional<std::uint64_t> write_number(std::span<const std::byte> payload) noexcept {
  if (payload.size() < kIdentitySize) {
    return std::nullopt;
  }
  const auto id = load<std::uint64_t>(payload.data());
  const auto number = load<std::uint64_t>(payload.data() + sizeof id);
  return id >> 32U == kStreamTag && number < kWriteNumberEnd ? std::optional(number) : std::nullopt;
}

void Ledger::record(std::span<const std::byte> payload, std::uint64_t mix) {
  const auto number = write_number(payload);
  if (!number) {
    return;
  }
  const auto id = load<std::uint64_t>(payload.data());
  auto stream = std::ranges::find(streams_, id, &Stream::id);
  if (stream == streams_.end()) {
    if (++streams_begun_ > kStreamsKept) {
      streams_.pop_back();
    }
    stream = streams_.insert(streams_.begin(), Stream{.id = id});
  }
  const std::uint64_t product = (stream->chain ^ mix) * 0x9E3779B97F4A7C15;
  stream->chain = product ^ (product >> 32U);
  ++stream->write_count;
  stream->numbers.add(active_groups_ == 1
                          ? *number
                          : *number % active_groups_ * (kWriteNumberEnd / active_groups_) +
                                *number / active_groups_);
}

void Ledger::Stream::put(std::vector<std::uint64_t>& words, std::uint64_t from,
                         std::uint64_t limit) const {
  for (const std::uint64_t word : {chain, write_count, std::uint64_t{numbers.run_count()}}) {
    words.push_back(word);
  }
  for (std::uint64_t i = from; i < numbers.run_count() && i - from < limit; ++i) {
    words.push_back(numbers.run(i).first);
    words.push_back(numbers.run(i).end);
  }
}

std::vector<std::uint64_t> Ledger::page(std::span<const std::byte> request) const {
  const auto id = load<std::uint64_t>(request.data());
  const auto stream = std::ranges::find(streams_, id, &Stream::id);
  if (stream == streams_.end()) {
    return {streams_begun_, 0, 0, 0};
  }
  std::vector<std::uint64_t> words{streams_begun_};
  stream->put(words, load<std::uint64_t>(request.data() + sizeof id), kRunsPerPage);
  return words;
}

std::vector<std::uint64_t> Ledger::save() const {
  if (streams_.empty()) {
    return {};
  }
  std::vector<std::uint64_t> words{streams_begun_};
  for (const Stream& stream : streams_) {
    words.push_back(stream.id);
    stream.put(words, 0, stream.numbers.run_count());
  }
  return words;
}

Result<Ledger> Ledger::restore(std::span<const std::byte> saved) {
  bool is_valid = true;
  const auto next = [&] {
    std::uint64_t word = 0;
    is_valid = is_valid && saved.size() >= sizeof word;
    if (is_valid) {
      word = load<std::uint64_t>(saved.data());
      saved = saved.subspan(sizeof word);
    }
    return word;
  };
  Ledger ledger;
  ledger.streams_begun_ = next();
  ledger.streams_.resize(std::min(ledger.streams_begun_, kStreamsKept));
  for (Stream& stream : ledger.streams_) {
    stream = {.id = next(), .chain = next(), .write_count = next()};
    for (std::uint64_t runs = next(); runs > 0 && is_valid; --runs) {
      const NumberRun run{next(), next()};
      is_valid = is_valid && run.first < run.end;
      if (is_valid) {
        stream.numbers.add(run);
      }
    }
  }
  if (!is_valid || !saved.empty()) {
    return Error::bad_response("the snapshot's list of applied writes is damaged");
  }
  return ledger;
}

}  // namespace raftperf::wire
