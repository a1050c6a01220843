# The tool as a user has it: real processes, real time. No test asserts that a run is
# VALID, CARRIED or fast, so that they hold on any machine.
file(GLOB support CONFIGURE_DEPENDS *.cc)
list(FILTER support EXCLUDE REGEX "_test.cc$")
raftperf_library(e2e_fixture FOR_TESTS SOURCES ${support}
  USES raftperf_run raftperf_reports)
target_compile_definitions(raftperf_e2e_fixture PUBLIC RAFTPERF_PROGRAM="$<TARGET_FILE:raftperf>"
  RAFTPERF_HAS_LIBRAFT=$<TARGET_EXISTS:raftperf-libraft-server>)

file(GLOB cases CONFIGURE_DEPENDS *_test.cc)
list(FILTER cases EXCLUDE REGEX "/(braft|zookeeper)_test.cc$")
raftperf_test(e2e
  SOURCES ${cases}
  USES raftperf_e2e_fixture raftperf_run PkgConfig::HTTPLIB
  LABELS e2e)
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES ${CMAKE_CURRENT_SOURCE_DIR}/scheduling.cmake)
# Its list of tests is made after linking, and has conformance checks for each system.
file(GLOB descriptions CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/systems/*/system.toml)
set_property(TARGET e2e_test APPEND PROPERTY LINK_DEPENDS ${descriptions})
add_dependencies(e2e_test raftperf raftperf-stub raftperf-fake-server)
if(TARGET raftperf-mpi)
  add_dependencies(e2e_test raftperf-mpi)
endif()
if(TARGET raftperf-braft-server)
  target_sources(e2e_test PRIVATE braft_test.cc)
  add_dependencies(e2e_test system-braft)
endif()
if(TARGET raftperf-zookeeper-server)
  target_sources(e2e_test PRIVATE zookeeper_test.cc)
  # It joins when `make test-all` follows `make test`, and its batch would be compiled again.
  set_source_files_properties(zookeeper_test.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  add_dependencies(e2e_test system-zookeeper)
endif()
if(TARGET raftperf-libraft-server)
  add_dependencies(e2e_test raftperf-libraft-server)
endif()
