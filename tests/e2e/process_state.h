// SPDX-License-Identifier: Apache-2.0
//
// States of another process that a test can wait for, read from /proc.
#pragma once

#include <sys/types.h>

#include <cstddef>
#include <optional>

namespace raftperf::e2e {

bool handles_signal(pid_t pid, int signal);

/// Sent but not yet delivered. A second signal of the same kind would merge with it.
bool has_pending_signal(pid_t pid, int signal);

/// The bytes that the process has not read from its IPv4 connections; nothing if it has none.
std::optional<std::size_t> unread_bytes(pid_t pid);

/// Pauses a server under load, and waits until requests queue up for it.
bool pause_with_requests_in_flight(pid_t pid);

}  // namespace raftperf::e2e
