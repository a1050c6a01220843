// SPDX-License-Identifier: Apache-2.0
//
// The interface of the library that restricts Open MPI's listening sockets to one address.
#pragma once

namespace raftperf::run {

/// The library's file, beside the program.
inline constexpr const char* kBindPlugin = "raftperf-mpi-bind.so";
/// The environment variable that holds the IPv4 address. Without it, the library uses loopback.
inline constexpr const char* kListenAddressVariable = "RAFTPERF_MPI_ADDRESS";

}  // namespace raftperf::run

/// The address in use. Only a process that has preloaded the library has this symbol.
extern "C" const char* raftperf_listen_address();
