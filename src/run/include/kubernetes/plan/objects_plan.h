// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string_view>

#include "base/enum_name.h"
#include "kubernetes/record/records.h"
#include "kubernetes/workload/mix.h"
#include "workload/time.h"

namespace raftperf::run {

/// Where watchers open their streams.
enum class WatchFrom : std::uint8_t {
  kNow,     ///< Once, before the load.
  kOldest,  ///< Again and again, at the oldest revision that is stored.
  kFuture,  ///< Again and again, at a revision that the load has yet to reach.
};

constexpr std::string_view to_string(WatchFrom from) noexcept {
  return enum_name(from, {"now", "oldest", "future"});
}

/// What happens around the operations of a run. The mix itself is a part of its workload.
struct ObjectsPlan {
  /// The watchers of all keys, beside those of a mix's watched groups.
  std::uint32_t watchers = 0;
  WatchFrom watch_from = WatchFrom::kNow;
  load::Duration compact_every{0};     ///< 0: never.
  load::Duration first_compaction{0};  ///< Since the start of the window.
  load::Duration history{0};           ///< The time that `Mix::history_operations` stand for.
  std::optional<record::KubernetesRecord> model{};  ///< Set by `--workload kubernetes`.

  [[nodiscard]] bool has_watchers(const load::Mix& mix) const noexcept {
    return watchers > 0 || std::ranges::any_of(mix.groups, &load::Group::watched);
  }
};

}  // namespace raftperf::run
