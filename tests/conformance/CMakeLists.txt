# The driver contract (src/drivers/driver.h) as tests, for every driver: link it and register a
# harness.
raftperf_library(conformance FOR_TESTS
  SOURCES conformance.cc kernel_timestamps.cc links.cc operations.cc probe.cc scripted_server.cc stream.cc
  USES raftperf_load raftperf_common Threads::Threads)
