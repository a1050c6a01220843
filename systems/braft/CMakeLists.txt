# raftperf-braft-server: ours, on braft and brpc. Neither is in a package registry: they are
# taken from BRAFT_ROOT (a CMake or environment variable), or from where CMake finds libraries.
raftperf_tool_test(braft.mutex LABEL unit
  COMMAND ${CMAKE_COMMAND} -DFOLDER=${CMAKE_CURRENT_BINARY_DIR}/fake -P mutex_test.cmake)
set(braft_root ${BRAFT_ROOT} $ENV{BRAFT_ROOT})
find_path(BRAFT_INCLUDE_DIR braft/raft.h HINTS ${braft_root} PATH_SUFFIXES include)
find_path(BRPC_INCLUDE_DIR brpc/server.h HINTS ${braft_root} PATH_SUFFIXES include)
find_library(BRAFT_LIBRARY braft HINTS ${braft_root} PATH_SUFFIXES lib)
find_library(BRPC_LIBRARY brpc HINTS ${braft_root} PATH_SUFFIXES lib)
find_library(LEVELDB_LIBRARY leveldb HINTS ${braft_root} PATH_SUFFIXES lib)
mark_as_advanced(BRAFT_INCLUDE_DIR BRPC_INCLUDE_DIR BRAFT_LIBRARY BRPC_LIBRARY LEVELDB_LIBRARY)
if(NOT (BRAFT_INCLUDE_DIR AND BRPC_INCLUDE_DIR AND BRAFT_LIBRARY AND BRPC_LIBRARY))
  raftperf_system(braft NEEDS "braft and brpc in BRAFT_ROOT, see systems/braft/README.md")
  return()
endif()
# With the pthread mutex that braft has by default a node hangs for good when it loses its
# leadership under load. The headers are the same in both cases, but the name of a function that
# takes the lock has the mutex's type in it. server/replica.cc refers to this function, so that a
# library which is exchanged later is refused too.
file(STRINGS ${BRAFT_LIBRARY} bthread_mutex LIMIT_COUNT 1
  REGEX "LogManager17wakeup_all_waiter.*N7bthread5MutexE")
if(NOT bthread_mutex)
  raftperf_system(braft NEEDS
    "a braft built with -DUSE_BTHREAD_MUTEX, see systems/braft/README.md: this one hangs")
  return()
endif()
foreach(package gflags OpenSSL Protobuf ZLIB)
  find_package(${package} QUIET)
endforeach()
if(NOT (gflags_FOUND AND LEVELDB_LIBRARY AND OpenSSL_FOUND AND Protobuf_FOUND AND ZLIB_FOUND))
  raftperf_system(braft NEEDS "what brpc links: libgflags-dev libleveldb-dev libssl-dev \
libprotobuf-dev protobuf-compiler zlib1g-dev")
  return()
endif()

add_library(braft::braft INTERFACE IMPORTED)
target_include_directories(braft::braft INTERFACE ${BRAFT_INCLUDE_DIR} ${BRPC_INCLUDE_DIR})
target_link_libraries(braft::braft INTERFACE
  ${BRAFT_LIBRARY} ${BRPC_LIBRARY} ${LEVELDB_LIBRARY} gflags protobuf::libprotobuf
  OpenSSL::SSL OpenSSL::Crypto ZLIB::ZLIB Threads::Threads ${CMAKE_DL_LIBS})
# A bthread may go on in another thread: nothing that glibc calls constant is (brpc's FAQ).
target_compile_definitions(braft::braft INTERFACE
  __const__=__unused__ BRPC_WITH_GLOG=0 USE_BTHREAD_MUTEX)

set(generated ${CMAKE_CURRENT_BINARY_DIR}/generated)
file(MAKE_DIRECTORY ${generated})
foreach(name atomic control)
  set(folder ${CMAKE_CURRENT_SOURCE_DIR}/server)
  add_custom_command(
    OUTPUT ${generated}/${name}.pb.cc ${generated}/${name}.pb.h
    COMMAND protobuf::protoc --cpp_out=${generated} -I ${folder} ${folder}/${name}.proto
    DEPENDS ${folder}/${name}.proto VERBATIM)
  list(APPEND messages ${generated}/${name}.pb.cc)
endforeach()
add_library(raftperf_braft_messages STATIC ${messages})
target_include_directories(raftperf_braft_messages SYSTEM PUBLIC ${generated})
target_link_libraries(raftperf_braft_messages PUBLIC protobuf::libprotobuf)

add_executable(raftperf-braft-server
  server/groups.cc server/main.cc server/options.cc server/replica.cc server/services.cc
  server/snapshot_file.cc)
target_link_libraries(raftperf-braft-server PRIVATE
  raftperf_server_command_line raftperf_common raftperf_wire raftperf_braft_messages braft::braft)
raftperf_system(braft TARGETS raftperf-braft-server)
