// SPDX-License-Identifier: Apache-2.0
#include "analysis/target.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/enum_name.h"

namespace raftperf::analysis {

std::string_view to_string(Criterion criterion) noexcept {
  return enum_name(criterion, {"achieved", "dropped", "failed", "catch_up", "p99_over_p50", "p95",
                               "p99", "p99_9", "p99_of"});
}

namespace {

/// None if the row has no target.
std::optional<Target> target_in(const SweepRow& row) {
  Target target{row.target_p95_ns, row.target_p99_ns, row.target_p99_9_ns, row.target_p99_over_p50,
                row.target_p99_of};
  target.mark_given(row.target_given);
  return target == Target{} ? std::nullopt : std::optional(target);
}

/// Keeps the lower of each limit that either has.
void tighten(Target& target, const Target& other) {
  const auto lower = [](auto& limit, const auto& bound) {
    limit = bound && (!limit || bound < limit) ? bound : limit;
  };
  for (const auto& [name, limit] : kTargetPercentiles) {
    lower(target.*limit, other.*limit);
  }
  for (std::size_t part = 0; part < record::kParts.size(); ++part) {
    lower(target.p99_of_max_ns.at(part), other.p99_of_max_ns.at(part));
  }
  lower(target.p99_over_p50_max, other.p99_over_p50_max);
  target.given |= other.given;
}

/// False if `target` differs from what was found so far.
bool join_target(const Target& target, std::optional<Target>& found) {
  if (found && *found != target) {
    return false;
  }
  found = found ? found->with(target) : target;
  return true;
}

}  // namespace

std::optional<Target> stored_target(std::span<const SweepRow> rows) {
  std::optional<Target> found;
  for (const SweepRow& row : rows) {
    if (const auto target = target_in(row); target && !join_target(*target, found)) {
      return std::nullopt;
    }
  }
  return found;
}

std::optional<Target> common_target(std::span<const SweepRow> rows, const Target& given) {
  std::optional<Target> found;
  for (const SweepRow& row : rows) {
    const auto target = target_in(row);
    // A search has chosen its rates for its target, even for the default.
    const bool counts = target && (!target->is_default() || !row.trial.empty());
    if (counts && !join_target(target->with(given), found)) {
      return std::nullopt;
    }
  }
  return found.value_or(kDefaultTarget.with(given));
}

Target strictest_target(std::span<const SweepRow> rows, const Target& given) {
  Target strictest;
  for (const SweepRow& row : rows) {
    if (const auto target = target_in(row);
        target && (!target->is_default() || !row.trial.empty())) {
      tighten(strictest, target->with(given));
    }
  }
  return strictest;
}

std::string untimed_text(const std::vector<std::string_view>& parts) {
  return fmt::format("no {} was timed", fmt::join(parts, " or "));
}

Tail tail_of(const SweepRow& row) { return {row.p95_ns, row.p99_ns, row.p99_9_ns, row.p99_of}; }

Tail tail_of(const record::StepRecord& step) {
  const auto& quantiles = step.response.quantiles;
  return {quantiles[2], quantiles[3], quantiles[4]};
}

std::vector<Failure> Tail::beyond(const Target& target) const {
  std::vector<Failure> found;
  const auto check = [&found](Criterion criterion, const auto& value, const auto& limit,
                              std::string_view part = {}) {
    if (value && limit && *value > *limit) {
      found.push_back({criterion, static_cast<double>(*value), static_cast<double>(*limit), part});
    }
  };
  check(Criterion::kP95, p95_ns, target.p95_max_ns);
  check(Criterion::kP99, p99_ns, target.p99_max_ns);
  check(Criterion::kP999, p99_9_ns, target.p99_9_max_ns);
  for (std::size_t i = 0; i < record::kParts.size(); ++i) {
    check(Criterion::kP99OfPart, p99_of_ns.at(i), target.p99_of_max_ns.at(i), record::kParts.at(i));
  }
  return found;
}

bool Tail::answers(const Target& target) const noexcept {
  return (p95_ns || !target.p95_max_ns) && (p99_ns || !target.p99_max_ns) &&
         (p99_9_ns || !target.p99_9_max_ns);
}

std::vector<std::string_view> Tail::unmeasured(const Target& target) const {
  std::vector<std::string_view> parts;
  for (std::size_t i = 0; i < record::kParts.size(); ++i) {
    if (target.gives_part(i) && !p99_of_ns.at(i)) {
      parts.push_back(record::kParts.at(i));
    }
  }
  return parts;
}

}  // namespace raftperf::analysis
