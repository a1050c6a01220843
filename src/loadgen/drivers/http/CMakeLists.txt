raftperf_cold(http_client.cc http_probe.cc http_protocol.cc leader_page.cc metrics_probe.cc
  status_document.cc write_listing.cc USES PkgConfig::HTTPLIB)

raftperf_hot(http_driver.cc http_reply.cc http_request.cc
  USES llhttp::raftperf)

raftperf_test(http_driver THREADED
  SOURCES http_driver_test.cc http_reply_test.cc http_request_test.cc
  USES raftperf_loadgen raftperf_conformance PkgConfig::HTTPLIB)

raftperf_fuzz(http_reply
  SOURCES reply_fuzz.cc
  USES raftperf_loadgen
  PARSERS http_reply.cc
  CORPUS reply_corpus)
