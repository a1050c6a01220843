// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/files.h"
#include "distributed/clients.h"
#include "distributed/run_plan_fields.h"
#include "metrics/histogram.h"

namespace raftperf::run {

/// The first byte of each message between clients, and between the first of them and the session.
enum class ClientMessage : char {
  kPlan,      ///< To all: the program's fingerprint and what to execute.
  kReady,     ///< To the first: connected.
  kPing,      ///< From the first: what is your time?
  kPong,      ///< The time.
  kStart,     ///< To all: when to begin, by their own clocks.
  kStarted,   ///< To the session: how soon that is.
  kSignals,   ///< To all: stop, abandon, who leads.
  kSecond,    ///< To the session, as what follows: see SecondReport.
  kProgress,  ///< See Progress.
  kReport,    ///< A client's last word.
  kFailed,    ///< A client could not begin; with the reason.
};

inline std::string message(ClientMessage kind, const std::string& body = "") {
  return static_cast<char>(kind) + body;
}

/// What a session tells all clients while they run.
struct SignalsState {
  bool stopping = false;
  bool abandoning = false;
  std::uint64_t leader_word = 0;

  friend bool operator==(const SignalsState&, const SignalsState&) = default;
};

/// What a client is to do.
struct ClientOrder {
  std::string fingerprint;  ///< First of all: what follows may differ in another program.
  std::string protocol;
  RunPlan plan;
};

/// A client's last word.
struct ClientEnd {
  ClientReport report;
  load::InFlightSamples in_flight;
  std::vector<WorkerReport> workers;
};

/// A message on the way between the session and the first client, who passes on those of others.
struct ClientFrame {
  int from = 0;
  std::string bytes;
};

/// It ends in a newline, because Open MPI 5 holds back output until the end of a line.
inline std::string to_frame(int from, const std::string& bytes) {
  return pack(from, std::uint64_t{bytes.size()}) + bytes + '\n';
}

/// Takes the first whole frame from what was read.
inline std::optional<ClientFrame> take_frame(std::string& read) {
  ClientFrame frame;
  std::uint64_t size = 0;
  static const std::size_t kHead = to_frame(0, "").size() - 1;
  if (read.size() < kHead) {
    return std::nullopt;
  }
  unpack(std::string_view(read).substr(0, kHead), frame.from, size);
  if (read.size() - kHead <= size) {
    return std::nullopt;
  }
  frame.bytes = read.substr(kHead, size);
  read.erase(0, kHead + size + 1);
  return frame;
}

/// Tells this program from any other, also from another build of the same version. "" where it
/// cannot be read.
inline std::string fingerprint(const std::filesystem::path& program) {
  const auto contents = read_file(program);
  return contents ? std::to_string(std::hash<std::string_view>{}(*contents)) : "";
}

}  // namespace raftperf::run

// In this namespace, argument-dependent lookup finds them through the archive.
namespace cereal {

RAFTPERF_FIELDS(raftperf::load::Window, start, end)
RAFTPERF_FIELDS(raftperf::load::Pause, start, end, waiting_from, answered_before, delayed,
                unserved_from)
RAFTPERF_FIELDS(raftperf::load::Books, scheduled, sent, dropped, ok, rejected, unknown)
RAFTPERF_FIELDS(raftperf::load::Counts, attempts, redirects, mismatches, at_cap, rejected_by,
                misses, resent, resent_unproven, waited_ns)
RAFTPERF_FIELDS(raftperf::load::Histograms, response, service, lag, burst_lag, held, read_delay)
RAFTPERF_FIELDS(raftperf::load::Tally, books, counts, histograms)
RAFTPERF_FIELDS(raftperf::load::Refusal, words, since, lasts, node, due)
RAFTPERF_FIELDS(raftperf::load::InFlightSamples, count, sum, sum_of_squares, max_in_second_half)
RAFTPERF_FIELDS(raftperf::load::WorkerFacts, late_replies, silent_timeouts, bad_stamps,
                unanswered_at_window_start, unsent_at_window_start, acknowledged, busy, looped,
                paused, under_way, due_in_second_half, uncertain_arrivals, arrival_error_max)
RAFTPERF_FIELDS(raftperf::load::Resumption, at, from, to, after_timeout)
RAFTPERF_FIELDS(raftperf::NumberRun, first, end)
RAFTPERF_FIELDS(raftperf::load::SentWrites::Mark, number, at)
RAFTPERF_FIELDS(raftperf::load::SentWrites::KeyMix, number, mix)
RAFTPERF_FIELDS(raftperf::load::SentWrites, numbers, unknown, refused, marks,
                acknowledged_key_mixes, unknown_key_mixes)
RAFTPERF_FIELDS(raftperf::load::ChainEnd, key, value, open)
RAFTPERF_FIELDS(raftperf::load::SentChains, ends, breaks, first_broken_key, first_break)
RAFTPERF_FIELDS(raftperf::load::WorkerTotals, facts, window, slots, completed_in_window,
                completed_in_second_half, pauses, own_pauses, completions, completions_first,
                turn_gap, response_by_node, resumptions, writes, chains)
RAFTPERF_FIELDS(raftperf::drivers::TransportStats, connections_asked, connections_live, frames_sent,
                sends, frames_received, receives, protocol_errors, runtime, trouble)
RAFTPERF_FIELDS(raftperf::run::Progress, elapsed, phase, qps, offered_per_s, latency_us, p50, p99,
                books, counts, in_flight, leader, term, left)
RAFTPERF_FIELDS(raftperf::run::SignalsState, stopping, abandoning, leader_word)
RAFTPERF_FIELDS(raftperf::run::ClientOrder, fingerprint, protocol, plan)
RAFTPERF_FIELDS(raftperf::run::ClientReport, machine, start_error, status, reasons)
RAFTPERF_FIELDS(raftperf::run::ClientEnd, report, in_flight, workers)

/// Reading adds to the histogram, which must have the same range.
template <typename Archive>
void serialize(Archive& archive, raftperf::load::Histogram& histogram) {
  std::string counts = Archive::is_loading::value ? "" : histogram.to_bytes();
  archive(counts);
  if (Archive::is_loading::value) {
    histogram.add_bytes(counts);
  }
}

/// REQUIRES: both sides have parts, or none.
template <typename Archive>
void serialize(Archive& archive, raftperf::load::Interval& interval) {
  archive(interval.index, interval.phase);
  archive(static_cast<raftperf::load::Tally&>(interval));
  if (interval.parts) {
    archive(interval.parts->reads, interval.parts->writes);
  }
}

template <typename Archive>
void serialize(Archive& archive, raftperf::run::WorkerReport& worker) {
  auto& [transport, connections_at_start, request_bytes, pace, refusal, cpu_time, cpu_wait,
         overslept, totals] = worker;
  auto range = totals ? totals->turn_gap.range_max() : raftperf::load::Duration{};
  archive(transport, connections_at_start, request_bytes, pace, refusal, cpu_time, cpu_wait,
          overslept, range);
  archive(totals ? *totals : totals.emplace(range));
}

}  // namespace cereal
