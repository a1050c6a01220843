// SPDX-License-Identifier: Apache-2.0
//
// What the rounds of `chaos --random` may consist of, for one system on this machine.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "config/system_descriptor.h"
#include "experiment/random/dice.h"
#include "fault/kind.h"

namespace raftperf::experiment {

/// Entries of --fault without their times, and with the placeholders of `fault::Name::drawn`.
using Entries = std::vector<std::string>;
using Variation = cluster::SystemDescriptor::Variation;

/// The variation that `snapshots.frequent` gives.
inline const std::string kFrequentSnapshots = "frequent-snapshots";
/// Two leaders overlap for a part of an election timeout. With the shortest, a busy machine would
/// take that long to serve a write, so the episodes with reads have timers that are so much slower.
inline constexpr int kSlowTimers = 4;
/// In `Variation::unsafe_with`.
inline constexpr std::string_view kReads = "reads";

struct Repertoire {
  std::map<int, Entries> faults{};    ///< By the size of the cluster. Each `can_fill_round`.
  std::vector<int> sizes{3};          ///< Those that need no variation.
  std::vector<std::string> checks{};  ///< Values of --check; "writes" is the first.
  std::map<std::string, Variation> variations{};
  std::chrono::milliseconds election_timeout{1000};
  std::chrono::milliseconds request_timeout{1000};
  std::chrono::milliseconds start_up{0};  ///< Added to the pause after a restart.
  std::chrono::milliseconds window{10'000};
  std::uint32_t clients_max = 1000;
  bool has_large_values = false;  ///< A round that checks every write may choose their size.
  bool has_slow_timers = false;   ///< The knobs of fast elections may be `kSlowTimers` as large.

  /// For a round with those.
  [[nodiscard]] Repertoire slowed() const;
};

/// The rows of the table of faults that rounds may have.
Entries candidate_faults();

std::string fault_name(const std::string& entry);
/// REQUIRES: the entry is a fault.
const fault::Name& table_row(const std::string& entry);

/// Whether a round can be drawn from these. Restoring the members needs a change before it.
bool can_fill_round(const Entries& entries);

Entries safe_for(const Variation& variation, Entries entries);

struct DrawnFault {
  std::string text;
  std::int64_t delay_ms = 0;  ///< That it adds to a link or a disk.
};

/// Fills in the placeholders of an entry.
DrawnFault draw_argument(const std::string& entry, const Repertoire& repertoire, int nodes,
                         Dice& dice);

/// The entry `recover`, after faults that may have kept nodes apart for so long.
std::string recovery_after(std::int64_t apart_ms, const Repertoire& repertoire);

}  // namespace raftperf::experiment
