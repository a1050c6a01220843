// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_values.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <bit>
#include <limits>

#include "base/numbers.h"
#include "base/prefixed.h"
#include "base/units.h"
#include "engine/preload.h"
#include "plan/plan_write_check.h"

namespace raftperf::run {
namespace {

using Descriptor = cluster::SystemDescriptor;
using Knobs = std::map<std::string, std::string>;

constexpr std::uint64_t kMebibyte = 1U << 20U;
/// The log between two snapshots of the usual interval, with values of 4 KiB and their headers.
constexpr std::uint64_t kLogBytesMax = 400 * kMebibyte;
constexpr std::uint64_t kPendingBytesMax = 256 * kMebibyte;
/// What a store spends on a key beside its value, as in a hash map of references.
constexpr std::uint64_t kBytesPerKey = 96;

/// The value of a knob that is a count or a size; 0 if the system lacks the knob.
std::uint64_t amount_of(const Knobs& knobs, const std::string& name) {
  const auto found = knobs.find(name);
  const auto amount = found == knobs.end() ? Error{} : parse_size(found->second);
  return amount ? static_cast<std::uint64_t>(*amount) : 0;
}

/// The smallest power of two that a knob's size needs, since some allow no other.
std::string size_for(const Descriptor::PayloadLimit& limit, std::uint64_t payload) {
  const std::uint64_t size = std::bit_ceil((payload + limit.overhead) * limit.divisor);
  return size < kMebibyte ? std::to_string(size) : fmt::format("{}MiB", size / kMebibyte);
}

Result<void> check_payload(const Plan& plan, const Knobs& knobs, std::uint64_t payload) {
  std::uint64_t largest = std::numeric_limits<std::uint64_t>::max();
  std::vector<std::string> raised;
  for (const Descriptor::PayloadLimit& limit : plan.servers->payload_limits) {
    const std::uint64_t share =
        (limit.knob.empty() ? limit.size : amount_of(knobs, limit.knob)) / limit.divisor;
    const std::uint64_t most = share - std::min(share, limit.overhead);
    if (payload > most && limit.knob.empty()) {
      return Error::invalid("{} takes at most {} bytes, which no setting raises", plan.system,
                            report::count_text(most));
    }
    if (payload > most) {
      largest = std::min(largest, most);
      raised.push_back(fmt::format("{}={}", limit.knob, size_for(limit, payload)));
    }
  }
  if (raised.empty()) {
    return {};
  }
  return Error::invalid("{} takes at most {} bytes under these settings", plan.system,
                        report::count_text(largest))
      .advise("raise its limit with --set {}", fmt::join(raised, ","));
}

Result<void> check_payloads(const Plan& plan, const Knobs& knobs) {
  if (const std::uint32_t size = plan.load.workload.value_size;
      plan.load.workload.kind != OperationKind::kCompareAndSet) {
    TRY(prefixed(fmt::format("--value-size {}: ", size), check_payload(plan, knobs, size)));
  }
  const std::uint32_t size = state_plan(plan.load).workload.value_size;
  return plan.load.state_bytes == 0
             ? Result<void>()
             : prefixed(fmt::format("--state-size: its values have {} bytes, but ", size),
                        check_payload(plan, knobs, size));
}

/// The number of writes of a run; none for a closed loop, which cannot know it.
std::optional<std::uint64_t> writes_of(const RunPlan& load) {
  const std::uint64_t write_percent = 100 - load.workload.read_percent;
  const auto timing = timing_of(load.mode, load.schedule);
  if (write_percent == 0) {
    return 0;
  }
  if (!timing || !timing->schedule) {
    return std::nullopt;
  }
  return (timing->schedule->first_measured() + timing->schedule->measured()) * write_percent / 100;
}

/// Lowers a knob that the user has not set.
void lower(Plan& plan, const std::string& name, std::uint64_t value) {
  const auto knob = plan.servers->knobs.find(name);
  if (knob != plan.servers->knobs.end() &&
      value < amount_of({{name, knob->second.default_value}}, name)) {
    plan.start.knobs.emplace(
        name, std::to_string(std::max(value, static_cast<std::uint64_t>(std::max<std::int64_t>(
                                                 1, knob->second.range.min)))));
  }
}

/// The knobs that count entries assume small ones. A snapshot is due once the log is about as large
/// as the state, so that writing snapshots at most doubles the bytes written.
void fit_counts(Plan& plan, std::uint64_t store_bytes) {
  constexpr std::uint64_t kTrailingShare = 10;
  const std::uint64_t payload = plan.load.workload.value_size;
  const std::uint64_t entries = std::max(kLogBytesMax, store_bytes) / payload / plan.groups.active;
  lower(plan, plan.servers->snapshots.interval, entries);
  lower(plan, plan.servers->snapshots.trailing, entries / kTrailingShare);
  if (plan.load.mode == load::LoadMode::kOpen) {  // A closed loop admits all of its clients.
    lower(plan, record::kAdmissionKnob, kPendingBytesMax / payload);
  }
}

/// A JVM holds the state, the log's cache of it, and a snapshot that it writes or receives.
void widen_heap(Plan& plan, std::uint64_t bytes) {
  constexpr std::uint64_t kCopiesOnHeap = 4;
  const auto heap = plan.servers->knobs.find("heap");
  const std::uint64_t of_groups = (plan.groups.count - 1) * plan.servers->groups.heap_each;
  if (heap == plan.servers->knobs.end() || bytes + of_groups < kMebibyte) {
    return;
  }
  if (const auto usual = parse_size(heap->second.default_value)) {
    const std::uint64_t widened =
        static_cast<std::uint64_t>(*usual) + kCopiesOnHeap * bytes + of_groups;
    plan.start.knobs.emplace("heap", fmt::format("{}MiB", widened / kMebibyte));
  }
}

/// What a node holds at most during this run, under the knobs in force.
NodeBytes estimate_node_bytes(const Plan& plan, const Knobs& knobs) {
  const load::WorkloadOptions& workload = plan.load.workload;
  const Descriptor::Snapshots& snapshots = plan.servers->snapshots;
  const std::uint64_t preloaded = keys_to_preload(plan.load);
  const std::optional<std::uint64_t> writes = writes_of(plan.load);
  const std::uint64_t retained = plan.groups.active * (amount_of(knobs, snapshots.interval) +
                                                       amount_of(knobs, snapshots.trailing));
  std::uint64_t entries = retained;
  if (writes) {
    entries = amount_of(knobs, snapshots.interval) == 0 ? preloaded + *writes
                                                        : std::min(retained, preloaded + *writes);
  }
  // A history takes a new key for most writes.
  const std::uint64_t keys =
      plan.load.records_history()
          ? writes.value_or(0)
          : std::min(workload.keys, preloaded + writes.value_or(workload.keys));
  return {.state = has_puts(plan) ? keys * (workload.value_size + kBytesPerKey) : 0,
          .log = entries * workload.value_size};
}

}  // namespace

Result<void> plan_values(Plan& plan) {
  if (!plan.servers || !plan.starts_nodes) {
    return {};
  }
  const load::WorkloadOptions& workload = plan.load.workload;
  TRY_ASSIGN(const Knobs chosen, cluster::resolve_knobs(*plan.servers, plan.start.knobs));
  TRY(check_payloads(plan, chosen));
  if (plan.groups.active == 1 && !has_puts(plan) &&
      !(plan.servers->is_library && workload.value_size > kMebibyte)) {
    // These keep the usual interval of snapshots, which a closed loop may never reach.
    if (plan.servers->is_library && !workload.has_keys() && writes_of(plan.load)) {
      plan.node_bytes = estimate_node_bytes(plan, chosen);
    }
    widen_heap(plan, plan.load.state_bytes);
    return {};
  }
  const std::uint64_t store_bytes =
      plan.load.state_bytes +
      (has_puts(plan) ? workload.keys * (workload.value_size + kBytesPerKey) : 0);
  fit_counts(plan, store_bytes);
  TRY_ASSIGN(const Knobs knobs, cluster::resolve_knobs(*plan.servers, plan.start.knobs));
  plan.node_bytes = estimate_node_bytes(plan, knobs);
  const std::uint64_t state = plan.node_bytes.state + plan.load.state_bytes;
  if (const auto most = plan.servers->snapshots.state_max; most && state > *most) {
    return Error::invalid("the store would hold {} MiB, but a snapshot of {} holds at most {} MiB",
                          report::count_text(state / kMebibyte), plan.system,
                          report::count_text(*most / kMebibyte))
        .advise("lower --keys, --value-size or --state-size");
  }
  const std::uint64_t pending =
      std::min(kPendingBytesMax,
               std::uint64_t{workload.value_size} * amount_of(knobs, record::kAdmissionKnob));
  widen_heap(plan, std::max(state, store_bytes) + pending);
  return {};
}

}  // namespace raftperf::run
