// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "load/swap_chains.h"
#include "load/write_numbers.h"
#include "metrics/summary.h"

namespace raftperf::load {

/// What is known beside books and histograms. Whole once `finished`.
struct WorkerFacts {
  std::uint64_t late_replies = 0;  ///< Answers after the operation's deadline.
  /// Timeouts after at least half of that time without any reply, even a late one.
  std::uint64_t silent_timeouts = 0;
  std::uint64_t bad_stamps = 0;  ///< Arrivals a driver dated before the send or after now.
  std::optional<std::uint32_t> unanswered_at_window_start;
  /// Due for more than 1 ms and not sent.
  std::optional<std::uint32_t> unsent_at_window_start;
  std::uint64_t acknowledged = 0;  ///< Ok in the whole run, warm-up included.
  Duration busy{0};                ///< Time of turns that had something to do, inside the window.
  Duration looped{0};              ///< Time of all turns inside the window, waits included.
  Duration paused{0};              ///< Time inside the window in which it did not run at all.
  /// The time for which operations waited or were under way, those of all added up; only
  /// what lies inside the window.
  Duration under_way{0};
  std::uint64_t due_in_second_half = 0;  ///< Of the window.
  /// Ok responses of the window whose shared timestamp may be much later than their arrival.
  std::uint64_t uncertain_arrivals = 0;
  Duration arrival_error_max{0};  ///< The most by which one of them can be late.
};

/// A series of answers without an ok among them, as the server explained it at its beginning.
struct Refusal {
  static constexpr std::size_t kWordsMax = 200;  ///< The rest is cut off.

  std::string words;  ///< The server's own, byte by byte; empty: it never gave any.
  TimePoint since;
  bool lasts = false;  ///< No ok has come since.
  int node = kNoNode;  ///< That gave the words.
  TimePoint due{};     ///< Of the operation that got them: the books count it there.
};

/// What a finished worker knows beside its intervals.
struct WorkerTotals {
  explicit WorkerTotals(Duration range_max) : turn_gap(range_max) {}

  WorkerFacts facts;
  Window window;
  std::uint32_t slots = 0;
  std::uint64_t completed_in_window = 0;
  std::uint64_t completed_in_second_half = 0;
  std::vector<Pause> pauses;               ///< Between ok answers, see AnswerPauses.
  std::vector<Pause> own_pauses;           ///< The worker did not run.
  std::vector<std::uint64_t> completions;  ///< Ok answers in each second, from this one on.
  std::int64_t completions_first = 0;
  Histogram turn_gap;
  std::vector<std::string> response_by_node;  ///< As `Histogram::to_bytes`, in its range.
  std::vector<Resumption> resumptions;
  SentWrites writes;  ///< Empty unless they were numbered.
  SentChains chains;  ///< Empty unless they were followed.
};

}  // namespace raftperf::load
