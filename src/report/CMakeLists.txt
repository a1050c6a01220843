raftperf_sources(sources tests)
raftperf_library(report
  SOURCES ${sources}
  USES raftperf_analysis raftperf_run fmt::fmt OpenSSL::Crypto)

# Beside the library and the fonts of cmake/ReportPage.cmake, so that the tool finds all of a
# page in one folder, as old as itself.
file(GLOB page_files RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/page CONFIGURE_DEPENDS page/*)
foreach(file IN LISTS page_files)
  configure_file(page/${file} ${CMAKE_BINARY_DIR}/report-page/${file} COPYONLY)
endforeach()

raftperf_test(report SOURCES ${tests} USES raftperf_report raftperf_run)
