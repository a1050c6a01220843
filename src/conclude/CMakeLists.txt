raftperf_layer(conclude USES raftperf_results)
