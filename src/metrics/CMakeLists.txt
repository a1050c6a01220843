raftperf_layer(metrics FAST USES raftperf_findings hdr_histogram::raftperf)
