find_path(RAFTPERF_PROTOZERO protozero/pbf_reader.hpp REQUIRED)  # libprotozero-dev
raftperf_library(net FAST
  SOURCES baidu_std.cc http2.cc socket.cc
  USES raftperf_base fmt::fmt)
target_include_directories(raftperf_net SYSTEM PUBLIC ${RAFTPERF_PROTOZERO})
raftperf_test(net SOURCES baidu_std_test.cc socket_test.cc USES raftperf_net)
raftperf_fuzz(baidu_std SECONDS 20
  SOURCES baidu_std_fuzz.cc
  USES raftperf_net
  CORPUS baidu_std_corpus)
