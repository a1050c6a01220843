// SPDX-License-Identifier: Apache-2.0
#include "systems/braft/server/snapshot_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstddef>
#include <span>

#include "base/files.h"

namespace raftperf::braft_server {

Result<void> write_snapshot_file(const std::string& path, const wire::State::Snapshot& snapshot) {
  constexpr std::size_t kWriteSize = 1U << 20U;
  const FileDescriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666));
  if (!file.valid()) {
    return system_error(path);
  }
  int code = 0;
  std::string buffer;
  const auto flush = [&] {
    code = code != 0 ? code : write_all(file.get(), buffer);
    buffer.clear();
  };
  snapshot.stream([&](std::span<const std::byte> piece) {
    buffer.append(reinterpret_cast<const char*>(piece.data()), piece.size());
    if (buffer.size() >= kWriteSize) {
      flush();
    }
  });
  flush();
  if (code != 0) {
    return system_error(path, code);
  }
  if (::fsync(file.get()) != 0) {
    return system_error(path);
  }
  return {};
}

Result<wire::State> read_snapshot_file(const std::string& path) {
  const FileDescriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  struct stat status {};
  if (!file.valid() || ::fstat(file.get(), &status) != 0) {
    return system_error(path);
  }
  const auto size = static_cast<std::size_t>(status.st_size);
  if (size == 0) {
    return Error::bad_response("{}: the snapshot is empty", path);
  }
  void* bytes = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file.get(), 0);
  if (bytes == MAP_FAILED) {
    return system_error(path);
  }
  wire::State state;
  const auto restored = state.restore({static_cast<const std::byte*>(bytes), size});
  ::munmap(bytes, size);
  if (!restored) {
    return restored.failure();
  }
  return state;
}

}  // namespace raftperf::braft_server
