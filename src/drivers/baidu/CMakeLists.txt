raftperf_protocol(baidu_protocol.cc braft_probe.cc USES raftperf_driver_baidu)

raftperf_library(driver_baidu FAST SOURCES baidu_driver.cc USES raftperf_driver_tcp)
raftperf_test(baidu_driver THREADED
  SOURCES baidu_driver_test.cc
  USES raftperf_driver_baidu raftperf_conformance)
