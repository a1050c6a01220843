// SPDX-License-Identifier: Apache-2.0
//
// What a run tells while it lasts: to a person, to a program, and to Prometheus.
#pragma once

#include <cstdint>
#include <cstdio>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "cli/command.h"
#include "cli/options.h"
#include "measure/session.h"
#include "net/socket.h"

namespace raftperf::cli {

/// Calls `see` for each reason for which an operation can fail, also where it did not happen yet:
/// outcome ("dropped", "rejected" or "unknown"), reason, number of operations.
void each_failure(
    const load::Books& books, const load::Counts& counts,
    const std::function<void(std::string_view, std::string_view, std::uint64_t)>& see);

/// The numbers of all runs of this process while they last, for Prometheus. Counters go on from run
/// to run. Thread-safe: the observer of a run brings the numbers, and a thread of our own answers
/// requests. Neither is waited for by a worker.
class Metrics {
 public:
  Metrics();
  ~Metrics();
  Metrics(const Metrics&) = delete;
  Metrics& operator=(const Metrics&) = delete;

  /// Answers GET /metrics at `address` (host:port; port 0 picks a free one) from now on. Returns
  /// where that is. Call it once.
  Result<net::Endpoint> serve(const std::string& address);

  void begin(const run::SessionOptions& run);
  void add(const run::SecondReport& second);
  void update(const run::Progress& now);
  /// The run is over: nobody leads and nothing is in flight, as far as we know.
  void end();

  /// In Prometheus's text format, version 0.0.4.
  [[nodiscard]] std::string text() const;

 private:
  struct Numbers;
  class Server;

  std::unique_ptr<Numbers> numbers_;
  std::unique_ptr<Server> server_;  ///< Ends first: it reads the numbers.
};

/// For programs: one JSON object, whose fields docs/RECORD_FORMAT.md describes.
std::string json_line(const run::Progress& progress);

/// One live line on a terminal; in a pipe one line a second. Goes where `news_of` says.
/// Thread-safe.
class ProgressLine {
 public:
  explicit ProgressLine(Output output);

  /// Takes --progress, and serves what --metrics asks for as long as this object lives. The error
  /// is a usage mistake.
  Result<void> set_up(const Options& options);

  void show(const run::Progress& progress);
  /// One line for a person, on standard error.
  void notice(const std::string& text);
  /// The session is over: takes the live line away, so that a result can be printed.
  void close();

  /// All of the above for a session that begins now. This object must outlive it. Where a command
  /// has many runs its rows say enough: a pipe gets no line a second, and nobody the steps of each.
  enum class Runs : std::uint8_t { kOne, kMany };
  run::SessionCallbacks callbacks(const run::SessionOptions& session, Runs runs = Runs::kOne);

 private:
  /// What a second is told with.
  enum class Style : std::uint8_t { kLive, kPiped, kJson, kOff };

  void close_line();

  std::mutex mutex_;
  std::FILE* stream_;
  Style style_;
  bool open_line_ = false;
  std::unique_ptr<Metrics> metrics_;
};

}  // namespace raftperf::cli
