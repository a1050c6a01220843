raftperf_layer(check USES raftperf_cluster raftperf_record)
add_subdirectory(porcupine)
