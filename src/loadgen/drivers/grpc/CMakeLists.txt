raftperf_cold(grpc_client.cc grpc_keys.cc grpc_protocol.cc grpc_streams.cc)

raftperf_hot(credentials.cc grpc_driver.cc grpc_login.cc grpc_message.cc grpc_session.cc ../etcd/etcd_requests.cc
  USES PkgConfig::NGHTTP2)

raftperf_test(grpc_driver THREADED
  SOURCES grpc_driver_test.cc grpc_message_test.cc
  USES raftperf_loadgen raftperf_conformance)

raftperf_fuzz(grpc_session
  SOURCES session_fuzz.cc
  USES raftperf_loadgen
  PARSERS grpc_message.cc grpc_session.cc
  CORPUS session_corpus)
