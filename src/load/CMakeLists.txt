raftperf_layer(load FAST USES raftperf_workload)
