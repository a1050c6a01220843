// SPDX-License-Identifier: Apache-2.0
#include "host/unsynced_sectors.h"

#include <fstream>
#include <set>

#include "base/files.h"
#include "tests/cluster/fixture.h"

namespace raftperf::cluster {
namespace {

constexpr std::size_t kSector = FilesBeforeCut::kSectorBytes;

class TornWrite : public ClusterTest {
 protected:
  /// The log after a power loss in which only `synced` was certain to stay.
  std::string after_cut(const std::string& written, const std::string& synced, std::uint64_t seed) {
    const auto log = directory_ / "log";
    std::ofstream(log) << written;
    const FilesBeforeCut before = FilesBeforeCut::read(directory_).value();
    std::ofstream(log) << synced;
    restored_ = before.restore_some(seed).value();
    return read_file(log);
  }

  std::uint64_t restored_ = 0;
};

/// A letter for each piece of `log`: n if it has the new bytes, o for the old, and ? for a mixture.
std::string pieces_of(const std::string& log, const std::string& written, std::string old,
                      std::size_t size) {
  old.resize(written.size());
  std::string letters;
  for (std::size_t at = 0; at < log.size(); at += size) {
    const std::string piece = log.substr(at, size);
    letters += piece == written.substr(at, size)   ? 'n'
               : old.substr(at).starts_with(piece) ? 'o'
                                                   : '?';
  }
  return letters;
}

TEST_F(TornWrite, TearsAppendedDataByBlocksAndMayEndItInZeros) {
  constexpr std::size_t kBlock = FilesBeforeCut::kBlockBytes;
  const std::string synced(700, 's');
  const std::string written = synced + std::string(3 * kBlock, 'u');
  std::set<std::string> outcomes;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    const std::string log = after_cut(written, synced, seed);
    EXPECT_EQ(log, after_cut(written, synced, seed));
    EXPECT_TRUE(log.starts_with(synced));
    EXPECT_EQ(restored_ > 0, log != synced) << seed;
    const std::string blocks = pieces_of(log, written, synced, kBlock);
    EXPECT_EQ(blocks.find('?'), std::string::npos) << seed << blocks;
    outcomes.insert(blocks);
  }
  for (const char* expected : {"n", "nn", "non", "oooo", "nnoo"}) {
    EXPECT_TRUE(outcomes.contains(expected)) << expected;
  }
}

TEST_F(TornWrite, TearsOverwrittenDataBySectors) {
  const std::string synced(8 * kSector, 's');
  const std::string written(8 * kSector, 'u');
  std::set<std::string> outcomes;
  for (std::uint64_t seed = 0; seed < 60; ++seed) {
    const std::string sectors =
        pieces_of(after_cut(written, synced, seed), written, synced, kSector);
    EXPECT_EQ(sectors.size(), 8U);
    EXPECT_EQ(sectors.find('?'), std::string::npos) << seed << sectors;
    EXPECT_EQ(static_cast<std::uint64_t>(std::ranges::count(sectors, 'n')), restored_);
    outcomes.insert(sectors);
  }
  EXPECT_GT(outcomes.size(), 15U);
  EXPECT_TRUE(std::ranges::any_of(
      outcomes, [](const std::string& each) { return each.find("on") != std::string::npos; }));
}

TEST_F(TornWrite, ChangesNothingThatWasSyncedAndRevivesNoFile) {
  EXPECT_EQ(after_cut("whole", "whole", 1), "whole");
  EXPECT_EQ(restored_, 0U);
  const FilesBeforeCut before = FilesBeforeCut::read(directory_).value();
  std::filesystem::remove(directory_ / "log");
  EXPECT_EQ(before.restore_some(1).value(), 0U);
  EXPECT_FALSE(std::filesystem::exists(directory_ / "log"));
}

}  // namespace
}  // namespace raftperf::cluster
