raftperf_cold(wire_probe.cc wire_protocol.cc)

raftperf_hot(wire_driver.cc)

raftperf_test(wire_driver THREADED
  SOURCES wire_driver_test.cc
  USES raftperf_loadgen raftperf_conformance)
