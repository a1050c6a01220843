raftperf_layer(machine USES raftperf_report)
