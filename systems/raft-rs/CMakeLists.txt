raftperf_rust_system(raft-rs)
if(COMMAND raftperf_cargo_test)
  raftperf_cargo_test(raft-rs.cargo raft-rs ${CMAKE_CURRENT_SOURCE_DIR}/server)
endif()
