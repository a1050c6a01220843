// SPDX-License-Identifier: Apache-2.0
#include "host/directories.h"

#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <array>
#include <climits>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <iterator>
#include <system_error>

#include "base/control_groups.h"
#include "base/files.h"
#include "base/units.h"
#include "host/proc.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kTokenDigits = 16;
constexpr std::ptrdiff_t kDepthMin = 3;  // "/", and two names: /dev/shm is never removed.

/// Of this machine in a home that several share.
fs::path own_folder() {
  std::array<char, HOST_NAME_MAX + 1> name{};
  (void)::gethostname(name.data(), name.size() - 1);
  return fs::path("raftperf") / name.data();
}

fs::path from_environment(const char* variable) {
  const char* value = std::getenv(variable);
  return value != nullptr ? fs::path(value) : fs::path();
}

Result<void> check_medium(const fs::path& directory, DataMedium medium) {
  struct statfs info {};
  if (::statfs(directory.c_str(), &info) != 0) {
    return system_error(directory);
  }
  const bool in_memory = info.f_type == TMPFS_MAGIC || info.f_type == RAMFS_MAGIC;
  if (medium == DataMedium::kTmpfs && info.f_type != TMPFS_MAGIC) {
    return Error::invalid("{} is not on tmpfs, which the memory class needs", directory.string())
        .advise("mount one there");
  }
  if (medium == DataMedium::kDisk && in_memory) {
    return Error::invalid("{} is in memory (tmpfs): nothing there is durable", directory.string())
        .advise("choose a directory on a disk");
  }
  const auto block = static_cast<std::uint64_t>(info.f_bsize);
  const std::uint64_t free_bytes = info.f_bavail * block;
  const bool unlimited = info.f_blocks == 0;  // A tmpfs mounted with size=0.
  if (!unlimited && free_bytes < kFreeBytesMin) {
    return Error::io(
        "{} has {} MiB free, a cluster needs {} MiB{}", directory.parent_path().string(),
        free_bytes >> 20U, kFreeBytesMin >> 20U,
        medium == DataMedium::kTmpfs ? "; in a container give /dev/shm more (--shm-size 1g)" : "");
  }
  return {};
}

/// Whether a process that has ended made the directory. No for anything that is not ours, and for
/// one that is just being made.
bool is_abandoned(const fs::path& directory) {
  const std::string name = directory.filename();
  struct stat info {};
  if (name.size() < kTokenDigits ||
      !parse_digits<std::uint64_t>(name.substr(name.size() - kTokenDigits), 16) ||
      ::lstat(directory.c_str(), &info) != 0 || !S_ISDIR(info.st_mode) ||
      info.st_uid != ::getuid()) {
    return false;
  }
  const auto text = read_file(directory / "owner");
  const auto owner = text ? find_owner(*text) : std::nullopt;
  return owner && !is_alive(*owner);
}

}  // namespace

Result<fs::path> state_directory() {
  fs::path path = from_environment("RAFTPERF_STATE_DIR");
  if (path.empty() && from_environment("XDG_STATE_HOME").is_absolute()) {
    path = from_environment("XDG_STATE_HOME") / own_folder();
  }
  if (path.empty() && from_environment("HOME").is_absolute()) {
    path = from_environment("HOME") / ".local/state" / own_folder();
  }
  if (!path.is_absolute()) {
    return Error::io("no directory for cluster state")
        .advise("set RAFTPERF_STATE_DIR to an absolute path, e.g. /var/tmp/raftperf");
  }
  return path.lexically_normal();
}

Result<void> create_data_directory(const fs::path& directory, DataMedium medium) {
  std::error_code code;
  fs::create_directories(directory.parent_path(), code);
  if (code) {
    return system_error(directory.parent_path(), code.value());
  }
  // Others on this machine have no business in there, and must not have made it.
  if (::mkdir(directory.c_str(), 0700) != 0) {
    return system_error(directory);
  }
  auto fits = check_medium(directory, medium);
  if (!fits) {
    fs::remove(directory, code);
  }
  return fits;
}

std::map<std::string, std::uint64_t> free_bytes_here() {
  std::map<std::string, std::uint64_t> free;
  const auto add = [&free](const char* name, fs::path path) {
    std::error_code code;
    while (path.has_relative_path() && !fs::exists(path, code)) {
      path = path.parent_path();
    }
    if (const auto space = fs::space(path, code); !code) {
      free[name] = space.available;
    }
  };
  add("shm", "/dev/shm");
  if (const auto state = state_directory()) {
    add("disk", *state);
  }
  std::ifstream meminfo("/proc/meminfo");
  for (std::string word; meminfo >> word;) {
    if (std::uint64_t kibibytes = 0; word == "MemAvailable:" && meminfo >> kibibytes) {
      free["memory"] = std::min(kibibytes * 1024, memory_below_limit().value_or(kibibytes * 1024));
    }
  }
  return free;
}

Result<void> remove_tree(const fs::path& directory) {
  if (!directory.is_absolute() || std::distance(directory.begin(), directory.end()) <= kDepthMin) {
    return Error::invalid("refusing to remove {}: not a raftperf data directory",
                          directory.string());
  }
  std::error_code code;
  do {  // Another raftperf may be removing the same files.
    fs::remove_all(directory, code);
  } while (code == std::errc::no_such_file_or_directory);
  if (code) {
    return system_error(directory, code.value());
  }
  return {};
}

std::vector<fs::path> remove_abandoned(const fs::path& parent) {
  std::vector<fs::path> removed;
  for (const fs::path& directory : entries_of(parent)) {
    if (is_abandoned(directory) && remove_tree(directory)) {
      removed.push_back(directory);
    }
  }
  return removed;
}

}  // namespace raftperf::cluster
