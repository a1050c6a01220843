raftperf_layer(config USES raftperf_host raftperf_loadgen raftperf_results tomlplusplus::tomlplusplus ZLIB::ZLIB
  TEST_USES raftperf_cluster_fixture raftperf_results)
add_executable(description-reference EXCLUDE_FROM_ALL main.cc)
target_link_libraries(description-reference PRIVATE raftperf_config)
