// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <vector>

#include "measure/session_context.h"

namespace raftperf::run {

/// A feature that observes or disturbs a cluster while the load runs. It is created just before the
/// load, and afterwards returns its results from a function of its own. It never writes to the
/// record or sets a verdict.
class Hook {
 public:
  Hook() = default;
  virtual ~Hook() = default;
  Hook(const Hook&) = delete;
  Hook& operator=(const Hook&) = delete;

  // Called around each time slice of an interleaved run.
  virtual void slice_started() {}
  virtual void slice_ended() {}

  // On the observer's thread; see ObserverCallbacks.
  virtual void window_started() {}
  virtual void waiting(std::optional<load::TimePoint> /*since*/) {}
  virtual void served(load::TimePoint /*sent*/) {}
  [[nodiscard]] virtual bool ends_load() const { return false; }
  virtual void sampled() {}
  virtual void second(const SecondReport& /*report*/) {}
  virtual void window_ended() {}

  /// See `ObserverCallbacks::drained`.
  virtual void drained() {}
};

using FindingList = std::vector<load::Finding>;
using EventList = std::vector<record::EventRecord>;

}  // namespace raftperf::run
