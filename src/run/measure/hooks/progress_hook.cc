// SPDX-License-Identifier: Apache-2.0
#include "measure/hooks/progress_hook.h"

#include <algorithm>

namespace raftperf::run {

void ProgressHook::second(const SecondReport& report) {
  const load::Interval& interval = report.interval;
  if (const load::Histogram& service = interval.histograms.service; !service.empty()) {
    const load::Duration least{hdr_min(service.hdr())};
    fastest_ = std::min(fastest_.value_or(least), least);
  }
  if (interval.phase == load::Phase::kMeasurement && interval.index >= 0) {
    const auto index = static_cast<std::size_t>(interval.index);
    completed_.resize(std::max(completed_.size(), index + 1));
    completed_[index] = report.ok_by_completion;
  }
}

}  // namespace raftperf::run
