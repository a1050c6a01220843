// SPDX-License-Identifier: Apache-2.0
#include "check/write_audit.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "base/check.h"
#include "base/numbers.h"

namespace raftperf::run {
namespace {

using record::WriteViolationRecord;

struct ViolationWords {
  std::string_view kind;
  std::string_view format;  ///< Takes the count, and the plural ending.
};

/// The most serious first.
constexpr std::array kViolationWords{
    ViolationWords{"lost", "lost {} acknowledged write{}"},
    ViolationWords{"duplicated", "applied {} write{} twice"},
    ViolationWords{"refused", "applied {} refused write{}"},
    ViolationWords{"unsent", "applied {} write{} that nobody sent"},
    ViolationWords{"diverged",
                   "disagreed with the other nodes about {} write{} of unknown outcome"}};

/// The offending writes of one replica, in the order of `kViolationWords`.
using Offences = std::array<NumberSet, kViolationWords.size()>;

struct WriteOutcomes {
  NumberSet sent;
  NumberSet unknown;
  NumberSet refused;
  NumberSet acknowledged{};
};

NumberSet union_of(const NumberSet& runs) {
  NumberRuns all;
  for (const NumberRun& run : runs) {
    if (run.first < run.end) {
      all.add(run);
    }
  }
  return all.distinct();
}

NumberSet joined(NumberSet a, const NumberSet& b) {
  a.insert(a.end(), b.begin(), b.end());
  return a;
}

WriteOutcomes outcomes_of(const std::vector<load::SentWrites>& workers, WriteOutcomes all = {}) {
  for (const load::SentWrites& worker : workers) {
    all.sent.push_back(worker.numbers);
    all.unknown = joined(std::move(all.unknown), worker.unknown);
    all.refused = joined(std::move(all.refused), worker.refused);
  }
  all = {union_of(all.sent), union_of(all.unknown), union_of(all.refused)};
  CHECK(difference(union_of(joined(all.unknown, all.refused)), all.sent).empty());
  all.acknowledged = difference(difference(all.sent, all.unknown), all.refused);
  return all;
}

/// A caught-up replica with which most others agree.
const ReplicaWrites& most_common(std::span<const ReplicaWrites> replicas) {
  return *std::ranges::max_element(replicas, {}, [replicas](const ReplicaWrites& each) {
    return std::ranges::count_if(replicas, [&each](const ReplicaWrites& other) {
      return each.is_caught_up && other.applied.count == each.applied.count &&
             other.applied.chain == each.applied.chain;
    });
  });
}

Offences offences_of(const ReplicaWrites& replica, const SentStream& sent,
                     const WriteOutcomes& outcomes, const NumberSet& common) {
  const NumberSet applied = replica.applied.numbers.distinct();
  const auto lacking = [&](const NumberSet& expected) {
    return replica.is_caught_up ? difference(expected, applied) : NumberSet();
  };
  const NumberSet others = difference(applied, outcomes.sent);
  const NumberSet repeated = difference(replica.applied.numbers.repeated(), sent.rewritten);
  return {lacking(outcomes.acknowledged),
          sent.has_other_keys ? difference(repeated, others) : repeated,
          intersection(applied, outcomes.refused), sent.has_other_keys ? NumberSet() : others,
          intersection(union_of(joined(difference(applied, common), lacking(common))),
                       outcomes.unknown)};
}

std::string runs_text(const NumberSet& set, std::size_t shown) {
  std::vector<std::string> runs;
  for (const NumberRun& run : std::span(set).first(std::min(shown, set.size()))) {
    runs.push_back(run.end - run.first == 1 ? std::to_string(run.first)
                                            : fmt::format("{} to {}", run.first, run.end - 1));
  }
  return fmt::format("{}{}", fmt::join(runs, ", "), set.size() > shown ? " and others" : "");
}

/// Writes that were sent close together form one span.
std::vector<record::OperationSpan> sent_spans(const NumberSet& writes, const SentStream& sent) {
  constexpr std::size_t kSpansMax = 100;
  constexpr double kJoinedWithinS = 0.05;
  std::vector<record::OperationSpan> all;
  for (const load::SentWrites& worker : sent.run) {
    const auto sent_s = [&](std::uint64_t number) {
      return std::chrono::duration<double>(worker.time_of(number) - sent.window_start).count();
    };
    for (const NumberRun& run : intersection(union_of({worker.numbers}), writes)) {
      all.push_back({.from_s = sent_s(run.first), .to_s = sent_s(run.end - 1)});
    }
  }
  std::ranges::sort(all, {}, &record::OperationSpan::from_s);
  std::vector<record::OperationSpan> spans;
  for (const record::OperationSpan& span : all) {
    if (!spans.empty() && span.from_s <= spans.back().to_s + kJoinedWithinS) {
      spans.back().to_s = std::max(spans.back().to_s, span.to_s);
    } else if (spans.size() < kSpansMax) {
      spans.push_back(span);
    }
  }
  return spans;
}

std::string nearest_fault(double at_s, std::span<const record::FaultRecord> faults) {
  const auto distance = [at_s](const record::FaultRecord& step) {
    return step.confirmed ? std::abs(step.at_s - at_s) : HUGE_VAL;
  };
  const auto step = std::ranges::min_element(faults, {}, distance);
  if (step == faults.end() || !step->confirmed) {
    return "";
  }
  return fmt::format("{:.2f} s {} {}{}{}{}", distance(*step),
                     at_s < step->at_s ? "before" : "after", step->healing ? "the end of " : "",
                     step->fault.substr(0, step->fault.rfind('@')),
                     step->nodes.empty() ? "" : " on node", fmt::join(step->nodes, ","));
}

std::string nodes_text(const std::vector<int>& nodes) {
  return fmt::format("node{}", fmt::join(nodes, nodes.size() == 2 ? " and node" : ", node"));
}

class WriteAudit {
 public:
  WriteAudit(const SentStream& sent, std::span<const ReplicaWrites> replicas)
      : sent_(sent), replicas_(replicas) {
    for (const ReplicaWrites& replica : replicas) {
      offences_.push_back(offences_of(replica, sent_, outcomes_, common_numbers_));
    }
    for (std::size_t kind = 0; kind < kViolationWords.size(); ++kind) {
      find_violations(kind);
    }
    if (violations_.empty()) {
      compare_order();
    }
  }

  void describe(record::VerificationRecord& record) const {
    constexpr std::size_t kClausesShown = 2;
    NumberSet lost;
    for (const Offences& offences : offences_) {
      lost = joined(std::move(lost), offences.front());
    }
    record.missing = size_of(union_of(lost));
    record.checked_writes = size_of(outcomes_.acknowledged);
    record.applied = common_.applied.count - size_of(intersection(common_numbers_, warm_up_.sent));
    record.violations = violations_;
    record.status = violations_.empty() ? VerificationStatus::kPassed : VerificationStatus::kFailed;
    const auto shown = std::span(clauses_).first(std::min(kClausesShown, clauses_.size()));
    record.detail = shown.empty()
                        ? all_kept_text()
                        : fmt::format("{}{}", fmt::join(shown, "; "),
                                      shown.size() < clauses_.size() ? "; run.json has more" : "");
  }

 private:
  /// Nodes with the same offending writes share one violation.
  void find_violations(std::size_t kind) {
    std::vector<bool> is_reported(replicas_.size());
    for (std::size_t i = 0; i < replicas_.size(); ++i) {
      const NumberSet& writes = offences_[i].at(kind);
      if (writes.empty() || is_reported[i]) {
        continue;
      }
      std::vector<int> nodes;
      for (std::size_t other = i; other < replicas_.size(); ++other) {
        if (offences_[other].at(kind) == writes) {
          is_reported[other] = true;
          nodes.push_back(replicas_[other].node);
        }
      }
      add_violation(kViolationWords.at(kind), nodes, writes);
    }
  }

  void add_violation(const ViolationWords& words, const std::vector<int>& nodes,
                     const NumberSet& writes) {
    constexpr std::size_t kRunsStored = 1000;
    WriteViolationRecord violation{.kind = std::string(words.kind),
                                   .nodes = nodes,
                                   .count = size_of(writes),
                                   .numbers = runs_text(writes, kRunsStored),
                                   .spans = sent_spans(writes, sent_)};
    if (!violation.spans.empty()) {
      violation.sent_at_s = violation.spans.front().from_s;
    }
    const bool is_one = violation.count == 1;
    std::string when = words.kind == "unsent" ? "" : ", sent during the warm-up";
    if (const double at_s = violation.sent_at_s.value_or(-1); violation.sent_at_s) {
      violation.nearest_fault = nearest_fault(at_s, sent_.faults);
      when = at_s < 0 ? when : fmt::format(", sent {} {:.2f} s", is_one ? "at" : "from", at_s);
      when += (violation.nearest_fault.empty() ? "" : ", ") + violation.nearest_fault;
    }
    clauses_.push_back(
        fmt::format("{} {} (no. {}{})", nodes_text(nodes),
                    fmt::format(fmt::runtime(words.format), report::count_text(violation.count),
                                is_one ? "" : "s"),
                    runs_text(writes, 1), when));
    violations_.push_back(std::move(violation));
  }

  void compare_order() {
    std::vector<int> nodes;
    for (const ReplicaWrites& replica : replicas_) {
      if (replica.is_caught_up && replica.applied.chain != common_.applied.chain) {
        nodes.push_back(replica.node);
      }
    }
    if (!nodes.empty()) {
      violations_.push_back({.kind = "reordered", .nodes = nodes});
      clauses_.push_back(fmt::format(
          "{} applied the same writes as node{}, but in another order or with other contents",
          nodes_text(nodes), common_.node));
    }
  }

  [[nodiscard]] std::string all_kept_text() const {
    const auto nodes = std::ranges::count_if(replicas_, &ReplicaWrites::is_caught_up);
    const char* manner = nodes == 1 ? ", once" : ", once and in the same order";
    return fmt::format("all {} acknowledged writes are on {} node{}{}",
                       report::count_text(size_of(outcomes_.acknowledged)), nodes,
                       nodes == 1 ? "" : "s", common_.applied.chain ? manner : "");
  }

  const SentStream& sent_;
  std::span<const ReplicaWrites> replicas_;
  const WriteOutcomes warm_up_ = outcomes_of(sent_.warm_up);
  const WriteOutcomes outcomes_ = outcomes_of(sent_.run, warm_up_);
  const ReplicaWrites& common_ = most_common(replicas_);
  const NumberSet common_numbers_ = common_.applied.numbers.distinct();
  std::vector<Offences> offences_;  ///< One entry for each replica.
  std::vector<WriteViolationRecord> violations_;
  std::vector<std::string> clauses_;  ///< One clause for each violation.
};

}  // namespace

void audit_writes(const SentStream& sent, std::span<const ReplicaWrites> replicas,
                  record::VerificationRecord& record) {
  CHECK(std::ranges::any_of(replicas, &ReplicaWrites::is_caught_up));
  WriteAudit(sent, replicas).describe(record);
  CHECK(record.status == VerificationStatus::kFailed || record.missing == 0U);
}

NumberSet acknowledged_writes(const std::vector<load::SentWrites>& workers) {
  return outcomes_of(workers).acknowledged;
}

}  // namespace raftperf::run
