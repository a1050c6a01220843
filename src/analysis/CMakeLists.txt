raftperf_layer(analysis USES raftperf_record)
