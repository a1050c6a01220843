// SPDX-License-Identifier: Apache-2.0
#include "base/temporary_directory.h"

#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <string>

namespace raftperf {
namespace {

namespace fs = std::filesystem;

class TemporaryDirectories : public ::testing::Test {
 protected:
  /// Has a child create a directory with a file, and then die of `signal`.
  void die_with_directory(int signal) const {
    const pid_t child = ::fork();
    if (child == 0) {
      std::signal(signal, SIG_DFL);  // A shell's background jobs ignore SIGINT.
      const auto made = TemporaryDirectory::create(prefix_);
      if (made && write_file(made->path() / "log", "text")) {
        ::raise(signal);
      }
      ::_exit(1);
    }
    int status = 0;
    ASSERT_EQ(::waitpid(child, &status, 0), child);
    EXPECT_TRUE(WIFSIGNALED(status) && WTERMSIG(status) == signal) << status;
  }

  [[nodiscard]] std::size_t count() const {
    std::size_t found = 0;
    for (const fs::path& entry : entries_of(fs::temp_directory_path())) {
      found += entry.filename().string().starts_with(prefix_) ? 1U : 0U;
    }
    return found;
  }

  const std::string prefix_ = "raftperf-test-" + std::to_string(::getpid()) + "-";
};

TEST_F(TemporaryDirectories, ASignalThatEndsTheProcessRemovesOnlyItsOwn) {
  const auto own = TemporaryDirectory::create(prefix_);
  ASSERT_TRUE(own.ok());
  for (const int signal : {SIGINT, SIGTERM, SIGHUP}) {
    die_with_directory(signal);
    EXPECT_EQ(count(), 1U) << signal;
    EXPECT_TRUE(fs::exists(own->path()));
  }
}

TEST_F(TemporaryDirectories, TheNextOneRemovesThatOfAKilledProcess) {
  die_with_directory(SIGKILL);
  ASSERT_EQ(count(), 1U);
  ASSERT_TRUE(TemporaryDirectory::create(prefix_).ok());
  EXPECT_EQ(count(), 0U);
}

}  // namespace
}  // namespace raftperf
