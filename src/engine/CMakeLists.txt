raftperf_layer(engine FAST THREADED USES raftperf_drivers Threads::Threads
  TEST_USES raftperf_stub_process)
