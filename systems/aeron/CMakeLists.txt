# The cluster's nodes and the driver's Java half, built by Maven; the driver's other half.
# wire/java finds Maven.
if(NOT RAFTPERF_MAVEN OR NOT TARGET raftperf-driver-aeron)
  raftperf_system(aeron NEEDS "a JDK and Maven: make deps SYSTEMS=aeron")
  return()
endif()

set(output ${CMAKE_BINARY_DIR}/aeron)
set(maven ${RAFTPERF_MAVEN_COMMAND} --file ${CMAKE_CURRENT_SOURCE_DIR}/pom.xml -Doutput=${output})
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS pom.xml)
file(STRINGS pom.xml version REGEX "<aeron.version>")
string(REGEX REPLACE ".*>(.+)<.*" "\\1" version "${version}")
file(CONFIGURE OUTPUT ${output}/version CONTENT "${version}\n")
file(GLOB_RECURSE sources CONFIGURE_DEPENDS pom.xml *.java)
foreach(class ApplyDelay Ledger Store)  # as in server/pom.xml
  list(APPEND sources ${CMAKE_SOURCE_DIR}/wire/java/src/main/java/raftperf/wire/${class}.java)
endforeach()
add_custom_command(OUTPUT ${output}/built
  COMMAND ${CMAKE_COMMAND} -E rm -rf ${output}/lib  # Jars of another version would be on the class path.
  COMMAND ${maven} package -DskipTests
  COMMAND ${CMAKE_COMMAND} -E copy ${output}/version ${CMAKE_BINARY_DIR}/raftperf-aeron-server.version
  COMMAND ${CMAKE_COMMAND} -E touch ${output}/built
  DEPENDS ${sources} VERBATIM)
add_custom_target(raftperf-aeron-jars DEPENDS ${output}/built)
file(COPY raftperf-aeron-server DESTINATION ${CMAKE_BINARY_DIR})
file(CREATE_LINK raftperf-aeron-server ${CMAKE_BINARY_DIR}/raftperf-aeron-echo SYMBOLIC)

raftperf_system(aeron TARGETS raftperf-aeron-jars raftperf-driver-aeron async-profiler)

if(NOT RAFTPERF_TESTS)
  return()
endif()

function(aeron_test name)
  cmake_parse_arguments(ARG "" "" "SOURCES;USES" ${ARGN})
  add_executable(aeron_${name}_test EXCLUDE_FROM_ALL ${ARG_SOURCES})
  target_link_libraries(aeron_${name}_test PRIVATE ${ARG_USES} GTest::gtest_main)
  raftperf_compile_with(aeron_${name}_test raftperf_test_headers)
  set_target_properties(aeron_${name}_test PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  raftperf_tool_test(aeron.${name} COMMAND aeron_${name}_test)
  add_dependencies(system-aeron-tests aeron_${name}_test)
endfunction()

aeron_test(driver
  SOURCES ${CMAKE_SOURCE_DIR}/src/loadgen/drivers/aeron/aeron_driver_test.cc
  USES raftperf_driver_aeron raftperf_conformance raftperf_loadgen)
target_compile_definitions(aeron_driver_test PRIVATE RAFTPERF_BUILD="${CMAKE_BINARY_DIR}")

aeron_test(cluster SOURCES cluster_test.cc USES raftperf_e2e_fixture)
set_tests_properties(aeron.cluster PROPERTIES PROCESSORS 4)  # as in tests/e2e/scheduling.cmake

raftperf_tool_test(aeron.java COMMAND ${maven} test)
