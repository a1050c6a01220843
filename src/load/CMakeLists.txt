raftperf_layer(load FAST USES raftperf_workload hdr_histogram::raftperf)
