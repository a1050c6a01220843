// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>

#include "base/result.h"

namespace raftperf::record {

/// A file that grows while a run lasts. Every line is flushed, so that a run that is cut short
/// keeps its seconds.
struct GrowingFile {
  struct Close {
    void operator()(std::FILE* file) const noexcept { std::fclose(file); }
  };
  std::filesystem::path path;
  std::unique_ptr<std::FILE, Close> stream;
};

Result<GrowingFile> create_file(const std::filesystem::path& path);
/// `code` is the error of what was written before, or 0.
Result<void> flush(const GrowingFile& file, int code);
Result<void> write_line(const GrowingFile& file, const std::string& line);

}  // namespace raftperf::record
