// SPDX-License-Identifier: Apache-2.0
#include "systems/libraft/server/sync_counter.h"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace raftperf::libraft {
namespace {

using Heard = std::vector<std::pair<std::string, int>>;

/// Who hears what, in order, if the log answers an append with `refusal` or else ends it with
/// `status`.
Heard after_append(int refusal, int status) {
  struct Disk {
    int refusal;
    raft_io_append* pending = nullptr;
  } disk{.refusal = refusal};
  Heard heard;
  SyncCounter counter([&heard](int code) { heard.emplace_back("server", code); });
  raft_io io{};
  io.impl = &disk;
  raft_io_append request{};
  request.data = &heard;
  const int code = counter.append(
      [](raft_io* own, raft_io_append* append, const raft_entry*, unsigned,
         raft_io_append_cb done) {
        auto& fake = *static_cast<Disk*>(own->impl);
        append->cb = done;
        fake.pending = append;
        return fake.refusal;
      },
      &io, &request, nullptr, 1,
      [](raft_io_append* ended, int result) {
        static_cast<Heard*>(ended->data)->emplace_back("library", result);
      });
  EXPECT_EQ(code, refusal);
  if (code == 0) {
    disk.pending->cb(disk.pending, status);
  }
  return heard;
}

TEST(LibraftSyncCounter, ReportsAFailedWriteBeforeTheLibraryLearnsOfIt) {
  EXPECT_EQ(after_append(0, RAFT_IOERR), (Heard{{"server", RAFT_IOERR}, {"library", RAFT_IOERR}}));
  EXPECT_EQ(after_append(RAFT_NOSPACE, 0), (Heard{{"server", RAFT_NOSPACE}}));
}

TEST(LibraftSyncCounter, TakesNeitherClosingNorALargeEntryForAFailedWrite) {
  EXPECT_EQ(after_append(0, 0), (Heard{{"library", 0}}));
  EXPECT_EQ(after_append(0, RAFT_CANCELED), (Heard{{"library", RAFT_CANCELED}}));
  EXPECT_EQ(after_append(RAFT_TOOBIG, 0), Heard{});
}

}  // namespace
}  // namespace raftperf::libraft
