// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/record/sizing.h"

#include <algorithm>

namespace raftperf::analysis {

void take_sizing(const record::RunRecord& record, SweepRow& row) {
  const auto per_s = [&record](std::optional<double> per_operation, double unit) {
    return per_operation ? std::optional(*per_operation * unit * record.window.achieved_per_s)
                         : std::nullopt;
  };
  const auto amount = [](std::optional<std::uint64_t> bytes) {
    return bytes ? std::optional(static_cast<double>(*bytes)) : std::nullopt;
  };
  for (const record::NodeCostRecord& node : record.cost) {
    SweepRow member;
    member.member_cores = per_s(node.cpu_us_per_operation, 1e-6);
    member.member_peak_bytes = amount(node.resident_peak_bytes);
    member.member_disk_bytes_per_s = per_s(node.disk_bytes_per_operation, 1);
    member.database_bytes = amount(node.database_bytes);
    member.quota_bytes = amount(node.quota_bytes);
    member.sync_p99_us = node.sync_p99_us;
    member.commit_p99_us = node.commit_p99_us;
    raise_sizing(row, member);
  }
}

std::optional<load::Finding> find_eviction(const record::RunRecord& record) {
  constexpr double kShareMax = 0.02;
  constexpr double kProgramMib = 4;  // The server's own code is paged in too.
  const auto mib = [](const auto& bytes) {
    return static_cast<double>(bytes.value_or(0)) / 0x1p20;
  };
  for (const record::NodeCostRecord& node : record.cost) {
    const double limit = std::max(kProgramMib, kShareMax * mib(node.database_bytes));
    if (mib(node.database_bytes) > limit && mib(node.disk_read_bytes) > limit) {
      return load::Finding{"database_evicted", mib(node.disk_read_bytes), limit, "MiB"};
    }
  }
  return std::nullopt;
}

void raise_sizing(SweepRow& row, const SweepRow& other) {
  for (const auto number :
       {&SweepRow::member_cores, &SweepRow::member_peak_bytes, &SweepRow::member_disk_bytes_per_s,
        &SweepRow::sync_p99_us, &SweepRow::commit_p99_us}) {
    row.*number = std::max(row.*number, other.*number);
  }
  const auto fullness = [](const SweepRow& each) {
    return each.database_bytes.value_or(-1) / std::max(1.0, each.quota_bytes.value_or(1));
  };
  if (fullness(other) > fullness(row)) {
    row.database_bytes = other.database_bytes;
    row.quota_bytes = other.quota_bytes;
  }
}

}  // namespace raftperf::analysis
