// SPDX-License-Identifier: Apache-2.0
#include "systems/libraft/server/sync_counter.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

namespace raftperf::libraft {

struct SyncCounter::Request {
  raft_io_append own{};
  raft_io_append* theirs = nullptr;
  SyncCounter* counter = nullptr;
  unsigned entries = 0;
  Clock::time_point at;
};

int SyncCounter::append(Append inner, raft_io* io, raft_io_append* request,
                        const raft_entry* entries, unsigned count, raft_io_append_cb done) {
  request->cb = done;
  auto wrapped = std::make_unique<Request>(
      Request{.theirs = request, .counter = this, .entries = count, .at = Clock::now()});
  wrapped->own.data = wrapped.get();
  const int code = inner(io, &wrapped->own, entries, count, &SyncCounter::appended);
  if (code == 0) {
    [[maybe_unused]] const Request* owned_by_callback = wrapped.release();
  } else if (code != RAFT_TOOBIG) {
    failed_(code);
  }
  return code;
}

void SyncCounter::appended(raft_io_append* own, int status) {
  const std::unique_ptr<Request> request(static_cast<Request*>(own->data));
  SyncCounter& self = *request->counter;
  if (status == 0) {
    self.entries_ += request->entries;
    if (!std::exchange(self.counted_, true)) {
      ++self.syncs_;
      self.time_ += Clock::now() - std::max(request->at, self.idle_since_);
    }
  } else if (status != RAFT_CANCELED) {
    self.failed_(status);
  }
  if (request->theirs->cb != nullptr) {
    request->theirs->cb(request->theirs, status);
  }
  self.idle_since_ = Clock::now();
}

std::string SyncCounter::metrics() const {
  return fmt::format(
      "# TYPE raft_log_sync_duration_seconds summary\n"
      "raft_log_sync_duration_seconds_sum {}\n"
      "raft_log_sync_duration_seconds_count {}\n"
      "# TYPE raft_log_entries_total counter\n"
      "raft_log_entries_total {}\n",
      std::chrono::duration<double>(time_).count(), syncs_, entries_);
}

}  // namespace raftperf::libraft
