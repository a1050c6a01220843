// SPDX-License-Identifier: Apache-2.0
#include "report/deciding_stall.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/escape.h"
#include "kubernetes/report/watch_text.h"
#include "record/stall_wording.h"
#include "report/stall_text.h"

namespace raftperf::report {
namespace {

using analysis::Criterion;
using record::StallRecord;
using StallList = std::vector<StallRecord>;

constexpr double kNanosPerMilli = 1e6;

/// Whether the stall can explain the latency, with a margin for the backlog that follows a stall.
bool could_cause(double stall_ms, double latency_ns) {
  return 2 * stall_ms * kNanosPerMilli >= latency_ns;
}

std::string cause_words(const record::StallsRecord& stalls, const std::string& cause) {
  const auto found = std::ranges::find(stalls.causes, cause, &record::CauseRecord::cause);
  return found == stalls.causes.end() || found->detail.empty()
             ? ""
             : " (" + printable_text(found->detail) + ")";
}

/// The longest of `listed` if it explains the latency and the usual stall does not; else the usual.
/// REQUIRES: there is a cause.
std::string stall_words(const record::StallsRecord& stalls, const StallList& listed,
                        double latency_ns) {
  const record::CauseRecord& main = stalls.causes.front();
  const bool has_long_one = std::ranges::any_of(listed, [latency_ns](const StallRecord& each) {
    return could_cause(each.length_ms, latency_ns);
  });
  const bool is_usual = main.count > 2 && listed.size() == stalls.list.size() &&
                        (could_cause(main.length_ms.value_or(0), latency_ns) || !has_long_one);
  if (is_usual || listed.empty()) {
    return " because requests stall " + diagnose::rhythm_words(stalls) +
           cause_words(stalls, main.cause);
  }
  const StallRecord longest = std::ranges::max(listed, {}, &StallRecord::length_ms);
  return fmt::format(" because of a stall of {} at {:.1f} s{}",
                     diagnose::length_words(longest.length_ms), std::max(0.0, longest.at_s),
                     cause_words(stalls, longest.cause));
}

/// The latencies that the missed limit applies to.
const record::LatencyRecord& latencies_of(const record::RunRecord& record,
                                          const analysis::Failure& miss) {
  const auto verb = std::ranges::find(record.verbs, miss.part, &record::VerbRecord::verb);
  return verb != record.verbs.end() ? verb->part.response
         : !miss.part.empty()       ? record.watch_lag
         : record.undisturbed       ? *record.undisturbed
                                    : record.response;
}

/// Whether the stalls that are long enough delayed more operations than the percentile allows.
bool reach_percentile(const StallList& stalls, const analysis::Failure& miss, std::uint64_t count) {
  const double allowed = miss.criterion == Criterion::kP95    ? 0.05
                         : miss.criterion == Criterion::kP999 ? 0.001
                                                              : 0.01;
  double delayed = 0;
  for (const StallRecord& stall : stalls) {
    delayed +=
        could_cause(stall.length_ms, miss.measured) ? static_cast<double>(stall.operations) : 0;
  }
  return delayed > allowed * static_cast<double>(count);
}

std::string watch_stall_words(const record::RunRecord& record, const analysis::Failure& miss) {
  if (miss.part != record::kParts[record::kWatchPart] || !record.watch ||
      record.watch->stalls.empty()) {
    return "";
  }
  const auto longest =
      std::ranges::max(record.watch->stalls, {}, &record::WatchStallRecord::length_s);
  const std::string during = during_text(longest.during);
  return could_cause(1000 * longest.length_s, miss.measured)
             ? fmt::format(", because watch events stall for {} at {:.1f} s{}{}",
                           diagnose::length_words(1000 * longest.length_s), longest.at_s,
                           during.empty() ? "" : ", ", during)
             : "";
}

std::string request_stall_words(const record::RunRecord& record, const analysis::Failure& miss) {
  if (!record.stalls || record.stalls->causes.empty()) {
    return "";
  }
  const record::StallsRecord& stalls = *record.stalls;
  const bool is_apart = miss.part.empty() && record.undisturbed && !record.faults.empty() &&
                        !record.fault_is_condition;
  StallList listed = stalls.list;
  std::erase_if(listed, [&](const StallRecord& stall) {
    return is_apart && stall.at_s + stall.length_ms / 1000 >= record.faults.front().at_s;
  });
  // Only for the p99 of the whole run has the diagnosis worked out what it would be without them.
  const bool is_estimated = miss.criterion == Criterion::kP99 && !is_apart &&
                            record.steps.empty() && stalls.p99_without_ns;
  const auto p50_ns = static_cast<double>(latencies_of(record, miss).at(load::kP50).value_or(0));
  const bool decides =
      is_estimated ? static_cast<double>(*stalls.p99_without_ns) <= miss.limit
                   : p50_ns <= miss.limit &&
                         reach_percentile(listed, miss,
                                          (is_apart ? *record.undisturbed : record.response).count);
  return decides ? "," + stall_words(stalls, listed, miss.measured) : "";
}

}  // namespace

std::string deciding_stall(const record::RunRecord& record, const analysis::Failure& miss) {
  if (miss.criterion == Criterion::kP99OverP50) {
    return "";
  }
  const std::string words = request_stall_words(record, miss);
  return words.empty() ? watch_stall_words(record, miss) : words;
}

std::string because_of_stalls(const record::RunRecord& record) {
  // Operations that failed are in no percentile, so the longest wait is the one to explain.
  return is_limited_by_stalls(record) && record.stalls
             ? stall_words(*record.stalls, record.stalls->list,
                           static_cast<double>(record.response.max.value_or(0)))
             : "";
}

}  // namespace raftperf::report
