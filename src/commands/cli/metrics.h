// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>

#include "net/socket.h"
#include "plan/plan.h"

namespace raftperf::cli {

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

  void begin(const run::Plan& run);
  void add(const run::SecondReport& second);
  void add_watch_lag(const load::Histogram& lags);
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

}  // namespace raftperf::cli
