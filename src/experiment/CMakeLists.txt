# Each command has a directory, and series/ has the runner that they share.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.cc)
file(GLOB_RECURSE tests CONFIGURE_DEPENDS *_test.cc)
list(FILTER sources EXCLUDE REGEX "_test\\.cc$")
raftperf_library(experiment SOURCES ${sources} USES raftperf_run raftperf_reports raftperf_loadgen)
raftperf_test(experiment SOURCES ${tests} USES raftperf_experiment rapidcheck)
