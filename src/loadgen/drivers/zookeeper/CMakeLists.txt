raftperf_cold(zookeeper_probe.cc zookeeper_protocol.cc)

# A plug-in, built with the system (systems/zookeeper): the official C client is a library that the
# tool itself does without.
find_path(RAFTPERF_ZOOKEEPER_HEADERS zookeeper/zookeeper.h)
find_library(RAFTPERF_ZOOKEEPER_CLIENT zookeeper_st)
if(NOT RAFTPERF_ZOOKEEPER_HEADERS OR NOT RAFTPERF_ZOOKEEPER_CLIENT)
  return()
endif()

raftperf_library(driver_zookeeper FAST
  SOURCES zookeeper_driver.cc
  USES raftperf_loadgen ${RAFTPERF_ZOOKEEPER_CLIENT})
target_include_directories(raftperf_driver_zookeeper SYSTEM PUBLIC ${RAFTPERF_ZOOKEEPER_HEADERS})

raftperf_plugin(zookeeper)

raftperf_test(zookeeper_driver THREADED
  SOURCES zookeeper_driver_test.cc
  USES raftperf_driver_zookeeper raftperf_conformance)
