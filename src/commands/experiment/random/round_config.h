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
#include "experiment/random/seeded_random.h"
#include "fault/kind.h"

namespace raftperf::experiment {

/// A row of the table of faults, or none.
class FaultType {
 public:
  FaultType() = default;
  FaultType(const fault::Name& row) : row_(&row) {}  // NOLINT: implicit on purpose
  /// REQUIRES: the table has a row of this name.
  FaultType(const char* name);  // NOLINT: implicit on purpose

  explicit operator bool() const { return row_ != nullptr; }
  const fault::Name* operator->() const { return row_; }
  friend bool operator==(FaultType, FaultType) = default;
  friend auto operator<=>(FaultType a, FaultType b) {
    return (a ? a->name : "") <=> (b ? b->name : "");
  }

 private:
  const fault::Name* row_ = nullptr;
};

using FaultTypes = std::vector<FaultType>;
using Variation = cluster::SystemDescriptor::Variation;

/// The variation that `snapshots.frequent` gives.
inline const std::string kFrequentSnapshots = "frequent-snapshots";
/// Two leaders overlap for a part of an election timeout. With the shortest timeout, a busy machine
/// would take that long to serve a write, so the episodes with reads have timers that are so much
/// slower.
inline constexpr int kSlowTimers = 4;
/// The entry of `Variation::unsafe_with` that rules out rounds which check reads.
inline constexpr std::string_view kReads = "reads";

struct RoundConfig {
  /// The possible faults, by cluster size. Each list satisfies `can_fill_round`.
  std::map<int, FaultTypes> faults{};
  std::vector<int> sizes{3};          ///< The cluster sizes that need no variation.
  std::vector<std::string> checks{};  ///< Values of --check; "writes" is the first.
  std::map<std::string, Variation> variations{};
  std::chrono::milliseconds election_timeout{1000};
  std::chrono::milliseconds request_timeout{1000};
  std::chrono::milliseconds start_up{0};  ///< Added to the pause after a restart.
  std::chrono::milliseconds window{10'000};
  std::uint32_t clients_max = 1000;
  bool has_large_values = false;       ///< A round that checks every write may choose their size.
  bool sees_snapshots = false;         ///< The nodes make known when they install one.
  bool has_store = false;              ///< A round may use profile `kv`.
  bool reads_only_from_store = false;  ///< A round with a history must use it.
  bool has_slow_timers = false;  ///< The knobs of fast elections may be `kSlowTimers` as large.

  /// The configuration of a round with slow timers.
  [[nodiscard]] RoundConfig slowed() const;
};

/// The rows of the table of faults that rounds may have.
FaultTypes candidate_faults();

/// Whether a round can be drawn from these. Restoring the membership needs a change before it.
bool can_fill_round(const FaultTypes& entries);

FaultTypes safe_for(const Variation& variation, FaultTypes entries);

/// One fault of a round. Its times are in milliseconds.
struct DrawnFault {
  FaultType type;
  std::string argument{};
  std::int64_t delay = 0;                          ///< The delay that it adds to a link or a disk.
  std::int64_t at = 0;                             ///< Its start, relative to that of its episode.
  std::int64_t length = 0;                         ///< Ignored if it is not removed again.
  fault::Trigger trigger = fault::Trigger::kNone;  ///< With one, `at` counts from that event.

  [[nodiscard]] DrawnFault timed(std::int64_t start, std::int64_t duration = 0) const {
    return {type, argument, delay, start, type->kind->heals ? duration : 0};
  }
  /// Its entry of --fault.
  [[nodiscard]] std::string text() const;
  friend bool operator==(const DrawnFault&, const DrawnFault&) = default;
};

/// Draws the argument of a fault, if it takes one.
DrawnFault draw_argument(FaultType type, const RoundConfig& config, int nodes,
                         SeededRandom& random);

/// Faults after which the cluster must serve again.
struct Episode {
  std::vector<DrawnFault> faults;
  std::optional<std::chrono::milliseconds> recovers_within{};

  friend bool operator==(const Episode&, const Episode&) = default;
};

/// The limit for the recovery from faults that may have kept nodes apart for so long.
std::chrono::milliseconds recovery_after(std::int64_t apart_ms, const RoundConfig& config);

}  // namespace raftperf::experiment
