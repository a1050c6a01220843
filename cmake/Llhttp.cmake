# llhttp, the HTTP/1.1 parser of Node.js: an installed library first (find_package(llhttp)),
# else the C sources of Debian 12's node-llhttp. The result is the target llhttp::raftperf.

find_package(llhttp CONFIG QUIET)
foreach(target llhttp::llhttp_static llhttp::llhttp_shared llhttp::llhttp)
  if(TARGET ${target})
    add_library(llhttp::raftperf ALIAS ${target})
    return()
  endif()
endforeach()

find_path(LLHTTP_SOURCE_DIR llhttp.c PATHS /usr/share/llhttp NO_DEFAULT_PATH)
find_path(LLHTTP_INCLUDE_DIR llhttp.h PATHS /usr/share/include/llhttp NO_DEFAULT_PATH)
if(NOT LLHTTP_SOURCE_DIR OR NOT LLHTTP_INCLUDE_DIR)
  message(FATAL_ERROR "llhttp is missing.\nRun: make deps   (or: apt-get install libllhttp-dev; on Debian 12, node-llhttp)")
endif()
add_library(raftperf_llhttp STATIC
  ${LLHTTP_SOURCE_DIR}/api.c ${LLHTTP_SOURCE_DIR}/http.c ${LLHTTP_SOURCE_DIR}/llhttp.c)
target_include_directories(raftperf_llhttp SYSTEM PUBLIC ${LLHTTP_INCLUDE_DIR})
if(RAFTPERF_FUZZ)
  target_compile_options(raftperf_llhttp PRIVATE -fsanitize=address,fuzzer-no-link)
endif()
add_library(llhttp::raftperf ALIAS raftperf_llhttp)
