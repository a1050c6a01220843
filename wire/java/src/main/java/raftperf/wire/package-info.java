// SPDX-License-Identifier: Apache-2.0

/**
 * The server's side of the wire protocol (wire/SPEC.md) for Raft libraries on the JVM: give
 * {@link raftperf.wire.Program} a {@link raftperf.wire.Raft}, and it is a system that raftperf
 * measures.
 */
package raftperf.wire;
