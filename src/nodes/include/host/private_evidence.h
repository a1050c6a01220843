// SPDX-License-Identifier: Apache-2.0
//
// The data and the core of a node after a failure. They can hold secrets, so they stay on the
// node's machine, where only their owner can read them.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "host/keeper_client.h"
#include "host/process.h"

namespace raftperf::cluster {

/// What may be done to a node that still runs.
enum class Handling : std::uint8_t {
  kUndisturbed,  ///< It is needed again.
  kPaused,       ///< It is paused while its data is copied.
  kQuit,         ///< It is also made to show its stacks, which may end it.
};

struct KeptEvidence {
  std::string directory;  ///< Empty if nothing was kept.
  std::uint64_t data_bytes = 0;
  bool has_core = false;
  std::vector<std::string> left_out{};  ///< What is missing, and why.
};

/// Has a node's supervisor keep its files, and append a stack trace to its log if there is one.
/// `name` is the run's, of letters, digits and dashes. Blocks for up to two minutes.
KeptEvidence request_evidence(const Keepers& keepers, std::size_t node, const std::string& name,
                              Handling handling);

/// Removes a `KeptEvidence::directory` of this machine, and leaves any other path alone.
void discard_evidence(const std::filesystem::path& directory);

/// A supervisor's node.
struct EvidenceSource {
  std::filesystem::path job;  ///< The job's directory, in which the node works.
  std::filesystem::path log;
  std::filesystem::path data;  ///< Empty if it has none.
  const Process* process;      ///< Null if the node is down.
  bool has_crashed;            ///< One of its processes died of a signal that dumps a core.
};

/// The supervisor's side of `request_evidence`: takes what follows the verb, and returns one line.
std::string serve_evidence(const EvidenceSource& source, std::string_view request);

}  // namespace raftperf::cluster
