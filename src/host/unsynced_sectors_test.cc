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

TEST_F(TornWrite, KeepsWholeSectorsOfWhatWasLostAndAllThatWasSynced) {
  const std::string synced(700, 's');
  const std::string written = synced + std::string(8 * kSector, 'u');
  std::set<std::string> outcomes;
  for (std::uint64_t seed = 0; seed < 40; ++seed) {
    std::string log = after_cut(written, synced, seed);
    EXPECT_EQ(log, after_cut(written, synced, seed));
    EXPECT_TRUE(log.starts_with(synced));
    std::string old = synced;
    old.resize(written.size());
    log.resize(written.size());
    std::string sectors;
    for (std::size_t at = kSector; at < log.size(); at += kSector) {
      const bool is_new = log.compare(at, kSector, written, at, kSector) == 0;
      ASSERT_TRUE(is_new || log.compare(at, kSector, old, at, kSector) == 0) << seed;
      sectors += is_new ? 'n' : 'o';
    }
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
