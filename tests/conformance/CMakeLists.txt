# The driver contract (src/drivers/driver.h) as tests, for every driver: link it and register a
# harness.
raftperf_library(conformance
  SOURCES conformance.cc kernel_timestamps.cc links.cc operations.cc probe.cc scripted_server.cc stream.cc
  USES raftperf_load raftperf_net GTest::gtest Threads::Threads)
set_target_properties(raftperf_conformance PROPERTIES EXCLUDE_FROM_ALL ON)  # as the tests are
