# raftperf looks for etcd in the build directory, then in PATH.
find_program(RAFTPERF_ETCD etcd)
if(RAFTPERF_ETCD AND NOT RAFTPERF_GO_ENV AND NOT etcd IN_LIST RAFTPERF_SOURCE_SYSTEMS)
  raftperf_system(etcd TARGETS raftperf-stub)
else()
  raftperf_go_system(etcd PROGRAM etcd TARGETS raftperf-stub)
endif()
