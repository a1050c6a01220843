raftperf_protocol(sim_protocol.cc USES raftperf_driver_sim)

raftperf_library(driver_sim FAST
  SOURCES sim_driver.cc
  USES raftperf_load raftperf_common fmt::fmt)

raftperf_test(sim_driver THREADED
  SOURCES sim_driver_test.cc
  USES raftperf_driver_sim raftperf_conformance)
