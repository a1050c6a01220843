// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace raftperf::load {

/// How an operation ended, as the client can know it. A write whose fate is unknown
/// is never counted as failed: it may have been committed.
enum class Outcome : std::uint8_t {
  kOk,        ///< Answered; for a write, committed by the cluster.
  kRejected,  ///< Answered: certainly not applied.
  kUnknown,   ///< Lost, too late, or answered without saying; may have been applied.
};

enum class Reason : std::uint8_t {
  kOk,
  kMismatch,     ///< Outcome ok: a compare-and-set was committed and did not compare equal.
  kNotLeader,    ///< Rejected; `leader_hint` may name the leader.
  kBusy,         ///< Rejected before it reached the log.
  kApplyFailed,  ///< Rejected by the state machine.
  kError,        ///< Rejected with an error text.
  kTimeout,      ///< Unknown: the deadline passed.
  kLost,         ///< Unknown: the connection was lost.
  kAmbiguous,    ///< Unknown: answered, but not whether it was applied.
  /// Rejected: the protocol guarantees that it was not looked at. Unknown: it very probably was
  /// not. Either way it is sent again.
  kUnprocessed,
};
inline constexpr std::size_t kReasonCount = 10;

/// What an operation that is due waits for before it is sent.
enum class Wait : std::uint8_t {
  kLeader,
  kConnection,  ///< One is being made, or the client logs in on it.
  kStreams,     ///< The connection carries as many requests as the server allows.
  kSendBuffer,  ///< The server has not read what was sent before.
};
inline constexpr std::size_t kWaitCount = 4;
std::string_view to_string(Wait wait) noexcept;

std::string_view to_string(Outcome outcome) noexcept;
std::string_view to_string(Reason reason) noexcept;

inline constexpr int kNoNode = -1;

}  // namespace raftperf::load
