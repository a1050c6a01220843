include(ReportPage)  # the page's chart library and fonts
raftperf_src_library(USES results LINKS OpenSSL::Crypto)
raftperf_glob(sources tests conclude analysis report)
raftperf_cold(${sources})
# Texts and pages change often, and an edit compiles its whole batch again.
set_target_properties(raftperf_reports PROPERTIES RAFTPERF_BATCH_SIZE 16)

# Beside the library and the fonts of cmake/ReportPage.cmake, so that the tool finds all of a
# page in one folder, as old as itself.
file(GLOB page_files RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/report/page CONFIGURE_DEPENDS report/page/*)
foreach(file IN LISTS page_files)
  configure_file(report/page/${file} ${CMAKE_BINARY_DIR}/report-page/${file} COPYONLY)
endforeach()

raftperf_test(reports SOURCES ${tests} USES raftperf_reports)
