raftperf_layer(host
  USES raftperf_common raftperf_loadgen raftperf_results OpenSSL::Crypto Threads::Threads
  TEST_USES raftperf_cluster_fixture)
