raftperf_layer(record USES raftperf_metrics)
raftperf_fuzz(csv SECONDS 20 SOURCES csv_fuzz.cc USES raftperf_record CORPUS csv_corpus)

# The commit is that of the configuration; a changed tree says so.
execute_process(COMMAND git describe --always --dirty WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}
  OUTPUT_VARIABLE raftperf_commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
set_source_files_properties(environment.cc TARGET_DIRECTORY raftperf_record PROPERTIES COMPILE_DEFINITIONS
  "RAFTPERF_COMPILER=\"${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}\";RAFTPERF_BUILD_TYPE=\"${CMAKE_BUILD_TYPE}\";RAFTPERF_SANITIZERS=\"${RAFTPERF_SANITIZE}\";RAFTPERF_COMMIT=\"${raftperf_commit}\"")
