# The libraries of src/ (docs/ARCHITECTURE.md). Each is the target raftperf_<directory>. Its include/
# has the public headers, and only its own sources and tests can include any other.

# raftperf_src_library(USES library... [LINKS other...]): the library of the current directory.
# raftperf_<name>_private gives a test the private headers of this library and of those that it uses.
function(raftperf_src_library)
  cmake_parse_arguments(ARG "" "" "USES;LINKS" ${ARGN})
  cmake_path(GET CMAKE_CURRENT_SOURCE_DIR FILENAME name)
  set(library raftperf_${name})
  set(raftperf_this_library ${library} PARENT_SCOPE)
  list(TRANSFORM ARG_USES PREPEND raftperf_)
  raftperf_library(${name} USES ${ARG_USES} ${ARG_LINKS})
  target_include_directories(${library} PUBLIC include PRIVATE .)

  add_library(${library}_private INTERFACE)
  target_include_directories(${library}_private INTERFACE . include)
  raftperf_link_private_headers(${library}_private INTERFACE ${ARG_USES})

  # gcc needs over 2 GB for a full batch, and many cores would otherwise compile many at once.
  set_target_properties(${library} PROPERTIES JOB_POOL_COMPILE large_batches)
endfunction()

cmake_host_system_information(RESULT memory_mib QUERY TOTAL_PHYSICAL_MEMORY)
math(EXPR batches_at_once "1 + ${memory_mib} / 4096")
set_property(GLOBAL APPEND PROPERTY JOB_POOLS large_batches=${batches_at_once})

# raftperf_glob(sources tests directory...): the library sources and the tests below these directories
# of the current one, and below their namesakes in kubernetes/.
function(raftperf_glob sources tests)
  list(TRANSFORM ARGN PREPEND kubernetes/ OUTPUT_VARIABLE extensions)
  list(APPEND ARGN ${extensions})
  list(TRANSFORM ARGN APPEND /*.cc)
  file(GLOB_RECURSE found RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS ${ARGN})
  set(only_tests ${found})
  list(FILTER only_tests INCLUDE REGEX "_test\\.cc$")
  list(FILTER found EXCLUDE REGEX "(_test|_fuzz|_plugin|/main)\\.cc$")
  set(${sources} ${found} PARENT_SCOPE)
  set(${tests} ${only_tests} PARENT_SCOPE)
endfunction()

# raftperf_cold(source... [USES other...]): adds sources that are not on the path of an operation to
# the library of the current directory.
function(raftperf_cold)
  cmake_parse_arguments(ARG "" "" "USES" ${ARGN})
  target_sources(${raftperf_this_library} PRIVATE ${ARG_UNPARSED_ARGUMENTS})
  target_link_libraries(${raftperf_this_library} PUBLIC ${ARG_USES})
endfunction()

# raftperf_hot(source... [USES other...]): adds sources that are on that path, and so are optimised.
function(raftperf_hot)
  cmake_parse_arguments(ARG "" "" "USES" ${ARGN})
  set(library ${raftperf_this_library})
  if(NOT TARGET ${library}_hot)
    add_library(${library}_hot OBJECT)
    raftperf_compile_as(${library}_hot FAST)
    target_link_libraries(${library}_hot PRIVATE raftperf_options)
    target_include_directories(${library}_hot PRIVATE $<TARGET_PROPERTY:${library},INCLUDE_DIRECTORIES>)
    target_include_directories(${library}_hot SYSTEM PRIVATE
      $<TARGET_PROPERTY:${library},INTERFACE_SYSTEM_INCLUDE_DIRECTORIES>)
    target_compile_definitions(${library}_hot PRIVATE $<TARGET_PROPERTY:${library},COMPILE_DEFINITIONS>)
    target_sources(${library} PRIVATE $<TARGET_OBJECTS:${library}_hot>)
  endif()
  target_sources(${library}_hot PRIVATE ${ARG_UNPARSED_ARGUMENTS})
  target_link_libraries(${library} PUBLIC ${ARG_USES})
endfunction()
