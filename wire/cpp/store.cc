// SPDX-License-Identifier: Apache-2.0
#include "wire/cpp/store.h"

#include <algorithm>
#include <atomic>

#include "wire/cpp/frame.h"

namespace raftperf::wire {
namespace {

// A store is saved as the number of its keys, and then the length and body of a put for each.
constexpr std::size_t kLengthSize = sizeof(std::uint64_t);

constexpr std::size_t saved_entry_size(std::size_t value_size) noexcept {
  return value_size == 0 ? 0 : kLengthSize + kKeySize + padded_size(value_size);
}

}  // namespace

void write_padded(const SnapshotSink& sink, std::span<const std::byte> bytes) {
  static constexpr std::array<std::byte, sizeof(std::uint64_t)> kZeros{};
  sink(bytes);
  if (const std::size_t padding = padded_size(bytes.size()) - bytes.size(); padding > 0) {
    sink(std::span(kZeros).first(padding));
  }
}

void Store::Contents::save(const SnapshotSink& sink) const {
  const std::uint64_t count = count_;
  sink(std::as_bytes(std::span(&count, 1)));
  for (std::size_t place = 0; place < count_; ++place) {
    const Entry& entry = (*pages_[place / kPageSize])[place % kPageSize];
    const std::array<std::uint64_t, 2> head{kKeySize + entry.value.size(), entry.key};
    sink(std::as_bytes(std::span(head)));
    write_padded(sink, entry.value.view());
  }
}

Store::Contents::Entry& Store::Contents::entry_to_change(std::size_t place) {
  if (place == pages_.size() * kPageSize) {
    pages_.push_back(std::make_shared<Page>());
  }
  count_ = std::max(count_, place + 1);
  std::shared_ptr<Page>& page = pages_[place / kPageSize];
  if (page.use_count() > 1) {
    page = std::make_shared<Page>(*page);
  }
  // Another thread may just have dropped its copy, and `use_count` does not order its reads.
  std::atomic_thread_fence(std::memory_order_acquire);
  return (*page)[place % kPageSize];
}

std::uint64_t Store::put(std::span<const std::byte> body) {
  const auto key = load<std::uint64_t>(body.data());
  const std::span<const std::byte> value = body.subspan(kKeySize);
  const std::uint64_t mix = mix_put(body);
  Contents::Entry& entry =
      contents_.entry_to_change(places_.try_emplace(key, key_count()).first->second);
  mix_sum_ += mix - entry.mix;
  contents_.saved_size_ += saved_entry_size(value.size()) - saved_entry_size(entry.value.size());
  entry = {.key = key, .mix = mix, .value = SharedBytes(value)};
  return mix;
}

SharedBytes Store::get(std::uint64_t key) const {
  const auto found = places_.find(key);
  if (found == places_.end()) {
    return {};
  }
  const std::size_t place = found->second;
  return (*contents_.pages_[place / Contents::kPageSize])[place % Contents::kPageSize].value;
}

Result<Store> Store::restore(std::span<const std::byte>& saved) {
  const auto damaged = [] { return Error::bad_response("the snapshot's store is damaged"); };
  if (saved.size() < kLengthSize) {
    return damaged();
  }
  const auto count = load<std::uint64_t>(saved.data());
  saved = saved.subspan(kLengthSize);
  if (count > saved.size() / saved_entry_size(1)) {
    return damaged();
  }
  Store restored;
  restored.places_.reserve(count);
  for (std::uint64_t i = 0; i < count; ++i) {
    const auto length = saved.size() < kLengthSize ? 0 : load<std::uint64_t>(saved.data());
    if (length <= kKeySize || length > kBodyLengthMax ||
        padded_size(length) > saved.size() - kLengthSize) {
      return damaged();
    }
    restored.put(saved.subspan(kLengthSize, length));
    saved = saved.subspan(kLengthSize + padded_size(length));
  }
  return restored;
}

}  // namespace raftperf::wire
