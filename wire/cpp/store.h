// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <unordered_map>
#include <vector>

#include "base/result.h"

namespace raftperf::wire {

/// Bytes that never change. Copies share them, and may be used on any thread.
class SharedBytes {
 public:
  SharedBytes() = default;
  explicit SharedBytes(std::span<const std::byte> bytes)
      : bytes_(std::make_shared<const std::vector<std::byte>>(bytes.begin(), bytes.end())) {}

  [[nodiscard]] std::span<const std::byte> view() const noexcept {
    return bytes_ ? std::span(*bytes_) : std::span<const std::byte>();
  }
  [[nodiscard]] std::size_t size() const noexcept { return view().size(); }

 private:
  std::shared_ptr<const std::vector<std::byte>> bytes_;
};

/// Takes the next bytes of a snapshot, which are valid during the call.
using SnapshotSink = std::function<void(std::span<const std::byte>)>;

/// The key-value store of SPEC.md section 10. One thread.
class Store {
 public:
  /// The keys and values. A copy takes one pointer per 256 keys, is not affected by later puts,
  /// and may be read on another thread. A snapshot therefore hardly delays the next entry.
  class Contents {
   public:
    /// A multiple of 8.
    [[nodiscard]] std::size_t saved_size() const noexcept { return saved_size_; }
    /// Writes `saved_size()` bytes.
    void save(const SnapshotSink& sink) const;

   private:
    friend class Store;

    struct Entry {
      std::uint64_t key = 0;
      std::uint64_t mix = 0;
      SharedBytes value;
    };
    static constexpr std::size_t kPageSize = 256;
    using Page = std::array<Entry, kPageSize>;

    /// Copies the entry's page if it is shared. REQUIRES: `place` is at most `count_`.
    Entry& entry_to_change(std::size_t place);

    std::vector<std::shared_ptr<Page>> pages_;
    std::size_t count_ = 0;
    std::size_t saved_size_ = sizeof(std::uint64_t);
  };

  /// Returns `mix_put(body)`. REQUIRES: `body` is a put's.
  std::uint64_t put(std::span<const std::byte> body);

  /// Empty if the key was never written.
  [[nodiscard]] SharedBytes get(std::uint64_t key) const;

  [[nodiscard]] std::size_t key_count() const noexcept { return contents_.count_; }
  /// The sum of `mix_put` over the stored keys and values.
  [[nodiscard]] std::uint64_t mix_sum() const noexcept { return mix_sum_; }
  [[nodiscard]] const Contents& contents() const noexcept { return contents_; }

  /// Reads what `Contents::save` wrote, and removes it from the front of `saved`.
  static Result<Store> restore(std::span<const std::byte>& saved);

 private:
  std::unordered_map<std::uint64_t, std::size_t> places_;  ///< In `contents_`, by key.
  Contents contents_;
  std::uint64_t mix_sum_ = 0;
};

/// The size with the zero bytes that fill its last word in a snapshot.
constexpr std::size_t padded_size(std::size_t size) noexcept {
  constexpr std::size_t kWord = sizeof(std::uint64_t);
  return (size + kWord - 1) / kWord * kWord;
}

/// Writes `padded_size(bytes.size())` bytes.
void write_padded(const SnapshotSink& sink, std::span<const std::byte> bytes);

}  // namespace raftperf::wire
