raftperf_src_library(USES run reports LINKS PkgConfig::HTTPLIB)
raftperf_glob(sources tests machine experiment cli)
raftperf_cold(${sources})

add_executable(raftperf cli/main.cc)
target_link_libraries(raftperf PRIVATE raftperf_commands raftperf_commands_private)
raftperf_compile_with(raftperf raftperf_headers)
add_dependencies(raftperf raftperf-stub check-layers)
# A driver plug-in uses symbols of the load generator.
set_target_properties(raftperf PROPERTIES ENABLE_EXPORTS ON)

if(RAFTPERF_TESTS)
  find_package(rapidcheck REQUIRED)
endif()
raftperf_test(commands SOURCES ${tests} USES raftperf_commands rapidcheck)
