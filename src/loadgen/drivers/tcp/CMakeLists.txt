raftperf_cold(blocking_stream.cc)

raftperf_hot(multiplexed_driver.cc tcp_links.cc tls.cc
  USES OpenSSL::SSL)

raftperf_test(tcp_links SOURCES tcp_links_test.cc USES raftperf_loadgen)
