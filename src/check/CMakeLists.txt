raftperf_layer(check USES raftperf_diagnose raftperf_fault
  TEST_USES raftperf_loadgen PkgConfig::HTTPLIB)
add_subdirectory(porcupine)
