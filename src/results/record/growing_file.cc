// SPDX-License-Identifier: Apache-2.0
#include "record/growing_file.h"

#include <cerrno>

#include "base/files.h"

namespace raftperf::record {

Result<GrowingFile> create_file(const std::filesystem::path& path) {
  GrowingFile file{.path = path, .stream = nullptr};
  file.stream.reset(std::fopen(path.c_str(), "we"));
  return file.stream == nullptr ? system_error(path) : Result<GrowingFile>(std::move(file));
}

Result<void> flush(const GrowingFile& file, int code) {
  if (code == 0 && std::fflush(file.stream.get()) != 0) {
    code = errno;
  }
  return code == 0 ? Result<void>() : system_error(file.path, code);
}

Result<void> write_line(const GrowingFile& file, const std::string& line) {
  const bool written = std::fputs((line + "\n").c_str(), file.stream.get()) >= 0;
  return flush(file, written ? 0 : errno);
}

}  // namespace raftperf::record
