# raftperf-libraft-server: Debian's libraft behind the wire protocol. LGPL with a
# linking exception; linked dynamically.
find_package(PkgConfig QUIET)
if(PkgConfig_FOUND)
  unset(libraft_FOUND CACHE)  # A cached version would outlive an upgrade of the library.
  pkg_check_modules(libraft QUIET IMPORTED_TARGET raft libuv)
endif()
if(NOT libraft_FOUND)
  raftperf_system(libraft NEEDS "libraft-dev and libuv1-dev")
  return()
endif()

raftperf_library(libraft FAST
  SOURCES
    server/clients.cc server/data_directory.cc server/events.cc server/guarded_io.cc
    server/membership.cc server/options.cc server/proposals.cc server/raft_node.cc
    server/state_machine.cc server/sync_counter.cc
  USES raftperf_server_command_line raftperf_common raftperf_wire PkgConfig::libraft
    nlohmann_json::nlohmann_json)

add_executable(raftperf-libraft-server server/main.cc)
target_link_libraries(raftperf-libraft-server PRIVATE raftperf_libraft)
raftperf_compile_with(raftperf-libraft-server raftperf_fast_headers)
# The version that records report (src/nodes/include/config/built_version.h).
set(version ${libraft_raft_VERSION})
if(version VERSION_GREATER_EQUAL 0.19)
  string(APPEND version " (cowsql fork)")
endif()
file(CONFIGURE OUTPUT version CONTENT "${version}\n")
add_custom_command(TARGET raftperf-libraft-server POST_BUILD VERBATIM
  COMMAND ${CMAKE_COMMAND} -E copy version $<TARGET_FILE:raftperf-libraft-server>.version)
raftperf_system(libraft TARGETS raftperf-libraft-server)

file(GLOB tests CONFIGURE_DEPENDS server/*_test.cc)
list(FILTER tests EXCLUDE REGEX "/process_test.cc$")
if(libraft_raft_VERSION VERSION_GREATER_EQUAL 0.16)  # It does not use that guard.
  list(FILTER tests EXCLUDE REGEX "/commit_guard_test.cc$")
endif()
raftperf_test(libraft SOURCES ${tests} USES raftperf_libraft)

if(RAFTPERF_TESTS)
  target_sources(servers_test PRIVATE server/process_test.cc)
  add_dependencies(servers_test raftperf-libraft-server)
endif()
