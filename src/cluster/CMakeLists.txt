raftperf_layer(cluster USES raftperf_config raftperf_host raftperf_drivers TEST_USES raftperf_cluster_fixture)
if(TARGET cluster_test)
  add_dependencies(cluster_test raftperf-fake-server raftperf-cluster-tool)
endif()
