if(RAFTPERF_TESTS)
  find_package(rapidcheck REQUIRED)
endif()
raftperf_layer(sweep USES raftperf_measure raftperf_report TEST_USES rapidcheck)
