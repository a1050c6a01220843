// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "base/files.h"
#include "base/result.h"
#include "wire/cpp/frame.h"

namespace raftperf::stub {

using TimePoint = std::chrono::steady_clock::time_point;

/// What happened, each counted at its own event. Operations are append, compare_and_set, put,
/// get and get_value; hello, status and transfer_leader are counted apart.
///
/// received = answered (all statuses) + dropped + closed_without_answer
///            + answers_lost + pending, at any time.
struct Counters {
  static constexpr std::size_t kStatusCount = 5;

  std::uint64_t received = 0;
  std::uint64_t received_appends = 0;
  std::uint64_t received_compare_and_sets = 0;
  std::uint64_t received_gets = 0;
  std::uint64_t received_puts = 0;
  std::uint64_t received_get_values = 0;
  std::uint64_t follower_reads = 0;                    ///< Served by a node that does not lead.
  std::uint64_t applied = 0;                           ///< Writes, as in node_status.
  std::array<std::uint64_t, kStatusCount> answered{};  ///< By Status, given to a connection.
  std::uint64_t dropped = 0;
  std::uint64_t held = 0;  ///< By --hold-every; answered at the drain.
  std::uint64_t acknowledged_without_apply = 0;
  std::uint64_t closed_without_answer = 0;  ///< By --apply-then-close-every.
  std::uint64_t answers_lost = 0;           ///< Due after their connection had gone.
  std::uint64_t pending = 0;                ///< Not due yet, or held.
  std::uint64_t hellos = 0;
  std::uint64_t status_requests = 0;
  std::uint64_t transfers = 0;
  std::uint64_t connections_accepted = 0;
  std::uint64_t connections_closed = 0;
  std::uint64_t connections_malformed = 0;
  std::uint64_t receive_calls = 0;
  std::uint64_t send_calls = 0;
  std::uint64_t frames_received = 0;
  std::uint64_t frames_sent = 0;
  std::uint64_t bytes_received = 0;
  std::uint64_t bytes_sent = 0;
  std::uint64_t dumps = 0;  ///< How often these were written, this time included.
};

/// As one JSON object, one member a line.
std::string to_json(const Counters& counters);

/// Writes them to `path` as JSON; see base/files.h.
Result<void> write_counters(const Counters& counters, const std::string& path);

/// One operation as the stub received it.
struct Arrival {
  std::uint64_t ns = 0;  ///< CLOCK_MONOTONIC after the receive call that brought it.
  std::uint64_t correlation_id = 0;

  friend bool operator==(const Arrival&, const Arrival&) = default;
};
static_assert(sizeof(Arrival) == 16);

/// Writes when each operation arrived, in order of receipt, into a file of
///
///   8 bytes   "RAFTARRV"
///   u32       version, 1
///   u32       bytes a record, 16
///   records   u64 ns, u64 correlation_id
///
/// all little-endian. A whole number of records is in the file after `flush`. Between
/// flushes records wait in a preallocated buffer of 64 MiB, which is written out when
/// it is full: 4 million operations without a system call. One thread.
class ArrivalLog {
 public:
  /// Creates or truncates the file and touches the buffer's pages.
  static Result<ArrivalLog> create(const std::string& path);

  void record(TimePoint arrival, std::uint64_t correlation_id) noexcept {
    if (used_ == kBufferRecords) [[unlikely]] {
      write_out();
    }
    buffer_[used_++] = {.ns = static_cast<std::uint64_t>(arrival.time_since_epoch().count()),
                        .correlation_id = correlation_id};
  }

  /// Writes what waits in the buffer; the first failure since `create`, if any.
  Result<void> flush();

 private:
  static constexpr std::size_t kBufferRecords = std::size_t{4} << 20U;

  ArrivalLog(FileDescriptor file, std::string path);
  void write_out() noexcept;
  void write_bytes(const void* data, std::size_t size) noexcept;

  FileDescriptor file_;
  std::string path_;
  std::unique_ptr<Arrival[]> buffer_;
  std::size_t used_ = 0;
  int failure_ = 0;  ///< errno of the first failed write.
};

/// Reads such a file.
Result<std::vector<Arrival>> read_arrival_log(const std::string& path);

}  // namespace raftperf::stub
