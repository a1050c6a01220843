raftperf_protocol(http_client.cc http_probe.cc http_protocol.cc leader_page.cc metrics_probe.cc
  status_document.cc write_listing.cc USES raftperf_driver_http PkgConfig::HTTPLIB)

raftperf_library(driver_http FAST
  SOURCES http_driver.cc http_reply.cc http_request.cc
  USES raftperf_driver_tcp raftperf_load raftperf_common llhttp::raftperf fmt::fmt)

raftperf_test(http_driver THREADED
  SOURCES http_driver_test.cc http_reply_test.cc http_request_test.cc
  USES raftperf_driver_http raftperf_conformance PkgConfig::HTTPLIB)

raftperf_fuzz(http_reply
  SOURCES reply_fuzz.cc
  USES raftperf_driver_http
  CORPUS reply_corpus)
