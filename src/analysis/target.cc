// SPDX-License-Identifier: Apache-2.0
#include "analysis/target.h"

#include "base/enum_name.h"

namespace raftperf::analysis {

std::string_view to_string(Criterion criterion) noexcept {
  return enum_name(criterion, {"achieved", "dropped", "failed", "catch_up", "p99_over_p50", "p95",
                               "p99", "p99_9", "p99_of"});
}

namespace {

/// A cell that somebody has spoilt counts as empty.
record::PartLatencies parts_in(const std::string& cell) {
  const auto parsed = record::parse_part_latencies(cell);
  return parsed ? *parsed : record::PartLatencies();
}

}  // namespace

void store_target(const Target& target, SweepRow& row) {
  row.target_p95_ns = target.p95_max_ns;
  row.target_p99_ns = target.p99_max_ns;
  row.target_p99_9_ns = target.p99_9_max_ns;
  row.target_p99_over_p50 = target.p99_over_p50_max;
  row.target_p99_of = record::to_text(target.p99_of_max_ns);
}

std::optional<Target> stored_target(std::span<const SweepRow> rows) {
  std::optional<Target> found;
  for (const SweepRow& row : rows) {
    const Target target{row.target_p95_ns, row.target_p99_ns, row.target_p99_9_ns,
                        row.target_p99_over_p50, parts_in(row.target_p99_of)};
    if (target == Target{}) {
      continue;
    }
    if (found && *found != target) {
      return std::nullopt;
    }
    found = target;
  }
  return found;
}

Tail tail_of(const SweepRow& row) {
  return {row.p95_ns, row.p99_ns, row.p99_9_ns, parts_in(row.p99_of)};
}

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

}  // namespace raftperf::analysis
