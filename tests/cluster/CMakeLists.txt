# What the tests of src/nodes/cluster share, with a server and a tool that they start.
raftperf_library(cluster_fixture FOR_TESTS SOURCES fixture.cc USES raftperf_nodes)
add_executable(raftperf-fake-server fake_server.cc)
target_link_libraries(raftperf-fake-server PRIVATE raftperf_wire)
add_executable(raftperf-cluster-tool tool.cc)
target_link_libraries(raftperf-cluster-tool PRIVATE raftperf_nodes)
raftperf_compile_with(raftperf-fake-server raftperf_headers)
raftperf_compile_with(raftperf-cluster-tool raftperf_headers)
set_target_properties(raftperf-fake-server raftperf-cluster-tool PROPERTIES
  EXCLUDE_FROM_ALL ON RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
raftperf_link_private_headers(raftperf-cluster-tool PRIVATE raftperf_nodes)
foreach(test nodes_test run_test commands_test)
  add_dependencies(${test} raftperf-fake-server raftperf-cluster-tool)
endforeach()

raftperf_test(cluster_e2e
  SOURCES libraft_test.cc stub_test.cc
  USES raftperf_cluster_fixture
  LABELS e2e)
