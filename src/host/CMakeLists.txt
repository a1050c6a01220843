raftperf_layer(host
  USES raftperf_net raftperf_load OpenSSL::Crypto Threads::Threads
  TEST_USES raftperf_cluster_fixture)
if(TARGET host_test)
  add_dependencies(host_test raftperf-fake-server raftperf-cluster-tool)
endif()
