# The kit for servers in Go. raftperf_go_system(NAME [PROGRAM file] [TARGETS ...]) builds
# systems/NAME/server as raftperf-NAME-server, with the versions of its go.sum.
# Internal cache entries are also seen where the function is called.
set(RAFTPERF_GO_NEEDED 1.19 CACHE INTERNAL "") # Debian 12's; the servers need more
find_program(RAFTPERF_GO go HINTS /usr/local/go/bin)
if(RAFTPERF_GO)
  execute_process(COMMAND ${RAFTPERF_GO} version OUTPUT_VARIABLE go_version ERROR_QUIET)
  string(REGEX MATCH "[0-9][0-9.]+" go_version "${go_version}")
endif()

# raftperf_go_test(name BUILT_BY target... GO command... [DIRECTORY .] [FLAGS ...] [LABEL e2e] [TIMEOUT seconds]):
# the tests of a Go package. They are compiled with those targets, and not while other tests run.
function(raftperf_go_test name)
  cmake_parse_arguments(ARG "" "DIRECTORY;LABEL;TIMEOUT" "BUILT_BY;GO;FLAGS" ${ARGN})
  if(RAFTPERF_SANITIZE)
    return()
  endif()
  set(program ${CMAKE_BINARY_DIR}/tests/${name}.test)
  set(directory ${CMAKE_CURRENT_SOURCE_DIR}/${ARG_DIRECTORY})
  add_custom_target(${name}-build COMMAND ${ARG_GO} test -c -ldflags=-s ${ARG_FLAGS} -o ${program} .
    WORKING_DIRECTORY ${directory} USES_TERMINAL VERBATIM)
  foreach(target IN LISTS ARG_BUILT_BY)
    add_dependencies(${target} ${name}-build)
  endforeach()
  raftperf_tool_test(${name} LABEL ${ARG_LABEL} TIMEOUT ${ARG_TIMEOUT}
    COMMAND ${CMAKE_COMMAND} -E chdir ${directory} ${program} -test.paniconexit0)
endfunction()

# The scripts use the Go that was found here, whatever the PATH of a later build or test is.
unset(RAFTPERF_GO_COMMAND CACHE)
if(RAFTPERF_GO AND go_version VERSION_GREATER_EQUAL RAFTPERF_GO_NEEDED)
  # For the kit and the linearizability checker, which need no newer toolchain.
  set(RAFTPERF_GO_COMMAND ${CMAKE_COMMAND} -E env RAFTPERF_GO=${RAFTPERF_GO}
    ${CMAKE_SOURCE_DIR}/tools/go --installed CACHE INTERNAL "")
  raftperf_go_test(wire.go LABEL unit BUILT_BY unit-tests core-tests GO ${RAFTPERF_GO_COMMAND})
endif()

# RAFTPERF_GO_ENV is set only if the servers can be built.
unset(RAFTPERF_GO_ENV CACHE)
execute_process(COMMAND ${CMAKE_COMMAND} -E env RAFTPERF_GO=${RAFTPERF_GO} ${CMAKE_SOURCE_DIR}/tools/find-go
  OUTPUT_VARIABLE newer_go OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
if(NOT newer_go)
  function(raftperf_go_system name)
    raftperf_system(${name} NEEDS "Go 1.21 or newer: on Debian, make deps SYSTEMS=${name}")
  endfunction()
  return()
endif()
set(RAFTPERF_GO_ENV ${CMAKE_COMMAND} -E env RAFTPERF_GO=${newer_go} CACHE INTERNAL "")

function(raftperf_go_system name)
  cmake_parse_arguments(ARG "" "PROGRAM" "TARGETS" ${ARGN})
  raftperf_default(PROGRAM raftperf-${name}-server)
  set(source "")
  if(name IN_LIST RAFTPERF_SOURCE_SYSTEMS)
    set(source ${RAFTPERF_SOURCE})
  endif()
  # Always asked: go knows best what has changed.
  add_custom_target(raftperf-${name}-server
    COMMAND ${RAFTPERF_GO_ENV} ${CMAKE_SOURCE_DIR}/wire/go/build ${CMAKE_CURRENT_SOURCE_DIR}/server
      ${CMAKE_BINARY_DIR}/${ARG_PROGRAM} ${CMAKE_BINARY_DIR}/go ${source}
    USES_TERMINAL VERBATIM)
  raftperf_system(${name} TARGETS raftperf-${name}-server ${ARG_TARGETS})
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/server/main_test.go)
    raftperf_go_test(${name}.go BUILT_BY system-${name}-tests DIRECTORY server FLAGS -vet=off TIMEOUT 900
      GO ${RAFTPERF_GO_ENV} ${CMAKE_SOURCE_DIR}/tools/go)
  endif()
endfunction()
