// SPDX-License-Identifier: Apache-2.0
#include "host/unsynced_sectors.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <functional>
#include <map>
#include <string_view>
#include <utility>

#include "base/files.h"
#include "base/random.h"

namespace raftperf::cluster {
namespace {

namespace fs = std::filesystem;

constexpr off_t kSector = FilesBeforeCut::kSectorBytes;
constexpr off_t kBlock = FilesBeforeCut::kBlockBytes;

std::uint64_t sectors_in(off_t bytes) {
  return static_cast<std::uint64_t>((bytes + kSector - 1) / kSector);
}

/// The ranges that hold data. Space that is only reserved is not among them.
std::vector<std::pair<off_t, off_t>> written_ranges(int file) {
  std::vector<std::pair<off_t, off_t>> ranges;
  for (off_t from = ::lseek(file, 0, SEEK_DATA); from >= 0;) {
    const off_t to = ::lseek(file, from, SEEK_HOLE);
    if (to <= from) {
      break;
    }
    ranges.emplace_back(from, to);
    from = ::lseek(file, to, SEEK_DATA);
  }
  return ranges;
}

/// Shorter than `size` at the end of the file.
Result<std::string> bytes_at(int file, off_t offset, std::size_t size, const fs::path& name) {
  std::string bytes(size, '\0');
  const ssize_t got = TEMP_FAILURE_RETRY(::pread(file, bytes.data(), size, offset));
  if (got < 0) {
    return system_error(name);
  }
  bytes.resize(static_cast<std::size_t>(got));
  return bytes;
}

}  // namespace

Result<FilesBeforeCut> FilesBeforeCut::read(const fs::path& root) {
  std::multimap<fs::file_time_type, fs::path, std::greater<>> newest_first;
  std::error_code error;
  for (fs::recursive_directory_iterator entry(root, error), end; !error && entry != end;
       entry.increment(error)) {
    std::error_code ignored;
    if (fs::is_regular_file(entry->symlink_status(ignored))) {
      newest_first.emplace(entry->last_write_time(ignored), entry->path());
    }
  }
  if (error) {
    return Error::io(root.string() + ": " + error.message());
  }
  FilesBeforeCut before;
  auto left = static_cast<off_t>(kBytesMax);
  for (const auto& [time, path] : newest_first) {
    const FileDescriptor input(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
    struct stat status {};
    if (!input.valid() || ::fstat(input.get(), &status) != 0) {
      return system_error(path);
    }
    File& file = before.files_.emplace_back(
        File{.path = path, .inode = status.st_ino, .size = status.st_size});
    const auto ranges = written_ranges(input.get());
    for (auto range = ranges.rbegin(); range != ranges.rend() && left > 0; ++range) {
      const off_t from = std::max(range->first, range->second - left) / kBlock * kBlock;
      TRY_ASSIGN(std::string bytes,
                 bytes_at(input.get(), from, static_cast<std::size_t>(range->second - from), path));
      left -= std::ssize(bytes);
      file.extents.push_back({from, std::move(bytes)});
    }
    std::ranges::reverse(file.extents);
  }
  std::ranges::sort(before.files_, {}, &File::path);
  return before;
}

Result<std::uint64_t> FilesBeforeCut::restore_some(std::uint64_t seed) const {
  std::uint64_t restored = 0;
  for (const File& file : files_) {
    seed = scramble(seed + 1);
    TRY_ASSIGN(const std::uint64_t count, restore_some(file, seed));
    restored += count;
  }
  return restored;
}

Result<std::vector<FilesBeforeCut::Piece>> FilesBeforeCut::lost_pieces(const File& file,
                                                                       int after_cut) {
  // Before any read, since reserved space counts as data once it is in the page cache.
  const auto written = written_ranges(after_cut);
  std::vector<Piece> lost;
  for (const Extent& extent : file.extents) {
    TRY_ASSIGN(std::string kept,
               bytes_at(after_cut, extent.offset, extent.bytes.size(), file.path));
    kept.resize(extent.bytes.size());
    const off_t extent_end = extent.offset + std::ssize(kept);
    for (std::size_t at = 0; at < kept.size();) {
      const off_t offset = extent.offset + static_cast<off_t>(at);
      const off_t block_end = std::min(offset / kBlock * kBlock + kBlock, extent_end);
      // ext4 shows new data only after it has stored the whole block.
      const bool is_overwritten = std::ranges::any_of(written, [&](const auto& range) {
        return range.first <= offset && block_end <= range.second;
      });
      const std::string_view bytes =
          std::string_view(extent.bytes).substr(at, is_overwritten ? kSectorBytes : kBlockBytes);
      if (bytes != std::string_view(kept).substr(at, bytes.size())) {
        lost.push_back({offset, bytes});
      }
      at += bytes.size();
    }
  }
  return lost;
}

Result<std::uint64_t> FilesBeforeCut::restore_some(const File& file, std::uint64_t seed) {
  const FileDescriptor output(::open(file.path.c_str(), O_RDWR | O_NOFOLLOW | O_CLOEXEC));
  struct stat status {};
  if (!output.valid() || ::fstat(output.get(), &status) != 0 || status.st_ino != file.inode) {
    return std::uint64_t{0};
  }
  TRY_ASSIGN(const std::vector<Piece> lost, lost_pieces(file, output.get()));
  const bool is_scattered = seed % 3 == 0;
  // The file's new size reached the disk before its data.
  const bool ends_in_zeros = seed % 3 == 1 && !lost.empty() && status.st_size < file.size;
  const std::size_t first_ones =
      ends_in_zeros ? scramble(seed) % lost.size()
                    : 1 + scramble(seed) % (std::max<std::size_t>(lost.size(), 2) - 1);
  std::uint64_t restored = 0;
  off_t size = status.st_size;
  for (std::size_t i = 0; i < lost.size(); ++i) {
    if (is_scattered ? scramble(seed + 1 + i) % 2 == 0 : i < first_ones) {
      const auto& [offset, bytes] = lost[i];
      if (::pwrite(output.get(), bytes.data(), bytes.size(), offset) != std::ssize(bytes)) {
        return system_error(file.path);
      }
      restored += sectors_in(std::ssize(bytes));
      size = std::max(size, offset + std::ssize(bytes));
    }
  }
  if (ends_in_zeros) {
    if (::ftruncate(output.get(), file.size) != 0) {
      return system_error(file.path);
    }
    restored += sectors_in(file.size - size);
  }
  return restored == 0 || ::fsync(output.get()) == 0 ? Result<std::uint64_t>(restored)
                                                     : system_error(file.path);
}

}  // namespace raftperf::cluster
