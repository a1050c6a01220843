cmake_minimum_required(VERSION 3.22)
project(raftperf VERSION 0.8.0 LANGUAGES C CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})

if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
set(CMAKE_CXX_FLAGS_RELEASE "-O2 -DNDEBUG")  # -O3 costs time to compile and wins nothing here

list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
include(RaftperfTargets)  # warnings, sanitizers, raftperf_library(), raftperf_test()
include(HdrHistogram)     # hdr_histogram::raftperf
include(Llhttp)           # llhttp::raftperf

find_package(Threads REQUIRED)
find_package(fmt REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(CLI11 REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(PkgConfig REQUIRED)
include(Httplib)
pkg_check_modules(NGHTTP2 REQUIRED IMPORTED_TARGET libnghttp2)

target_link_libraries(raftperf_options INTERFACE fmt::fmt nlohmann_json::nlohmann_json)
target_compile_definitions(raftperf_options INTERFACE RAFTPERF_VERSION="${PROJECT_VERSION}")
raftperf_headers(raftperf_headers "${raftperf_light}" <nlohmann/json.hpp>)
raftperf_share_templates(raftperf_headers)
raftperf_headers(raftperf_fast_headers "${raftperf_fast}")

enable_testing()
option(RAFTPERF_TESTS "Build the tests" ON)
option(RAFTPERF_BENCHMARKS "Build the microbenchmarks" OFF)
if(RAFTPERF_TESTS)
  find_package(GTest REQUIRED)
  include(GoogleTest)
  raftperf_headers(raftperf_test_headers -O0 <nlohmann/json.hpp> <regex> <gtest/gtest.h>)
  target_link_libraries(raftperf_test_headers PRIVATE GTest::gtest)
  raftperf_share_templates(raftperf_test_headers)
endif()

# Each library may use only those that it names (docs/ARCHITECTURE.md).
add_subdirectory(src/common)
add_subdirectory(src/results)
add_subdirectory(wire/cpp)
add_subdirectory(src/loadgen)
if(RAFTPERF_TESTS)
  add_subdirectory(tests/conformance)
endif()
option(RAFTPERF_ONLY_LOADGEN "Build only the load generator, the stub and their tests" OFF)
if(RAFTPERF_ONLY_LOADGEN)
  return()
endif()

set(RAFTPERF_SOURCE "" CACHE PATH "A local checkout of a Raft library to build its server against")
set(RAFTPERF_SOURCE_SYSTEMS "" CACHE STRING "The systems that are built against RAFTPERF_SOURCE")
raftperf_subdirectories(wire EXCEPT cpp)  # the adapter libraries in other languages
add_subdirectory(src/nodes)
add_subdirectory(src/run)
add_subdirectory(src/reports)
add_subdirectory(src/commands)

# Within a library, a directory may use only those before it.
string(JOIN , layers base net  findings metrics events record judge  workload load drivers stub engine
  host config cluster  observe fault groups diagnose check distributed plan measure  conclude analysis report
  machine experiment cli)
add_custom_target(check-layers VERBATIM COMMAND ${CMAKE_COMMAND} -DROOT=${CMAKE_SOURCE_DIR}
  -DLAYERS=${layers} -P ${CMAKE_SOURCE_DIR}/cmake/CheckLayers.cmake)

add_subdirectory(systems)
add_subdirectory(examples)
if(RAFTPERF_TESTS)
  add_subdirectory(tests)
endif()
if(RAFTPERF_BENCHMARKS)
  add_subdirectory(validation)
endif()
include(Package)  # make package
