raftperf_src_library(LINKS fmt::fmt)

find_path(RAFTPERF_PROTOZERO protozero/pbf_reader.hpp)  # libprotozero-dev
if(NOT RAFTPERF_PROTOZERO)
  npm_package(${CMAKE_BINARY_DIR}/_deps/protozero NAME protozero VERSION 1.5.1 FILES include/* LICENSE*
    SHA256 404c9f4a24c2c4f6adfa182c392d2f963e6fef05d64e6a1bcd3baf494b7296f4)
  set(RAFTPERF_PROTOZERO ${CMAKE_BINARY_DIR}/_deps/protozero/package/include)
endif()
target_include_directories(raftperf_common SYSTEM PUBLIC ${RAFTPERF_PROTOZERO})

raftperf_glob(sources tests base net)
set(cold arguments cpu_quota date_time error json_input json_text machine_cpu number_lists numbers
  superseded table temporary_directory units)
list(TRANSFORM cold REPLACE ".+" "base/\\0.cc")
list(REMOVE_ITEM sources ${cold})
raftperf_hot(${sources})
raftperf_cold(${cold})
# The only file that includes CLI11, which is slow to compile and large to link.
target_link_libraries(raftperf_common PRIVATE CLI11::CLI11)
set_source_files_properties(base/arguments.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

raftperf_test(common SOURCES ${tests} USES raftperf_common)
raftperf_fuzz(baidu_std SECONDS 20 SOURCES net/baidu_std_fuzz.cc USES raftperf_common
  CORPUS net/baidu_std_corpus)
