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
    for (RuleVerdict& rule_verdict : rule.apply({account, evidence})) {
      record::FailureRecord failure{.code = std::string(rule.code),
                                    .node = rule_verdict.node,
                                    .at_s = rule_verdict.at_s,
                                    .detail = std::move(rule_verdict.detail),
                                    .exit_status = rule_verdict.exit.status,
                                    .signal = rule_verdict.exit.signal,
                                    .log_range = rule_verdict.exit.log_range};
      switch (rule_verdict.answer) {
        case Answer::kPassed:
          verdict.excused.push_back(std::move(failure));
          break;
        case Answer::kFailed:
          has_cause = has_cause || impairs_cluster(failure);
          verdict.failures.push_back(std::move(failure));
          break;
        case Answer::kUndecided:
          verdict.caveat = verdict.caveat.empty() ? failure.detail : verdict.caveat;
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
