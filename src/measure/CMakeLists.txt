raftperf_sources(sources tests)
file(GLOB hooks CONFIGURE_DEPENDS hooks/*.cc)
raftperf_library(measure SOURCES ${sources} ${hooks} USES raftperf_plan raftperf_observe raftperf_loadgen)
raftperf_test(measure SOURCES ${tests} USES raftperf_measure)
