// SPDX-License-Identifier: Apache-2.0
//
// The rounds of `chaos --random`, as a pure function of the seed.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "fault/kind.h"

namespace raftperf::experiment {

/// What rounds may consist of, for one system on this machine. It has faults and checks.
struct Repertoire {
  /// By the size of the cluster: entries of --fault without their times.
  std::map<int, std::vector<std::string>> faults{};
  std::vector<std::string> checks{};  ///< Values of --check; "writes" is the first.
  std::chrono::milliseconds election_timeout{1000};
  std::chrono::milliseconds start_up{0};  ///< Added to the pause after a restart.
  std::chrono::milliseconds window{10'000};
  std::uint32_t clients_max = 1000;
  /// Like `faults`, for every second round. It may be empty.
  std::map<int, std::vector<std::string>> storage_faults{};
};

/// The rows of the table of faults for these rounds, with arguments that suit the election timeout.
/// `{node}` in an entry is drawn each time.
std::vector<std::string> candidate_faults(std::chrono::milliseconds election_timeout,
                                          fault::Rounds rounds);

struct RandomRound {
  int nodes = 3;
  std::string check{};
  std::uint32_t rate = 0;     ///< Per second; 0 in a closed loop.
  std::uint32_t clients = 0;  ///< Of a closed loop.
  bool has_frequent_snapshots = false;
  std::vector<std::string> faults{};  ///< Entries of --fault, in the order of their times.

  /// The names of the faults, sorted and without repetitions.
  [[nodiscard]] std::vector<std::string> kinds() const;
  [[nodiscard]] RandomRound without(const std::string& kind) const;
  /// "3 nodes, 500/s, check writes, 27 faults (cut-link, kill-leader)"
  [[nodiscard]] std::string text() const;

  friend bool operator==(const RandomRound&, const RandomRound&) = default;
};

/// A round has few kinds of fault, because one kind can suppress the conditions that a bug needs
/// (Groce et al., "Swarm testing", 2012). Even rounds are of storage faults, if there are
/// any. REQUIRES: a window of at least ten election timeouts.
RandomRound draw_round(const Repertoire& repertoire, std::uint64_t seed, std::uint64_t number);

}  // namespace raftperf::experiment
