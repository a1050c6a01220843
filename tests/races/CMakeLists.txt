# Whole runs of the tool under ThreadSanitizer.
if(RAFTPERF_SANITIZE STREQUAL thread)
  raftperf_test(races THREADED SOURCES races_test.cc USES raftperf_e2e_fixture)
  add_dependencies(races_test raftperf system-libraft)
else()
  # Never built; gives clang-tidy its compile command.
  raftperf_library(races FOR_TESTS SOURCES races_test.cc USES raftperf_e2e_fixture)
endif()
