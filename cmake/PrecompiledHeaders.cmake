# Headers that nearly every file reads are compiled once. Sources still include what they use, and
# the preset fuzz, which has no precompiled headers, holds them to it.

# One kind of position-independent code, so that libraries and programs can share the headers.
set(CMAKE_CXX_COMPILE_OPTIONS_PIE -fPIC)

# raftperf_headers(name option header...): the common headers and these, for code compiled with the option.
function(raftperf_headers name option)
  file(CONFIGURE OUTPUT ${name}.cc CONTENT "")
  add_library(${name} STATIC EXCLUDE_FROM_ALL ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  target_link_libraries(${name} PRIVATE raftperf_options)
  target_compile_options(${name} PRIVATE ${option})
  set_target_properties(${name} PROPERTIES RAFTPERF_OPTION "${option}")
  target_precompile_headers(${name} PRIVATE <algorithm> <chrono> <filesystem> <functional> <map>
    <memory> <optional> <string> <vector> <fmt/format.h> <atomic> <condition_variable> <deque>
    <fstream> <mutex> <set> <span> <thread> <variant> ${ARGN})
endfunction()

# raftperf_share_templates(headers): without inlining, most of an object file is templates, which a sanitizer
# instruments again in each. clang can put their code in the library of the headers instead. That code calls
# into libraries that precede it on the command line, which mold accepts and GNU ld does not.
function(raftperf_share_templates headers)
  if(RAFTPERF_SANITIZE AND CMAKE_CXX_COMPILER_ID STREQUAL Clang AND raftperf_quick_link)
    target_precompile_headers(${headers} PRIVATE ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/common_templates.h)
    file(GLOB roots ${CMAKE_SOURCE_DIR}/src/*/include)
    target_include_directories(${headers} PRIVATE ${roots} ${CMAKE_SOURCE_DIR})
    target_link_libraries(${headers} PUBLIC hdr_histogram::raftperf)
    target_compile_options(${headers} PRIVATE -fpch-codegen "SHELL:-Xclang -building-pch-with-obj"
      -ffunction-sections -fdata-sections)
    # Unused inline functions must be dropped: some call functions that the program does not have.
    target_link_options(${headers} INTERFACE LINKER:--gc-sections,--exclude-libs=lib${headers}.a)
  endif()
endfunction()

# raftperf_compile_with(target headers): with those precompiled headers and their option.
function(raftperf_compile_with target headers)
  get_property(option TARGET ${headers} PROPERTY RAFTPERF_OPTION)
  target_compile_options(${target} PRIVATE ${option})
  target_precompile_headers(${target} REUSE_FROM ${headers})
  target_link_libraries(${target} PRIVATE ${headers})
endfunction()
