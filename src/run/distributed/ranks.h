// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <optional>
#include <string>

namespace raftperf::run {

/// The client processes that `mpirun` has started for one run, numbered from 0. They are reached
/// through Open MPI, which is in a plug-in: the tool starts and works without it. For one thread.
class Ranks {
 public:
  struct Message {
    int from = 0;
    std::string bytes;
  };

  virtual ~Ranks() = default;
  [[nodiscard]] virtual int rank() const = 0;
  [[nodiscard]] virtual int size() const = 0;
  [[nodiscard]] virtual std::string machine() const = 0;  ///< Its host name.

  /// Messages between two processes keep their order. Blocks until this one is taken.
  virtual void send(int to, const std::string& bytes) = 0;
  /// The next message, if one is there.
  virtual std::optional<Message> receive() = 0;
};

/// The plug-in's file, beside the program, and its only symbol: a `RanksFactory`.
inline constexpr const char* kRanksPlugin = "raftperf-mpi.so";
inline constexpr const char* kRanksSymbol = "raftperf_join_ranks";
/// Joins the others; they meet again when what it returns is destroyed.
using RanksFactory = std::unique_ptr<Ranks> (*)();

}  // namespace raftperf::run
