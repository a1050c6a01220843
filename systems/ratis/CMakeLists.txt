raftperf_java_system(ratis)
