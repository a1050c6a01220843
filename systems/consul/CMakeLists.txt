# Nothing is built here: `consul` is looked up in PATH when a run needs it.
raftperf_system(consul TARGETS raftperf-stub)
