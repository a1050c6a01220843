// SPDX-License-Identifier: Apache-2.0
#include "check/chain_audit.h"

#include <fmt/format.h>

#include "base/numbers.h"

namespace raftperf::run {

void ChainAudit::add(const load::SentChains& chains, load::Duration window_start) {
  for (const load::ChainEnd& end : chains.ends) {
    unread_.emplace(end.key, end);
  }
  const double at_s = std::chrono::duration<double>(chains.first_break - window_start).count();
  if (chains.breaks > 0 && (!first_break_s_ || at_s < *first_break_s_)) {
    first_break_s_ = at_s;
    first_broken_key_ = chains.first_broken_key;
  }
  breaks_ += chains.breaks;
}

std::uint64_t ChainAudit::first_key() const { return unread_.empty() ? 0 : unread_.begin()->first; }

std::uint64_t ChainAudit::key_count() const {
  return unread_.empty() ? 0 : unread_.rbegin()->first - first_key() + 1;
}

void ChainAudit::read(std::uint64_t key, std::uint64_t value) {
  const auto chain = unread_.extract(key);
  if (chain && !chain.mapped().allows(value) && breaks_++ == 0) {
    first_broken_key_ = key;
  }
}

std::string ChainAudit::loss_text() const {
  const std::string when = !first_break_s_       ? "after the load"
                           : *first_break_s_ < 0 ? "during the warm-up"
                                                 : fmt::format("at {:.2f} s", *first_break_s_);
  return fmt::format(
      "key {} no longer had its acknowledged value {}{}", first_broken_key_, when,
      breaks_ == 1 ? "" : fmt::format(", the first of {} such cases", report::count_text(breaks_)));
}

record::CheckRecord ChainAudit::judge(record::VerificationRecord& record,
                                      const record::SafetyEvidence& evidence, bool is_shared,
                                      const std::string& problem) const {
  record::CheckRecord totals = record::check_counts(record, evidence);
  if (totals.status == SafetyStatus::kViolated) {
    return totals;
  }
  const auto undecided = [&record](const std::string& reason) {
    return record::CheckRecord{.name = "chains",
                               .status = SafetyStatus::kUndecided,
                               .detail = fmt::format("{} ({})", reason, record.detail)};
  };
  if (is_broken()) {
    if (is_shared && (!record.applied || *record.applied > record.acknowledged + record.unknown)) {
      return undecided(loss_text() + ", but another client may have written it");
    }
    record.status = VerificationStatus::kFailed;
    record.missing = breaks_;
    record.violations.push_back({.kind = "lost", .count = breaks_});
    record.detail = "lost acknowledged writes: " + loss_text();
    return {.name = "chains", .status = SafetyStatus::kViolated, .detail = record.detail};
  }
  if (record.acknowledged == 0) {
    return undecided("no write was acknowledged");
  }
  if (!unread_.empty()) {
    return totals.status == SafetyStatus::kOk ? totals : undecided(problem);
  }
  if (!evidence.unconfirmed.empty()) {
    return undecided(evidence.unconfirmed);
  }
  record.checked_writes = record.acknowledged;
  return {.name = "chains",
          .status = SafetyStatus::kOk,
          .detail = fmt::format("none of {} acknowledged writes was lost; {}",
                                report::count_text(record.acknowledged), record.detail),
          .writes = record.acknowledged,
          .values = record.acknowledged,
          .nodes = evidence.replicas};
}

}  // namespace raftperf::run
