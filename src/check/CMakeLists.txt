raftperf_layer(check USES raftperf_diagnose raftperf_fault
  TEST_USES raftperf_engine PkgConfig::HTTPLIB)
add_subdirectory(porcupine)
