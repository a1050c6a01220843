find_package(benchmark REQUIRED)

add_executable(raftperf-microbench EXCLUDE_FROM_ALL
  cost.cc instructions.cc main.cc minimal_client.cc null_path_bench.cc peer_tools.cc peers.cc
  wire_bench.cc)
target_link_libraries(raftperf-microbench PRIVATE
  raftperf_nodes raftperf_run raftperf_loadgen benchmark::benchmark)
target_compile_definitions(raftperf-microbench PRIVATE
  RAFTPERF_SOURCE_DIR="${CMAKE_SOURCE_DIR}" RAFTPERF_BUILD_DIR="${CMAKE_BINARY_DIR}")

add_executable(raftperf-slice-lengths EXCLUDE_FROM_ALL slice_lengths.cc)
target_link_libraries(raftperf-slice-lengths PRIVATE raftperf_commands)
target_compile_definitions(raftperf-slice-lengths PRIVATE
  RAFTPERF_SOURCE_DIR="${CMAKE_SOURCE_DIR}" RAFTPERF_BUILD_DIR="${CMAKE_BINARY_DIR}")

raftperf_link_private_headers(raftperf-microbench PRIVATE raftperf_run)
raftperf_link_private_headers(raftperf-slice-lengths PRIVATE raftperf_commands)
add_dependencies(raftperf-microbench raftperf-stub)
