raftperf_layer(check USES raftperf_diagnose TEST_USES raftperf_engine PkgConfig::HTTPLIB)
add_subdirectory(porcupine)
