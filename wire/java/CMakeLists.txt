# The wire protocol for servers in Java, and how these are built: raftperf_java_system(NAME) makes
# raftperf-NAME-server of systems/NAME/server, with the versions of its pom.xml.
find_program(RAFTPERF_MAVEN mvn)
if(NOT RAFTPERF_MAVEN)
  function(raftperf_java_system name)
    raftperf_system(${name} NEEDS "a JDK and Maven: make deps SYSTEMS=${name}")
  endfunction()
  return()
endif()

# A short-lived Maven would spend more time in the optimising compiler than that saves.
# Internal cache entries are also seen in other directories.
set(RAFTPERF_MAVEN_COMMAND ${CMAKE_COMMAND} -E env
  "MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC $ENV{MAVEN_OPTS}"
  ${RAFTPERF_MAVEN} --batch-mode --quiet CACHE INTERNAL "")
raftperf_tool_test(wire.java LABEL unit COMMAND ${RAFTPERF_MAVEN_COMMAND} --activate-profiles tests
  -Draftperf.output=${CMAKE_BINARY_DIR}/java/kit test)

function(raftperf_java_system name)
  set(program raftperf-${name}-server)
  set(source "")
  if(name IN_LIST RAFTPERF_SOURCE_SYSTEMS)
    set(source ${RAFTPERF_SOURCE})
  endif()
  # Always asked: the script knows what has changed.
  add_custom_target(${program}
    COMMAND ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/build ${CMAKE_CURRENT_SOURCE_DIR}/server
      ${CMAKE_BINARY_DIR}/${program} ${CMAKE_BINARY_DIR}/java ${source}
    USES_TERMINAL VERBATIM)
  raftperf_system(${name} TARGETS ${program} async-profiler)
endfunction()
