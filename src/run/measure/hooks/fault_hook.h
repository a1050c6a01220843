// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "fault/impact.h"
#include "fault/injector.h"
#include "fault/undisturbed.h"
#include "judge/evidence.h"
#include "measure/hooks/hook.h"

namespace raftperf::run {

struct FaultResults {
  std::vector<record::FaultRecord> steps{};
  std::optional<record::LatencyRecord> undisturbed{};  ///< The response time apart from the faults.
  std::optional<load::JudgedSeconds> slow_apart_from_faults{};
  /// Leader changes of the load before its first fault; none if no fault was injected.
  std::optional<std::uint64_t> leader_changes_before_first{};
  judge::LoadEvidence load{};  ///< The clients' outages.
  FindingList findings{};
};

/// Injects the planned faults. REQUIRES: the plan has some.
class FaultHook final : public Hook {
 public:
  explicit FaultHook(const SessionContext& context)
      : context_(context),
        is_condition_(
            lasts_throughout(context.plan.faults.schedule, context.load.schedule.measure)),
        undisturbed_(is_condition_ ? load::Duration::max()
                                   : context.plan.faults.schedule.front().at) {}

  /// Whether the faults last for the whole window.
  [[nodiscard]] bool is_condition() const { return is_condition_; }
  /// Prepares the faults. REQUIRES: called before the load.
  Result<void> start();
  void window_started() override { injector_->window_started(); }

  void served(load::TimePoint sent) override { injector_->served(sent); }

  [[nodiscard]] bool ends_load() const override { return injector_->ends_load(); }

  /// Notes when the cluster commits. On the user's own cluster, other clients may be the reason.
  void sampled() override;
  void second(const SecondReport& report) override { undisturbed_.add(report.interval); }

  /// Waits until the faults are removed.
  FaultResults finish(const RunResult& result);

 private:
  [[nodiscard]] bool sees_terms() const;
  [[nodiscard]] std::vector<double> commits_since(load::TimePoint start) const;
  void note_outages(const fault::Service& service, FaultResults& found) const;
  void judge_recovery(const fault::Service& service, FaultResults& found) const;
  void announce_missed(const std::vector<std::string>& reasons) const;

  /// What a program reported belongs in the record even if its step does not.
  void note_late_step(const record::FaultRecord& step);
  [[nodiscard]] fault::Controls make_controls() const;

  const SessionContext& context_;
  const bool is_condition_;
  fault::Undisturbed undisturbed_;
  std::uint64_t applied_ = 0;  ///< The most writes, or else the highest index, of any node.
  std::vector<load::TimePoint> commits_;
  std::optional<fault::Injector> injector_;
};

}  // namespace raftperf::run
