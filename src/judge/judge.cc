// SPDX-License-Identifier: Apache-2.0
#include "judge/judge.h"

#include <algorithm>

#include "judge/rules.h"

namespace raftperf::judge {

Verdict verdict_of(const Account& account, const Evidence& evidence) {
  Verdict verdict;
  bool has_cause = false;  // Or may yet get one.
  for (const Rule& rule : rules()) {
    if (rule.rank == Rank::kSymptom && has_cause) {
      continue;
    }
    for (Ruling& ruling : rule.apply({account, evidence})) {
      record::FailureRecord failure{.code = std::string(rule.code),
                                    .node = ruling.node,
                                    .at_s = ruling.at_s,
                                    .detail = std::move(ruling.detail),
                                    .exit_status = ruling.exit.status,
                                    .signal = ruling.exit.signal,
                                    .log_range = ruling.exit.log_range};
      switch (ruling.answer) {
        case Answer::kPassed:
          verdict.excused.push_back(std::move(failure));
          break;
        case Answer::kFailed:
          has_cause = has_cause || impairs_cluster(failure);
          verdict.failures.push_back(std::move(failure));
          break;
        case Answer::kUndecided:
          verdict.doubt = verdict.doubt.empty() ? failure.detail : verdict.doubt;
          break;
        case Answer::kWait:
          has_cause = has_cause || rule.rank == Rank::kCause;
          verdict.waits = true;
          break;
      }
    }
  }
  std::ranges::stable_sort(verdict.failures, {}, &record::FailureRecord::at_s);
  return verdict;
}

}  // namespace raftperf::judge
