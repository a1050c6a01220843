# Maven, which wire/java finds, gathers the released server into one jar.
if(NOT RAFTPERF_MAVEN OR NOT TARGET raftperf-driver-zookeeper)
  raftperf_system(zookeeper NEEDS "a JDK, Maven and ZooKeeper's C client: make deps SYSTEMS=zookeeper")
  return()
endif()

add_custom_target(raftperf-zookeeper-server
  COMMAND ${CMAKE_SOURCE_DIR}/wire/java/build ${CMAKE_CURRENT_SOURCE_DIR}/server
    ${CMAKE_BINARY_DIR}/raftperf-zookeeper-server ${CMAKE_BINARY_DIR}/java
  USES_TERMINAL VERBATIM)
raftperf_system(zookeeper TARGETS raftperf-zookeeper-server raftperf-driver-zookeeper async-profiler)
