add_subdirectory(sweep)
add_subdirectory(verify)
raftperf_layer(experiment USES raftperf_sweep raftperf_verify raftperf_stub)
