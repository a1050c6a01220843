// SPDX-License-Identifier: Apache-2.0
#include "base/files.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <array>

namespace raftperf {
namespace {

namespace fs = std::filesystem;

class Files : public testing::Test {
 protected:
  Files() {
    std::string name = fs::temp_directory_path() / "raftperf-files-XXXXXX";
    folder_ = ::mkdtemp(name.data());
  }
  ~Files() override { fs::remove_all(folder_); }

  [[nodiscard]] fs::path at(const std::string& name) const { return folder_ / name; }
  [[nodiscard]] std::ptrdiff_t count() const {
    return std::distance(fs::directory_iterator(folder_), {});
  }

 private:
  fs::path folder_;
};

TEST_F(Files, AreReplacedWholeOrNotAtAll) {
  ASSERT_TRUE(write_file(at("file"), "old").ok());
  ASSERT_EQ(::chmod(at("file").c_str(), 0600), 0);
  const FileDescriptor reader(::open(at("file").c_str(), O_RDONLY | O_CLOEXEC));
  ASSERT_TRUE(write_file(at("file"), "new").ok());
  std::array<char, 8> buffer{};
  EXPECT_EQ(::read(reader.get(), buffer.data(), buffer.size()), 3);
  EXPECT_STREQ(buffer.data(), "old") << "who reads meanwhile sees one of the two";
  EXPECT_EQ(*read_file(at("file")), "new");
  EXPECT_EQ(fs::status(at("file")).permissions(), fs::perms(0600)) << "a secret stays one";
  EXPECT_EQ(count(), 1) << "nothing is left beside it";
}

TEST_F(Files, ErrorsNameThePath) {
  fs::create_directory(at("folder"));
  EXPECT_EQ(write_file(at("folder"), "x").error(), at("folder").string() + ": Is a directory");
  EXPECT_EQ(read_file(at("folder")).error(), at("folder").string() + ": Is a directory");
  EXPECT_EQ(write_file(at("none/file"), "x").error(),
            at("none/file").string() + ": No such file or directory");
  fs::create_symlink("loop", at("loop"));
  EXPECT_EQ(write_file(at("loop"), "x").code(), ErrorCode::kIo);
  EXPECT_EQ(count(), 2);
}

TEST_F(Files, WhatALinkPointsToIsReplacedAndNotTheLink) {
  fs::create_directory(at("real"));
  fs::create_symlink("real/file", at("link"));
  fs::create_symlink("link", at("again"));
  ASSERT_TRUE(write_file(at("again"), "first").ok()) << "there is no such file yet";
  ASSERT_TRUE(write_file(at("again"), "second").ok());
  EXPECT_TRUE(fs::is_symlink(at("link")));
  EXPECT_TRUE(fs::is_symlink(at("again")));
  EXPECT_EQ(*read_file(at("real/file")), "second");
}

TEST_F(Files, EntriesStandInAlphabeticalOrder) {
  for (const char* name : {"b", "c", "a"}) {
    ASSERT_TRUE(write_file(at(name), "").ok());
  }
  EXPECT_EQ(entries_of(at("")), (std::vector<fs::path>{at("a"), at("b"), at("c")}));
  EXPECT_TRUE(entries_of(at("none")).empty());
}

TEST_F(Files, APipeIsWrittenTo) {
  ASSERT_EQ(::mkfifo(at("pipe").c_str(), 0600), 0);
  const FileDescriptor reader(::open(at("pipe").c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  ASSERT_TRUE(write_file(at("pipe"), "text").ok());
  std::array<char, 8> buffer{};
  EXPECT_EQ(::read(reader.get(), buffer.data(), buffer.size()), 4);
  EXPECT_TRUE(fs::is_fifo(at("pipe")));
}

TEST_F(Files, ADeviceStaysADevice) {
  const dev_t null = makedev(1, 3);
  if (::mknod(at("null").c_str(), S_IFCHR | 0600, null) != 0 ||
      !FileDescriptor(::open(at("null").c_str(), O_WRONLY | O_CLOEXEC)).valid()) {
    GTEST_SKIP() << "devices can be made and opened by root only, and not on every disk";
  }
  ASSERT_TRUE(write_file(at("null"), "text").ok());
  EXPECT_TRUE(fs::is_character_file(at("null")));
}

// As /dev/stdout, which is a link to a descriptor of this process.
TEST_F(Files, AnOpenFileIsWrittenToWhereItStands) {
  const FileDescriptor file(::open(at("out").c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  ASSERT_EQ(::write(file.get(), "before ", 7), 7);
  ASSERT_TRUE(write_file("/dev/fd/" + std::to_string(file.get()), "text").ok());
  ASSERT_EQ(::write(file.get(), " after", 6), 6);
  EXPECT_EQ(*read_file(at("out")), "before text after");
}

}  // namespace
}  // namespace raftperf
