// SPDX-License-Identifier: Apache-2.0
//
// The rounds of `chaos --random`, as a pure function of the seed.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace raftperf::experiment {

/// What rounds may consist of, for one system on this machine. Nothing in it is empty.
struct Repertoire {
  /// By the size of the cluster: entries of --fault without their times.
  std::map<int, std::vector<std::string>> faults{};
  std::vector<std::string> checks{};  ///< Values of --check.
  std::chrono::milliseconds election_timeout{1000};
  std::chrono::milliseconds start_up{0};  ///< Added to the pause after a restart.
  std::chrono::milliseconds window{10'000};
  std::uint32_t clients_max = 1000;
};

/// The faults that a repertoire may have, with arguments that suit the election timeout. Changes of
/// the members and rolling restarts take longer than a round.
std::vector<std::string> candidate_faults(std::chrono::milliseconds election_timeout);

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
/// (Groce et al., "Swarm testing", 2012). REQUIRES: a window of at least ten election timeouts.
RandomRound draw_round(const Repertoire& repertoire, std::uint64_t seed, std::uint64_t number);

}  // namespace raftperf::experiment
