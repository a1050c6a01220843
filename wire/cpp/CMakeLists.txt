raftperf_library(wire FAST
  SOURCES applied_writes.cc client.cc frame.cc groups.cc ledger.cc members.cc server_session.cc
          state.cc store.cc threaded_connection.cc
  USES raftperf_common fmt::fmt)
target_include_directories(raftperf_wire PUBLIC ${CMAKE_SOURCE_DIR})
raftperf_test(wire
  SOURCES client_test.cc frame_test.cc groups_test.cc ledger_test.cc members_test.cc
          server_session_test.cc store_test.cc threaded_connection_test.cc ${CMAKE_SOURCE_DIR}/tests/wire/vectors.cc
  USES raftperf_wire Threads::Threads)
raftperf_fuzz(wire_frame SECONDS 20
  SOURCES frame_fuzz.cc
  USES raftperf_wire COVERS raftperf_wire
  CORPUS frame_corpus)
raftperf_fuzz(wire_applied_writes SECONDS 20
  SOURCES applied_writes_fuzz.cc
  USES raftperf_wire COVERS raftperf_wire
  CORPUS applied_writes_corpus)
