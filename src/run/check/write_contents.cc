// SPDX-License-Identifier: Apache-2.0
#include "check/write_contents.h"

#include <algorithm>
#include <vector>

#include "drivers/wire/wire_probe.h"
#include "wire/cpp/frame.h"
#include "workload/operation.h"

namespace raftperf::run {
namespace {

/// What the keys of a worker's applied puts add to the checksum.
std::uint64_t key_mixes_of(const load::SentWrites& worker, const NumberSet& applied) {
  std::uint64_t sum = worker.acknowledged_key_mixes;
  for (const auto& [number, mix] : worker.unknown_key_mixes) {
    const auto run = std::ranges::upper_bound(applied, number, {}, &NumberRun::end);
    sum += run != applied.end() && run->first <= number ? mix : 0;
  }
  return sum;
}

}  // namespace

std::optional<bool> has_sent_contents(const SentStream& sent, const ContentEvidence& evidence) {
  const auto& [before, after, applied, probe_writes] = evidence;
  if (sent.payload_size == 0 || !before.operation_count || !before.checksum ||
      !after.operation_count || !after.checksum) {
    return std::nullopt;
  }
  const NumberSet numbers = applied.numbers.distinct();
  NumberSet of_run;
  for (const load::SentWrites& worker : sent.run) {
    if (worker.numbers.first < worker.numbers.end) {
      const NumberSet own = intersection(numbers, {worker.numbers});
      of_run.insert(of_run.end(), own.begin(), own.end());
    }
  }
  if (*after.operation_count != *before.operation_count + size_of(of_run) + probe_writes) {
    return std::nullopt;
  }
  std::uint64_t expected =
      *before.checksum + probe_writes * wire::mix_append(cluster::kWireProbePayload);
  for (const load::SentWrites& worker : sent.run) {
    expected += sent.has_keys ? key_mixes_of(worker, numbers) : 0;
  }
  std::vector<std::byte> payload(sent.payload_size);
  load::Operation write;
  write.stream = sent.id;
  for (const NumberRun& run : of_run) {
    for (write.value = run.first; write.value < run.end; ++write.value) {
      load::write_payload(write, payload);
      expected += sent.has_keys ? wire::mix_put_value(payload) : wire::mix_append(payload);
    }
  }
  return expected == *after.checksum;
}

}  // namespace raftperf::run
