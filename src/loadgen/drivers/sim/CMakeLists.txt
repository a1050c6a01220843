raftperf_cold(sim_protocol.cc)

raftperf_hot(sim_driver.cc)

raftperf_test(sim_driver THREADED
  SOURCES sim_driver_test.cc
  USES raftperf_loadgen raftperf_conformance)
