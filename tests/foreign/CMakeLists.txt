# raftperf's client against servers that others wrote, with their own counts and clients as witnesses.
find_program(RAFTPERF_NGINX nginx PATHS /usr/sbin)
find_program(RAFTPERF_HAPROXY haproxy PATHS /usr/sbin)
if(RAFTPERF_SANITIZE)
  return()
elseif(NOT RAFTPERF_NGINX OR NOT RAFTPERF_HAPROXY OR NOT TARGET raftperf-etcd-server)
  raftperf_skipped(foreign "needs nginx, haproxy, curl and Go: make deps-test")
  return()
endif()

add_custom_target(foreign-peer
  COMMAND ${RAFTPERF_GO_ENV} ${CMAKE_SOURCE_DIR}/tools/go -C ${CMAKE_CURRENT_SOURCE_DIR}/peer
    build -ldflags=-s -o ${CMAKE_CURRENT_BINARY_DIR}/peer .
  USES_TERMINAL VERBATIM)
add_dependencies(foreign-peer raftperf-etcd-server)  # They share most of their packages.
add_dependencies(e2e-tests foreign-peer)
foreach(name http grpc etcd watch members)
  raftperf_tool_test(foreign.${name}
    COMMAND ${CMAKE_COMMAND} -E env RAFTPERF=$<TARGET_FILE:raftperf> PEER=${CMAKE_CURRENT_BINARY_DIR}/peer
      NGINX=${RAFTPERF_NGINX} HAPROXY=${RAFTPERF_HAPROXY} node --test ${name}_test.mjs)
  set_tests_properties(foreign.${name} PROPERTIES PROCESSORS 2)
endforeach()
