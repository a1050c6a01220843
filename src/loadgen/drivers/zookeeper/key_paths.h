// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <fmt/format.h>

#include <iterator>
#include <string>

#include "drivers/key_value.h"

namespace raftperf::drivers {

/// The znodes of a run's keys. ZooKeeper lists children in one response, so all but the first
/// kBucketKeys keys are in buckets: PARENT/7, PARENT/b1/16384.
class KeyPaths {
 public:
  static constexpr std::uint64_t kBucketKeys = 16384;
  static constexpr char kBucketMark = 'b';

  KeyPaths(std::string parent, KeyFormat format) : parent_(std::move(parent)), format_(format) {}

  /// Whether the highest key fits the requested size.
  [[nodiscard]] Result<void> check() {
    TRY(format_.digits(bucket(format_.max).size() + 1));
    return {};
  }

  /// The parent of the key's znode. Valid until the next call, as is the result of `path`.
  const std::string& bucket(std::uint64_t key) {
    text_ = parent_;
    if (key >= kBucketKeys) {
      fmt::format_to(std::back_inserter(text_), "/{}{}", kBucketMark, key / kBucketKeys);
    }
    return text_;
  }

  const std::string& path(std::uint64_t key) {
    const fmt::format_int number(key);
    const std::size_t natural = bucket(key).size() + 1 + number.size();
    text_ += '/';
    text_.append(std::max<std::size_t>(format_.size, natural) - natural, '0');
    return text_.append(number.data(), number.size());
  }

 private:
  std::string parent_;
  KeyFormat format_;
  std::string text_;
};

}  // namespace raftperf::drivers
