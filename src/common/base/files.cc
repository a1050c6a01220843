// SPDX-License-Identifier: Apache-2.0
#include "base/files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <system_error>

namespace raftperf {
namespace {

namespace fs = std::filesystem;

constexpr int kLinksMax = 40;  // as the kernel

struct Target {
  fs::path path;
  int descriptor = -1;  ///< Of this process, if the path is /dev/stdout, /dev/fd/3 or the like.
};

/// Where a chain of links ends, whether or not anything is there.
Target target_of(fs::path path) {
  const std::string descriptors = "/proc/" + std::to_string(::getpid()) + "/fd";
  for (int i = 0; i < kLinksMax; ++i) {
    std::error_code code;
    if (fs::canonical(path.has_parent_path() ? path.parent_path() : ".", code) == descriptors) {
      return {.path = path, .descriptor = std::atoi(path.filename().c_str())};
    }
    const fs::path next = fs::read_symlink(path, code);
    if (code) {
      break;  // not a link, or nothing
    }
    path = path.parent_path() / next;
  }
  return {.path = path};
}

/// `mode` is that of the file being replaced; the umask decides it for a new file.
Result<void> replace(const fs::path& path, std::string_view contents, std::optional<mode_t> mode) {
  const std::string beside = path.string() + "." + std::to_string(::getpid()) + ".part";
  int code = 0;
  {
    const FileDescriptor fd(
        ::open(beside.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, mode.value_or(0666)));
    if (!fd.valid()) {
      return system_error(path);
    }
    code = write_all(fd.get(), contents);
    if (code == 0 && ((mode && ::fchmod(fd.get(), *mode) != 0) || ::fsync(fd.get()) != 0)) {
      code = errno;
    }
  }
  if (code == 0 && ::rename(beside.c_str(), path.c_str()) != 0) {
    code = errno;
  }
  if (code != 0) {
    ::unlink(beside.c_str());
    return system_error(path, code);
  }
  return {};
}

}  // namespace

int write_all(int fd, std::string_view contents) noexcept {
  while (!contents.empty()) {
    const ssize_t written = ::write(fd, contents.data(), contents.size());
    if (written < 0 && errno != EINTR) {
      return errno;
    }
    contents.remove_prefix(written > 0 ? static_cast<std::size_t>(written) : 0);
  }
  return 0;
}

Result<void> write_file(const fs::path& path, std::string_view contents) {
  const Target target = target_of(path);
  if (target.descriptor >= 0) {
    // Not opened again: with a position of its own it would write over what else is printed there.
    std::fflush(nullptr);
    const int code = write_all(target.descriptor, contents);
    return code == 0 ? Result<void>() : system_error(path, code);
  }
  struct stat there {};
  const bool exists = ::stat(path.c_str(), &there) == 0;
  if (!exists && errno != ENOENT) {
    return system_error(path);
  }
  if (!exists || S_ISREG(there.st_mode)) {
    constexpr mode_t kPermissions = 07777;
    return replace(target.path, contents,
                   exists ? std::optional(there.st_mode & kPermissions) : std::nullopt);
  }
  const FileDescriptor fd(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
  const int code = fd.valid() ? write_all(fd.get(), contents) : errno;
  return code == 0 ? Result<void>() : system_error(path, code);
}

Result<std::string> read_file(const fs::path& path) {
  const FileDescriptor fd(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return fd.valid() ? read_all(fd.get(), path) : system_error(path);
}

Result<std::string> read_all(int fd, const std::string& name) {
  std::string contents;
  std::array<char, 1 << 16> buffer;
  while (true) {
    const ssize_t read = ::read(fd, buffer.data(), buffer.size());
    if (read < 0 && errno != EINTR) {
      return system_error(name);
    }
    if (read == 0) {
      return contents;
    }
    contents.append(buffer.data(), read > 0 ? static_cast<std::size_t>(read) : 0);
  }
}

std::vector<fs::path> entries_of(const fs::path& folder) {
  std::vector<fs::path> entries;
  std::error_code code;
  for (fs::directory_iterator entry(folder, code), end; !code && entry != end;
       entry.increment(code)) {
    entries.push_back(entry->path());
  }
  std::sort(entries.begin(), entries.end());
  return entries;
}

void hold_standard_streams() noexcept {
  for (int fd = 0; fd <= 2; ++fd) {
    if (::fcntl(fd, F_GETFD) < 0 && errno == EBADF) {
      (void)::open("/dev/null", O_RDONLY);  // the lowest free number: this one
    }
  }
}

}  // namespace raftperf
