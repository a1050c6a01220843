// SPDX-License-Identifier: Apache-2.0
//
// The protocol registry: one line for each directory that defines a Protocol.
RAFTPERF_PROTOCOL(kAeronProtocol)
RAFTPERF_PROTOCOL(kBaiduProtocol)
RAFTPERF_PROTOCOL(kEtcdProtocol)
RAFTPERF_PROTOCOL(kGrpcProtocol)
RAFTPERF_PROTOCOL(kHttpProtocol)
RAFTPERF_PROTOCOL(kSimProtocol)
RAFTPERF_PROTOCOL(kWireProtocol)
RAFTPERF_PROTOCOL(kZookeeperProtocol)
