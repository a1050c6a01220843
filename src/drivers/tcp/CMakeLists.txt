raftperf_protocol(blocking_stream.cc USES raftperf_driver_tcp)

raftperf_library(driver_tcp FAST SOURCES multiplexed_driver.cc tcp_links.cc tls.cc
  USES raftperf_load raftperf_common fmt::fmt OpenSSL::SSL)

raftperf_test(tcp_links SOURCES tcp_links_test.cc USES raftperf_driver_tcp)
