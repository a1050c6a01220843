// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace raftperf {
class Fields;
}

namespace raftperf::record {

struct WatchViolationRecord {
  std::string kind;  ///< A load::WatchCheck::Defect.
  std::uint64_t count = 0;
  std::string example;
};

struct WatchStallRecord {
  double at_s = 0;  ///< Since the start of the window.
  double length_s = 0;
  std::string during;  ///< compaction, list, fault, or empty.
};

/// What the watchers of a run received. Counts include the warm-up.
struct WatchRecord {
  std::uint32_t watchers = 0;
  std::string from;
  std::uint64_t events = 0;
  std::uint64_t matched = 0;
  std::uint64_t undelivered = 0;
  std::uint64_t compacted = 0;
  std::uint64_t reconnects = 0;
  double cpu_s = 0;  ///< The CPU time of the watchers' threads.
  std::uint64_t unchecked = 0;
  std::vector<WatchStallRecord> stalls{};
  std::vector<WatchViolationRecord> violations{};
};

/// The leases of a mix, warm-up included. Lateness is that of the expired and the overdue keys.
struct LeaseRecord {
  std::uint64_t granted = 0;
  std::uint64_t keys_expired = 0;
  std::uint64_t keys_overdue = 0;
  std::optional<std::int64_t> late_p50_ns{};
  std::optional<std::int64_t> late_p99_ns{};
  std::optional<std::int64_t> late_max_ns{};
};

/// The code of an event: one of raftperf's own compactions was refused, or not answered.
inline constexpr std::string_view kCompactionFailed = "compaction_failed";

/// The cluster whose load `--workload kubernetes` stands for.
struct KubernetesRecord {
  std::uint64_t nodes = 0;
  double per_node_per_s = 0;
  std::string assumptions;
};

// The fields of these records in run.json.
void list(const Fields& fields, WatchViolationRecord& violation);
void list(const Fields& fields, WatchStallRecord& stall);
void list(const Fields& fields, WatchRecord& watch);
void list(const Fields& fields, LeaseRecord& leases);
void list(const Fields& fields, KubernetesRecord& model);

}  // namespace raftperf::record
