raftperf_layer(findings USES raftperf_common)
add_executable(findings-reference EXCLUDE_FROM_ALL main.cc)
target_link_libraries(findings-reference PRIVATE raftperf_findings)
