// SPDX-License-Identifier: Apache-2.0
#include "check/history_file.h"

#include <array>
#include <bit>
#include <fstream>

#include "base/collections.h"

namespace raftperf::run {

Result<void> write_history(const std::filesystem::path& path, const load::History& history,
                           load::TimePoint origin) {
  static_assert(std::endian::native == std::endian::little);
  auto entries =
      sum_of<std::uint64_t>(history.parts(), [&](const auto& part) { return part.size(); });
  std::ofstream file(path, std::ios::binary);
  const auto put = [&file](const auto& items) {
    const auto bytes = std::as_bytes(std::span(items));
    file.write(reinterpret_cast<const char*>(bytes.data()), std::ssize(bytes));
  };
  file << "RPHIST01";
  put(std::array{history.first_key(), static_cast<std::uint64_t>(origin.time_since_epoch().count()),
                 entries});
  for (const auto& part : history.parts()) {
    put(part);
  }
  file.close();
  return file ? Result<void>() : system_error(path.string());
}

}  // namespace raftperf::run
