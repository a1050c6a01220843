raftperf_library(server_command_line SOURCES command_line.cc
  USES raftperf_common fmt::fmt)
target_include_directories(raftperf_server_command_line PUBLIC ${CMAKE_SOURCE_DIR})

# Of the servers that are built.
raftperf_test(servers SOURCES cluster_test.cc test_cluster.cc
  USES raftperf_e2e_fixture raftperf_common raftperf_wire nlohmann_json::nlohmann_json fmt::fmt
  LABELS e2e)
if(RAFTPERF_TESTS)
  target_compile_definitions(servers_test PRIVATE RAFTPERF_BUILD="${CMAKE_BINARY_DIR}")
endif()
