// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <vector>

#include "measure/session_state.h"

namespace raftperf::run {

/// A feature that takes part in a session. The functions are called in the order in which they are
/// declared; an Error ends the session. A hook sets no verdict: it adds facts to the record and
/// findings to `Surroundings::observed`, from which the session derives the verdicts.
class SessionHook {
 public:
  SessionHook() = default;
  virtual ~SessionHook() = default;
  SessionHook(const SessionHook&) = delete;
  SessionHook& operator=(const SessionHook&) = delete;

  /// The nodes run; their leader is not known yet.
  virtual Result<void> nodes_known() { return {}; }
  /// The leader is placed and the key prefix exists. Writes are not counted yet.
  virtual Result<void> cluster_ready() { return {}; }
  virtual Result<void> before_load() { return {}; }

  // Around each turn of a run that takes turns.
  virtual void turn_started() {}
  virtual void turn_ended() {}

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

  /// Before the writes are verified.
  virtual void after_load(const RunResult& /*result*/, load::Surroundings& /*surroundings*/) {}
  /// The writes are verified, and the run's keys still exist.
  virtual void after_verification(const RunResult& /*result*/,
                                  load::Surroundings& /*surroundings*/) {}
  /// Checks the data, and returns what was compared. None if this hook has no check.
  virtual std::optional<record::CheckRecord> check_data(const RunResult& /*result*/,
                                                        load::Surroundings& /*surroundings*/) {
    return std::nullopt;
  }
  /// The verdicts are set, and the rest of the record is complete.
  virtual void describe(const RunResult& /*result*/) {}
  /// In place of the stages after an Error. If the judge then finds a failure of the system, the
  /// session ends with a record.
  virtual void aborted(const std::string& /*error*/) {}
  /// For a cluster that outlives the session, also after an Error. Returns what stays there.
  virtual std::string clean_up() { return ""; }
};

/// In the order in which each stage calls them.
using SessionHooks = std::vector<std::unique_ptr<SessionHook>>;

class SessionOutputs;

/// The hooks that the plan needs. Both arguments must outlive them.
SessionHooks make_hooks(SessionState& state, SessionOutputs& outputs);

}  // namespace raftperf::run
