// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/process.h"

namespace raftperf::cluster {

/// An nftables table that drops packets arriving from some addresses, in the caller's network
/// namespace. A helper process owns the table and deletes it when the caller ends, even by SIGKILL.
/// From Linux 5.13 and nft 0.9.9 on, the kernel deletes it if the helper is killed too.
class PacketFilter {
 public:
  /// The command that runs nft with enough privilege: directly, or through sudo.
  static Result<std::vector<std::string>> find_command();

  /// Returns once the rules are active. `per_mille` is the share to drop, from 1 to 1000.
  static Result<std::unique_ptr<PacketFilter>> install(const std::vector<std::string>& command,
                                                       const std::vector<std::string>& sources,
                                                       int per_mille);

  ~PacketFilter() { (void)remove(); }

  /// Deletes the table and returns the number of packets it dropped.
  Result<std::uint64_t> remove();

 private:
  /// Returns once nft has applied `rules`; on an error no helper is left.
  Result<void> start_helper(const std::string& rules);
  /// Returns the helper's remaining output.
  std::string end_helper();
  /// Runs "VERB table" on the table.
  [[nodiscard]] Result<std::string> run(std::string_view verb) const;

  std::vector<std::string> command_;
  std::string table_;
  std::optional<Process> helper_;
  FileDescriptor connection_;  ///< The helper's input and output.
};

}  // namespace raftperf::cluster
