raftperf_src_library(USES common results LINKS raftperf_wire Threads::Threads ${CMAKE_DL_LIBS})
raftperf_glob(sources tests workload load)
raftperf_glob(engine engine_tests engine)
raftperf_hot(${sources} ${engine} stub/logs.cc stub/node.cc stub/options.cc stub/server.cc)
raftperf_cold(stub/stub_process.cc)
add_subdirectory(drivers)

add_executable(raftperf-stub stub/main.cc)
target_link_libraries(raftperf-stub PRIVATE raftperf_loadgen raftperf_loadgen_private)
raftperf_compile_with(raftperf-stub raftperf_fast_headers)
target_compile_definitions(raftperf_loadgen PRIVATE
  RAFTPERF_STUB_PROGRAM="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/raftperf-stub")

raftperf_test(load SOURCES ${tests} stub/logs_test.cc stub/node_test.cc stub/options_test.cc
  USES raftperf_loadgen)
raftperf_test(engine THREADED SOURCES ${engine_tests} USES raftperf_loadgen)
raftperf_test(stub_program
  SOURCES stub/program_faults_test.cc stub/program_store_test.cc stub/program_test.cc
          stub/raw_client_for_test.cc
          ${CMAKE_SOURCE_DIR}/tests/wire/vectors.cc
  USES raftperf_loadgen)
