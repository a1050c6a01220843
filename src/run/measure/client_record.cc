// SPDX-License-Identifier: Apache-2.0
#include "measure/client_record.h"

#include <fmt/format.h>

namespace raftperf::run {
namespace {

/// The kernel begins to stamp a moment after it was asked to, and pauses after a step of the
/// clock.
std::string dated_by(const load::Histograms& histograms) {
  const std::uint64_t dated = histograms.read_delay.count();
  const std::uint64_t all = histograms.response.count();
  return dated == 0    ? "worker"
         : dated < all ? fmt::format("kernel, {} of {} by the worker", all - dated, all)
                       : "kernel";
}

}  // namespace

void describe(const RunResult& result, record::ClientRecord& client) {
  client.workers = static_cast<std::uint32_t>(result.workers.size());
  client.pace = result.pace;
  load::Duration cpu_time{0};
  for (const WorkerReport& worker : result.workers) {
    cpu_time += worker.cpu_time;
  }
  const std::uint64_t operations = result.summary.warmup_books.sent + result.summary.books.sent;
  if (operations > 0) {
    client.cpu_us_per_operation = std::chrono::duration<double, std::micro>(cpu_time).count() /
                                  static_cast<double>(operations);
  }
  const drivers::TransportStats& transport = result.transport;
  client.connections_asked = transport.connections_asked;
  client.connections_at_start = result.connections_at_start;
  client.connections_at_end = transport.connections_live;
  client.protocol_errors = transport.protocol_errors;
  client.answers_dated_by = dated_by(result.summary.histograms);
  if (transport.sends > 0) {
    client.frames_per_send =
        static_cast<double>(transport.frames_sent) / static_cast<double>(transport.sends);
  }
  if (transport.receives > 0) {
    client.frames_per_receive =
        static_cast<double>(transport.frames_received) / static_cast<double>(transport.receives);
  }
}

}  // namespace raftperf::run
