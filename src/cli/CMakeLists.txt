raftperf_sources(sources tests)
raftperf_library(cli
  SOURCES ${sources}
  USES raftperf_experiment raftperf_machine raftperf_common PkgConfig::HTTPLIB)

add_executable(raftperf main.cc)
target_link_libraries(raftperf PRIVATE raftperf_cli)
raftperf_compile_with(raftperf raftperf_headers)
# A driver plug-in uses symbols of the load generator.
set_target_properties(raftperf PROPERTIES ENABLE_EXPORTS ON)
raftperf_test(cli SOURCES ${tests} USES raftperf_cli)
