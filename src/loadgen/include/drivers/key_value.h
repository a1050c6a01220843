// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cctype>
#include <functional>
#include <string_view>

#include "drivers/driver_factory.h"

namespace raftperf::drivers {

/// The largest value that any driver sends or reads.
inline constexpr std::uint32_t kValueSizeLimit = 16U << 20U;

/// How a key's number is padded with zeros.
struct KeyFormat {
  std::uint32_t size = 0;  ///< DriverConfig::key_size.
  std::uint64_t max = 0;   ///< DriverConfig::key_max.

  static KeyFormat of(const DriverConfig& config) {
    return {.size = config.key_size, .max = config.key_max};
  }

  /// The digits that are left beside `prefix_bytes`; 0 if no size was requested.
  [[nodiscard]] Result<std::size_t> digits(std::size_t prefix_bytes) const {
    const std::size_t needed = prefix_bytes + std::to_string(max).size();
    if (size != 0 && size < needed) {
      return Error::invalid(
                 "--key-size {}: too small for a prefix of {} bytes and the key's number", size,
                 prefix_bytes)
          .advise("use at least {}", needed);
    }
    return size == 0 ? 0 : size - prefix_bytes;
  }
};

/// Checks that, with `DriverConfig::read_values`, a payload has the `bytes` that identify its
/// write.
inline Result<void> check_identifiable(const DriverConfig& config, std::uint32_t bytes) {
  if (config.read_values && config.operation == OperationKind::kSet && config.value_size < bytes) {
    return Error::invalid("--value-size {}: too small for --check linearizable", config.value_size)
        .advise("use at least {}", bytes);
  }
  return {};
}

/// The hash of a value, for `DriverConfig::digests_values`. The rest of a reply may follow the
/// value's `size` bytes, but letters and digits that continue it count as part of it.
inline std::uint64_t digest_of(std::string_view value, std::size_t size) noexcept {
  while (size < value.size() && std::isalnum(static_cast<unsigned char>(value[size])) != 0) {
    ++size;
  }
  return std::hash<std::string_view>()(value.substr(0, size));
}

inline Error compares_versions() {
  return Error::invalid("--check linearizable: this profile compares versions, not values")
      .advise("use --profile native");
}

}  // namespace raftperf::drivers
