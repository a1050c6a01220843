raftperf_layer(machine USES raftperf_reports)
