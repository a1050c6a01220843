raftperf_layer(measure USES raftperf_distributed raftperf_report raftperf_arguments
  raftperf_fault raftperf_stub_process)
target_compile_definitions(raftperf_measure PRIVATE RAFTPERF_VERSION="${PROJECT_VERSION}")
