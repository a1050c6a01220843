// SPDX-License-Identifier: Apache-2.0
#include "wire/cpp/state.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/check.h"

namespace raftperf::wire {
namespace {

constexpr std::size_t kKeysExpected = 1U << 16U;
// "RAFTPERF" and a version, so that a foreign file is told from ours.
constexpr std::uint64_t kSnapshotMagic = 0x4652455054464152;
constexpr std::uint64_t kSnapshotVersion = 1;
// In this version the ledger follows the keys.
constexpr std::uint64_t kSnapshotWithLedger = 2;
// In this one the size of the ballast and its bytes stand between the keys and any ledger.
constexpr std::uint64_t kSnapshotWithBallast = 3;
// In this one the store precedes the ballast, and the checksum lacks the terms of its values.
constexpr std::uint64_t kSnapshotWithStore = 4;
constexpr std::size_t kWordSize = sizeof(std::uint64_t);
constexpr std::size_t kSnapshotHeaderSize = 5 * sizeof(std::uint64_t);
constexpr std::size_t kPairSize = 2 * sizeof(std::uint64_t);

}  // namespace

State::State() { values_.reserve(kKeysExpected); }

std::uint64_t State::append(std::span<const std::byte> payload) {
  const std::uint64_t mix = mix_append(payload);
  checksum_ += mix;
  ledger_.record(payload, mix);
  if (payload.size() >= kWordSize && load<std::uint64_t>(payload.data()) == kBallastTag)
      [[unlikely]] {
    ballast_.emplace_back(payload);
  }
  return ++operation_count_;
}

std::uint64_t State::put(std::span<const std::byte> body) {
  const std::uint64_t mix = store_.put(body);
  checksum_ += mix;
  ledger_.record(body.subspan(kKeySize), mix);
  return ++operation_count_;
}

State::Compared State::compare_and_set(const CompareAndSet& request) {
  const Compared after = peek(request);
  if (after.matched && request.desired != request.expected) {
    if (request.desired == 0) {
      values_.erase(request.key);
    } else {
      values_[request.key] = request.desired;
    }
  }
  checksum_ += mix_compare_and_set(request, after.value);
  ++operation_count_;
  return after;
}

State::Compared State::mismatch(const CompareAndSet& request) noexcept {
  const std::uint64_t value = get(request.key);
  checksum_ += mix_compare_and_set(request, value);
  ++operation_count_;
  return {.matched = false, .value = value};
}

State::Compared State::peek(const CompareAndSet& request) const noexcept {
  const std::uint64_t value = get(request.key);
  const bool matched = value == request.expected;
  return {.matched = matched, .value = matched ? request.desired : value};
}

std::uint64_t State::get(std::uint64_t key) const noexcept {
  const auto found = values_.find(key);
  return found == values_.end() ? 0 : found->second;
}

State::Snapshot State::snapshot() const {
  Snapshot taken;
  taken.store_ = store_.contents();
  taken.ballast_ = ballast_;
  for (const SharedBytes& payload : ballast_) {
    taken.ballast_size_ += padded_size(payload.size());
  }
  taken.ledger_ = ledger_.save();
  taken.version_ = store_.key_count() > 0   ? kSnapshotWithStore
                   : !ballast_.empty()      ? kSnapshotWithBallast
                   : !taken.ledger_.empty() ? kSnapshotWithLedger
                                            : kSnapshotVersion;
  taken.head_ = {kSnapshotMagic, taken.version_, operation_count_, checksum_ - store_.mix_sum(),
                 values_.size()};
  taken.head_.reserve(taken.head_.size() + 2 * values_.size());
  for (const auto& [key, value] : values_) {
    taken.head_.push_back(key);
    taken.head_.push_back(value);
  }
  return taken;
}

std::size_t State::Snapshot::size() const noexcept {
  return (head_.size() + ledger_.size()) * kWordSize +
         (version_ >= kSnapshotWithStore ? store_.saved_size() : 0) +
         (version_ >= kSnapshotWithBallast ? kWordSize + ballast_size_ : 0);
}

void State::Snapshot::stream(const SnapshotSink& sink) const {
  sink(std::as_bytes(std::span(head_)));
  if (version_ >= kSnapshotWithStore) {
    store_.save(sink);
  }
  if (version_ >= kSnapshotWithBallast) {
    const std::uint64_t ballast_size = ballast_size_;
    sink(std::as_bytes(std::span(&ballast_size, 1)));
    for (const SharedBytes& payload : ballast_) {
      write_padded(sink, payload.view());
    }
  }
  sink(std::as_bytes(std::span(ledger_)));
}

void State::Snapshot::write(std::span<std::byte> to) const {
  CHECK_EQ(to.size(), size());
  stream([at = to.data()](std::span<const std::byte> piece) mutable {
    at = std::copy(piece.begin(), piece.end(), at);
  });
}

Result<void> State::restore(std::span<const std::byte> snapshot) {
  if (snapshot.size() < kSnapshotHeaderSize) {
    return Error::bad_response("a snapshot of {} bytes is too short", snapshot.size());
  }
  const auto word = [&snapshot](std::size_t i) {
    return load<std::uint64_t>(snapshot.data() + i * sizeof(std::uint64_t));
  };
  const std::uint64_t version = word(1);
  if (word(0) != kSnapshotMagic || version < kSnapshotVersion || version > kSnapshotWithStore) {
    return Error::bad_response("unknown snapshot format or version");
  }
  const std::uint64_t pairs = word(4);
  const std::size_t body = snapshot.size() - kSnapshotHeaderSize;
  if (pairs > body / kPairSize || (version == kSnapshotVersion && body != pairs * kPairSize)) {
    return Error::bad_response("the snapshot says {} keys, but has {} bytes of them", pairs, body);
  }
  std::unordered_map<std::uint64_t, std::uint64_t> values;
  values.reserve(pairs);
  for (std::uint64_t i = 0; i < pairs; ++i) {
    values.emplace(word(5 + 2 * i), word(6 + 2 * i));
  }
  std::span<const std::byte> rest = snapshot.last(body - pairs * kPairSize);
  TRY_ASSIGN(Store restored, version >= kSnapshotWithStore ? Store::restore(rest) : Store());
  std::span<const std::byte> ballast;
  if (version >= kSnapshotWithBallast) {
    if (rest.size() < kWordSize || load<std::uint64_t>(rest.data()) > rest.size() - kWordSize) {
      return Error::bad_response("the snapshot ends within its ballast");
    }
    ballast = rest.subspan(kWordSize, load<std::uint64_t>(rest.data()));
    rest = rest.subspan(kWordSize + ballast.size());
  }
  TRY_ASSIGN(ledger_,
             version == kSnapshotWithLedger || !rest.empty() ? Ledger::restore(rest) : Ledger());
  ballast_.clear();
  if (!ballast.empty()) {
    ballast_.emplace_back(ballast);
  }
  store_ = std::move(restored);
  values_ = std::move(values);
  operation_count_ = word(2);
  checksum_ = word(3) + store_.mix_sum();
  return {};
}

}  // namespace raftperf::wire
