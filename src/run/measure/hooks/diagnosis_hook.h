// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "diagnose/diagnosis.h"
#include "measure/hooks/hook.h"
#include "observe/log_events.h"
#include "observe/thread_watch.h"

namespace raftperf::run {

/// Collects the nodes' thread states and log events while the cluster stalls.
class DiagnosisHook final : public Hook {
 public:
  explicit DiagnosisHook(const SessionContext& context);

  void window_started() override { is_measuring_ = true; }

  void waiting(std::optional<load::TimePoint> since) override;
  void second(const SecondReport& report) override;
  void window_ended() override;
  diagnose::Observations finish(const RunResult& result, std::optional<int> leader_at_end);

 private:
  const SessionContext& context_;
  observe::LogWatch logs_;
  observe::ThreadWatch threads_;
  bool is_measuring_ = false;
  std::optional<load::Duration> usual_;  ///< The lowest p50 of a second so far.
};

}  // namespace raftperf::run
