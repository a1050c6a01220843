raftperf_layer(workload FAST USES raftperf_results)
