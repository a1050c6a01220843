// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <optional>

#include "load/latency_recorder.h"
#include "metrics/judgement.h"
#include "record/run_record.h"

namespace raftperf::fault {

/// The latency of a run with faults apart from them, by which its target is judged: that of the
/// seconds before the first fault, or where there are none, of the run's best second.
class Undisturbed {
 public:
  explicit Undisturbed(load::Duration first_fault) : first_fault_(first_fault) {}

  void add(const load::Interval& second) {
    const load::Histogram& response = second.histograms.response;
    if (second.phase != load::Phase::kMeasurement || response.empty()) {
      return;
    }
    // An operation that is due just before a fault can still be caught by it.
    if ((second.index + 1) * load::kIntervalLength < first_fault_) {
      if (!before_) {
        before_ = std::make_shared<load::Histogram>(response.range_max());
      }
      before_->add(response);
      seconds_ = {.response = before_, .first = 0, .end = second.index + 1};
    } else if (!before_ &&
               (!seconds_ || response.at(load::kP99) < seconds_->response->at(load::kP99))) {
      const auto best = std::make_shared<load::Histogram>(response.range_max());
      best->add(response);
      seconds_ = {.response = best, .first = second.index, .end = second.index + 1};
    }
  }

  /// The seconds that are judged; none if nothing succeeded.
  [[nodiscard]] const std::optional<load::JudgedSeconds>& seconds() const { return seconds_; }
  /// The response time in those seconds; none if nothing succeeded.
  [[nodiscard]] std::optional<record::LatencyRecord> response() const {
    return seconds_ ? std::optional(record::summarize(*seconds_->response)) : std::nullopt;
  }

 private:
  load::Duration first_fault_;
  std::shared_ptr<load::Histogram> before_;
  std::optional<load::JudgedSeconds> seconds_;
};

}  // namespace raftperf::fault
