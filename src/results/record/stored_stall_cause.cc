// SPDX-License-Identifier: Apache-2.0
#include "record/stored_stall_cause.h"

#include <utility>

#include "record/stall_record.h"

namespace raftperf::record {

std::string_view stored_stall_cause(std::string_view bottleneck) {
  // These phrases are stored data, and do not follow changes to the diagnosis's wording. Events
  // come before the states of threads, because a text that has both was attributed to the event.
  static constexpr std::pair<std::string_view, std::string_view> kPhrases[]{
      {"(unexplained", cause::kUnexplained},
      {"at a snapshot)", cause::kSnapshot},
      {"during a compaction)", cause::kCompaction},
      {"during a defragmentation)", cause::kDefragmentation},
      {"during an election)", cause::kElection},
      {"in a garbage collection pause)", cause::kGarbageCollection},
      {"sync)", cause::kDiskSync},
      {"blocked in sync", cause::kDiskSync},
      {"blocked in io_submit", cause::kDiskSync},
      {"blocked in ", cause::kBlocked},
      {"computing)", cause::kBusy},
      {"waiting for a CPU)", cause::kCpuWait},
      {"stopped by a signal)", cause::kStopped},
      {"hypervisor", cause::kSteal},
      {"stood still)", cause::kMachine}};
  for (const auto& [phrase, named] : kPhrases) {
    if (bottleneck.find(phrase) != std::string_view::npos) {
      return named;
    }
  }
  return {};
}

}  // namespace raftperf::record
