raftperf_protocol(wire_probe.cc wire_protocol.cc USES raftperf_driver_wire)

raftperf_library(driver_wire FAST SOURCES wire_driver.cc USES raftperf_driver_tcp raftperf_wire)

raftperf_test(wire_driver THREADED
  SOURCES wire_driver_test.cc
  USES raftperf_driver_wire raftperf_conformance)
