raftperf_layer(events USES raftperf_common)
