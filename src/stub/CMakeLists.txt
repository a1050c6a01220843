raftperf_library(stub FAST
  SOURCES logs.cc node.cc options.cc server.cc
  USES raftperf_common raftperf_wire fmt::fmt
       nlohmann_json::nlohmann_json)

add_executable(raftperf-stub main.cc)
target_link_libraries(raftperf-stub PRIVATE raftperf_stub)
raftperf_compile_with(raftperf-stub raftperf_fast_headers)

# The program as a child process: for the selftest, and for tests.
raftperf_library(stub_process
  SOURCES stub_process.cc
  USES raftperf_common nlohmann_json::nlohmann_json)
target_compile_definitions(raftperf_stub_process PRIVATE
  RAFTPERF_STUB_PROGRAM="$<TARGET_FILE:raftperf-stub>")
add_dependencies(raftperf_stub_process raftperf-stub)

raftperf_test(stub
  SOURCES logs_test.cc node_test.cc options_test.cc
  USES raftperf_stub)
raftperf_test(stub_program
  SOURCES program_faults_test.cc program_test.cc raw_client_for_test.cc
          ${CMAKE_SOURCE_DIR}/tests/wire/vectors.cc
  USES raftperf_stub raftperf_stub_process)
