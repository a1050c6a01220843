# The driver contract (src/loadgen/include/drivers/driver.h) as tests, for every driver: link it and register a
# harness.
raftperf_library(conformance FOR_TESTS
  SOURCES conformance.cc kernel_timestamps.cc links.cc operations.cc probe.cc scripted_server.cc stream.cc
  USES raftperf_loadgen raftperf_common Threads::Threads)
