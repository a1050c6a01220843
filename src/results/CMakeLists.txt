raftperf_src_library(USES common LINKS hdr_histogram::raftperf)
raftperf_glob(hot hot_tests metrics)
raftperf_hot(${hot})
raftperf_glob(sources tests findings events record judge)
raftperf_cold(${sources})

# The commit is that of the configuration; a changed tree says so.
execute_process(COMMAND git describe --always --dirty WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}
  OUTPUT_VARIABLE raftperf_commit OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
set_source_files_properties(record/environment.cc PROPERTIES COMPILE_DEFINITIONS
  "RAFTPERF_COMPILER=\"${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}\";RAFTPERF_BUILD_TYPE=\"${CMAKE_BUILD_TYPE}\";RAFTPERF_SANITIZERS=\"${RAFTPERF_SANITIZE}\";RAFTPERF_COMMIT=\"${raftperf_commit}\"")

add_executable(findings-reference EXCLUDE_FROM_ALL findings/main.cc)
target_link_libraries(findings-reference PRIVATE raftperf_results raftperf_results_private)

raftperf_test(results SOURCES ${hot_tests} ${tests} USES raftperf_results)
raftperf_fuzz(csv SECONDS 20 SOURCES record/csv_fuzz.cc USES raftperf_results CORPUS record/csv_corpus
  PARSERS record/csv_lines.cc record/number_style.cc record/sweep_csv_reader.cc record/sweep_csv_writer.cc)
