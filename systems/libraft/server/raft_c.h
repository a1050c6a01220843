// SPDX-License-Identifier: Apache-2.0
//
// libraft's headers for C++: they have no extern "C" of their own. Some of its
// functions and structs share a name; say `struct raft_apply` for the struct.
#pragma once

#include <uv.h>  // First: it has its own extern "C".

// The ABI assertions of 0.22 define structs inside sizeof, which only C allows.
#ifdef __clang__
#pragma clang diagnostic ignored "-Wkeyword-macro"
#endif
#define static_assert(...) static_assert(true)  // NOLINT(readability-identifier-naming)
extern "C" {
#include <raft.h>
#include <raft/uv.h>
}
#undef static_assert

// 0.15 (Debian 12) has no version macro. Debian 13 has 0.22.1, of the cowsql fork.
#ifdef RAFT_VERSION_NUMBER
#define RAFTPERF_LIBRAFT_VERSION RAFT_VERSION_NUMBER
#else
#define RAFTPERF_LIBRAFT_VERSION 1500
#endif

namespace raftperf::libraft {
#if RAFTPERF_LIBRAFT_VERSION >= 2201
inline constexpr auto kAppendEntries = RAFT_APPEND_ENTRIES;
#else
inline constexpr auto kAppendEntries = RAFT_IO_APPEND_ENTRIES;
#endif
}  // namespace raftperf::libraft
