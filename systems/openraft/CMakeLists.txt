raftperf_rust_system(openraft openraft-wire)
if(COMMAND raftperf_cargo_test)
  raftperf_cargo_test(openraft.cargo openraft ${CMAKE_CURRENT_SOURCE_DIR}/server)
endif()
