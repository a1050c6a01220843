// SPDX-License-Identifier: Apache-2.0
#include "host/failed_syncs.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <ctime>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>

namespace raftperf::cluster {
namespace {

/// None unless it is a regular file whose times are finer than a second.
std::optional<struct stat> synced_file(pid_t thread, int descriptor) {
  struct stat status {};
  const bool is_known =
      ::stat(fmt::format("/proc/{}/fd/{}", thread, descriptor).c_str(), &status) == 0;
  return is_known && S_ISREG(status.st_mode) && status.st_mtim.tv_nsec != 0 ? std::optional(status)
                                                                            : std::nullopt;
}

std::chrono::nanoseconds span_of(const timespec& time) {
  return std::chrono::seconds(time.tv_sec) + std::chrono::nanoseconds(time.tv_nsec);
}

/// A write through such a mapping need not change the file's time.
bool is_mapped_for_writing(pid_t thread, ino_t inode) {
  std::ifstream maps(fmt::format("/proc/{}/maps", thread));
  for (std::string line; std::getline(maps, line);) {
    std::string skipped;
    std::string access;
    ino_t mapped = 0;
    std::istringstream(line) >> skipped >> access >> skipped >> skipped >> mapped;
    if (mapped == inode && access == "rw-s") {
      return true;
    }
  }
  return false;
}

}  // namespace

std::chrono::nanoseconds FailedSyncs::delay() {
  timespec tick{};
  (void)::clock_getres(CLOCK_REALTIME_COARSE, &tick);
  return 2 * span_of(tick);
}

void FailedSyncs::note_failure(pid_t thread, int descriptor) {
  if (const auto file = synced_file(thread, descriptor)) {
    written_ns_[{file->st_dev, file->st_ino}] = span_of(file->st_mtim).count();
  }
}

bool FailedSyncs::is_retry(pid_t thread, int descriptor) {
  const auto file = written_ns_.empty() ? std::nullopt : synced_file(thread, descriptor);
  if (!file) {
    return false;
  }
  const auto failed = written_ns_.extract({file->st_dev, file->st_ino});
  return failed && failed.mapped() == span_of(file->st_mtim).count() &&
         !is_mapped_for_writing(thread, file->st_ino);
}

}  // namespace raftperf::cluster
