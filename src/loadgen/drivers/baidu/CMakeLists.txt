raftperf_cold(baidu_protocol.cc braft_probe.cc)

raftperf_hot(baidu_driver.cc)
raftperf_test(baidu_driver THREADED
  SOURCES baidu_driver_test.cc
  USES raftperf_loadgen raftperf_conformance)
