// SPDX-License-Identifier: Apache-2.0
#include "base/temporary_directory.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <climits>
#include <csignal>
#include <cstdlib>
#include <ctime>
#include <utility>

namespace raftperf {
namespace {

namespace fs = std::filesystem;

/// Created once the directory is locked. Without it, a directory is just being made, or belongs to
/// a release that took no lock.
constexpr const char* kLockedMark = "locked";
constexpr std::time_t kUnmarkedLifetimeS = std::time_t{24} * 60 * 60;

/// What the signal handler needs, without allocation.
struct Slot {
  std::atomic<bool> is_taken{false};
  std::atomic<pid_t> owner{0};  ///< Set last. A forked child must leave its parent's alone.
  int descriptor = -1;
  std::array<char, PATH_MAX> path{};
};
std::array<Slot, 8> slots;

/// Async-signal-safe.
void unlink_files(int directory) {
  alignas(dirent64) std::array<char, 2048> entries;
  ::lseek(directory, 0, SEEK_SET);
  const ssize_t size = ::syscall(SYS_getdents64, directory, entries.data(), entries.size());
  for (ssize_t at = 0; at < size;) {
    const auto* entry = reinterpret_cast<const dirent64*>(entries.data() + at);
    ::unlinkat(directory, entry->d_name, 0);
    at += entry->d_reclen;
  }
}

void remove_all_and_die(int signal) {
  // Another process, interrupted as well, may still be writing its last files.
  constexpr int kPassesMax = 100;
  for (const Slot& slot : slots) {
    for (int pass = 0; slot.owner == ::getpid() && pass < kPassesMax; ++pass) {
      unlink_files(slot.descriptor);
      if (::rmdir(slot.path.data()) == 0) {
        break;
      }
    }
  }
  std::signal(signal, SIG_DFL);
  ::raise(signal);
}

void handle_fatal_signals() {
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) {
    struct sigaction action {};
    if (::sigaction(signal, nullptr, &action) == 0 && action.sa_handler == SIG_DFL) {
      action.sa_handler = remove_all_and_die;
      ::sigaction(signal, &action, nullptr);
    }
  }
}

int take_slot(const std::string& path, int descriptor) {
  for (std::size_t i = 0; i < slots.size() && path.size() < PATH_MAX; ++i) {
    if (Slot& slot = slots[i]; !slot.is_taken.exchange(true)) {
      slot.path[path.copy(slot.path.data(), path.size())] = '\0';
      slot.descriptor = descriptor;
      slot.owner = ::getpid();
      return static_cast<int>(i);
    }
  }
  return -1;
}

FileDescriptor open_directory(const fs::path& path) {
  return FileDescriptor(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
}

void remove_abandoned(const fs::path& parent, std::string_view prefix, std::size_t name_size) {
  for (const fs::path& path : entries_of(parent)) {
    const std::string name = path.filename();
    if (!name.starts_with(prefix) || name.size() != name_size) {
      continue;
    }
    const FileDescriptor directory = open_directory(path);
    struct stat info {};
    if (!directory.valid() || ::fstat(directory.get(), &info) != 0 || info.st_uid != ::geteuid()) {
      continue;
    }
    const bool is_marked = ::faccessat(directory.get(), kLockedMark, F_OK, 0) == 0;
    if (is_marked ? ::flock(directory.get(), LOCK_EX | LOCK_NB) == 0
                  : std::time(nullptr) - info.st_mtime > kUnmarkedLifetimeS) {
      unlink_files(directory.get());
      ::rmdir(path.c_str());
    }
  }
}

}  // namespace

Result<TemporaryDirectory> TemporaryDirectory::create(std::string_view prefix) {
  std::error_code error;  // TMPDIR may name a directory that has gone.
  fs::path parent = fs::temp_directory_path(error);
  parent = error ? fs::path("/tmp") : fs::absolute(parent, error);
  const std::string pattern = std::string(prefix) + "XXXXXX";
  remove_abandoned(parent, prefix, pattern.size());
  handle_fatal_signals();
  std::string name = parent / pattern;
  if (::mkdtemp(name.data()) == nullptr) {
    return system_error("mkdtemp");
  }
  TemporaryDirectory made;
  made.path_ = name;
  made.lock_ = open_directory(name);
  if (!made.lock_.valid()) {
    return system_error(name);
  }
  made.slot_ = take_slot(name, made.lock_.get());
  if (::flock(made.lock_.get(), LOCK_EX | LOCK_NB) == 0) {
    const FileDescriptor mark(
        ::openat(made.lock_.get(), kLockedMark, O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  }
  return made;
}

TemporaryDirectory::TemporaryDirectory(TemporaryDirectory&& other) noexcept
    : path_(std::exchange(other.path_, {})),
      lock_(std::move(other.lock_)),
      slot_(std::exchange(other.slot_, -1)) {}

TemporaryDirectory::~TemporaryDirectory() {
  if (!path_.empty()) {
    std::error_code ignored;
    fs::remove_all(path_, ignored);
  }
  if (slot_ >= 0) {
    Slot& slot = slots[static_cast<std::size_t>(slot_)];
    slot.owner = 0;
    slot.is_taken = false;
  }
}

}  // namespace raftperf
