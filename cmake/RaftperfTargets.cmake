# Targets of this project: one function for a library, one for its tests.

set(RAFTPERF_SANITIZE "" CACHE STRING "Sanitizers, e.g. address,undefined or thread")

# Every compiler has warnings of its own, and none of them should stop a user's build.
if(DEFINED ENV{WERROR})
  set(RAFTPERF_WERROR "$ENV{WERROR}" CACHE BOOL "Treat warnings as errors" FORCE)
endif()
if(RAFTPERF_WERROR)
  set(werror -Werror)
endif()

add_library(raftperf_options INTERFACE)
target_compile_options(raftperf_options INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wsign-conversion -Wnon-virtual-dtor
  -Woverloaded-virtual -Wold-style-cast -Wcast-align -Wimplicit-fallthrough ${werror}
  -Wno-missing-field-initializers  # designated initialisers name what differs from the default
  -fno-omit-frame-pointer)
if(CMAKE_CXX_COMPILER_ID STREQUAL GNU AND CMAKE_CXX_COMPILER_VERSION MATCHES "^12\\.")
  # gcc 12 warns about std::string's own memcpy (GCC bugs 105329 and 105651).
  target_compile_options(raftperf_options INTERFACE
    -Wno-restrict -Wno-stringop-overflow -Wno-array-bounds)
endif()
# gcc would otherwise collect its garbage many times in each batch.
target_compile_options(raftperf_options INTERFACE $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1000000>)
# A library brings more shared libraries than the stub or a plug-in needs.
target_link_options(raftperf_options INTERFACE LINKER:--as-needed)
if(RAFTPERF_SANITIZE)
  # CI's plain build has every warning as an error; what a sanitizer inserts makes gcc warn of
  # things that are not there.
  target_compile_options(raftperf_options INTERFACE
    -fsanitize=${RAFTPERF_SANITIZE} -fno-sanitize-recover=all -Wno-error)
  target_link_options(raftperf_options INTERFACE -fsanitize=${RAFTPERF_SANITIZE})
endif()

# ccache, if installed; CCACHE_DISABLE=1 turns it off. It needs these settings to cache files that use
# a precompiled header.
find_program(RAFTPERF_CCACHE ccache NO_CACHE)
if(RAFTPERF_CCACHE AND NOT DEFINED CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros ${RAFTPERF_CCACHE})
  if(CMAKE_CXX_COMPILER_ID STREQUAL Clang)
    target_compile_options(raftperf_options INTERFACE "SHELL:-Xclang -fno-pch-timestamp")
  endif()
endif()

include(Unity)
include(PrecompiledHeaders)
include(Libraries)

# mold links what is never shipped: tests, and everything with a sanitizer.
find_program(RAFTPERF_MOLD mold)
if(RAFTPERF_MOLD AND CMAKE_CXX_COMPILER_VERSION VERSION_GREATER 12)
  set(raftperf_quick_link -fuse-ld=mold)
  if(RAFTPERF_SANITIZE)
    target_link_options(raftperf_options INTERFACE ${raftperf_quick_link})
  endif()
endif()

# What is on the path of an operation is optimised. All else compiles in two thirds of the time.
set(raftperf_light $<$<CONFIG:Release>:-Og>)
# ASan optimises only that path, in which scenarios and fuzzers spend their time. TSan runs neither.
if(RAFTPERF_SANITIZE MATCHES address)
  set(raftperf_fast -O1)
  add_library(raftperf_string OBJECT EXCLUDE_FROM_ALL ${CMAKE_CURRENT_LIST_DIR}/optimised_string.cc)
  target_link_libraries(raftperf_string PRIVATE raftperf_options)
  target_compile_options(raftperf_string PRIVATE -O2)
elseif(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
  # Otherwise -fPIC keeps gcc from inlining any exported function, even within its own file.
  set(raftperf_fast -fno-semantic-interposition)
endif()

# An argument of the calling function that was not given.
macro(raftperf_default name)
  if(NOT ARG_${name})
    set(ARG_${name} ${ARGN})
  endif()
endmacro()

# raftperf_library(name SOURCES ... USES ... [FAST | FOR_TESTS]): a static library raftperf_<name>.
# FAST: it is on the path of an operation.
function(raftperf_library name)
  cmake_parse_arguments(ARG "FAST;FOR_TESTS" "" "SOURCES;USES" ${ARGN})
  add_library(raftperf_${name} STATIC ${ARG_SOURCES})
  target_link_libraries(raftperf_${name} PUBLIC raftperf_options ${ARG_USES})
  if(ARG_FOR_TESTS)
    target_link_libraries(raftperf_${name} PUBLIC GTest::gtest)
    raftperf_link_private_headers(raftperf_${name} PUBLIC ${ARG_USES})
    set_target_properties(raftperf_${name} PROPERTIES EXCLUDE_FROM_ALL ON)
    raftperf_compile_as(raftperf_${name} FOR_TESTS)
  elseif(ARG_FAST)
    raftperf_compile_as(raftperf_${name} FAST)
  else()
    raftperf_compile_as(raftperf_${name} COLD)
  endif()
endfunction()

# raftperf_compile_as(target FAST|COLD|FOR_TESTS): chooses the optimisation, and whether it has batches.
function(raftperf_compile_as target kind)
  if(kind STREQUAL FOR_TESTS)
    raftperf_compile_with(${target} raftperf_test_headers)
  elseif(kind STREQUAL FAST AND NOT RAFTPERF_SANITIZE STREQUAL thread)
    raftperf_compile_with(${target} raftperf_fast_headers)
  else()
    raftperf_compile_with(${target} raftperf_headers)
  endif()
  # Batches affect inlining, and the cost of an operation must not depend on them.
  if(RAFTPERF_SANITIZE OR NOT kind STREQUAL FAST)
    raftperf_unity(${target})
  endif()
endfunction()

# raftperf_link_private_headers(target scope library...): lets a test or a validation include the
# private headers of those libraries that are in src/, and the files of tests/ and wire/ by their paths.
function(raftperf_link_private_headers target scope)
  list(FILTER ARGN INCLUDE REGEX "^raftperf_")
  list(TRANSFORM ARGN REPLACE ".+" "$<TARGET_NAME_IF_EXISTS:\\0_private>")
  target_link_libraries(${target} ${scope} ${ARGN})
  target_include_directories(${target} ${scope} ${CMAKE_SOURCE_DIR})
endfunction()

# Test programs are no part of `all`: who wants to measure need not wait for them. Every unit
# and scenario test; those of them with threads; the end-to-end tests; those of `make test`.
add_custom_target(unit-tests)
add_custom_target(threaded-tests)
add_custom_target(e2e-tests)
add_custom_target(core-tests)

# raftperf_test(name SOURCES ... USES ... [LABELS ...] [THREADED]): a GoogleTest program
# <name>_test, each of its cases a test of its own. Labels: unit (the default), scenario,
# e2e; with THREADED the label is threaded.
function(raftperf_test name)
  if(NOT RAFTPERF_TESTS)
    return()
  endif()
  cmake_parse_arguments(ARG "THREADED" "" "SOURCES;USES;LABELS" ${ARGN})
  raftperf_default(LABELS unit)
  if("e2e" IN_LIST ARG_LABELS)
    add_dependencies(e2e-tests ${name}_test)
  else()
    add_dependencies(unit-tests ${name}_test)
  endif()
  if(NOT name STREQUAL fleet_e2e)
    add_dependencies(core-tests ${name}_test)
  endif()
  if(ARG_THREADED)
    set(ARG_LABELS threaded)  # one label: gtest_discover_tests cannot pass on a list
    add_dependencies(threaded-tests ${name}_test)
  endif()
  add_executable(${name}_test EXCLUDE_FROM_ALL ${ARG_SOURCES})
  target_link_libraries(${name}_test PRIVATE raftperf_options ${ARG_USES} GTest::gtest_main)
  if(raftperf_loadgen IN_LIST ARG_USES OR raftperf_run IN_LIST ARG_USES OR raftperf_commands IN_LIST ARG_USES)
    add_dependencies(${name}_test raftperf-stub)
  endif()
  raftperf_link_private_headers(${name}_test PRIVATE ${ARG_USES})
  raftperf_unity(${name}_test)
  # Of an inline function, mold keeps the first copy. That should be the library's, which is optimised.
  list(FILTER ARG_USES INCLUDE REGEX "^raftperf_")
  list(TRANSFORM ARG_USES REPLACE ".+" "$<TARGET_FILE:\\0>")
  target_link_options(${name}_test PRIVATE ${raftperf_quick_link} ${ARG_USES})
  if(TARGET raftperf_string)
    target_link_libraries(${name}_test PRIVATE raftperf_string)
  endif()
  # What is tested is optimised; a test itself then costs half as much to compile, and a third
  # with sanitizers.
  raftperf_compile_with(${name}_test raftperf_test_headers)
  set_target_properties(${name}_test PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/tests)
  gtest_discover_tests(${name}_test
    TEST_PREFIX "${name}." DISCOVERY_TIMEOUT 300 NO_PRETTY_VALUES
    WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}
    PROPERTIES LABELS "${ARG_LABELS}" TIMEOUT 300)
endfunction()

set(RAFTPERF_FUZZ OFF CACHE BOOL "Build the fuzzers; needs clang (presets asan and fuzz)")
add_custom_target(fuzzers)

# raftperf_fuzz(name SOURCES ... USES library [COVERS target... | PARSERS source...] CORPUS folder [SECONDS 60]):
# a libFuzzer program fuzz_<name>, which defines LLVMFuzzerTestOneInput, and a test fuzz.<name> that
# runs it that long. It is guided by the coverage of common, and of those targets or sources.
# CORPUS is small, committed, and what it starts from; what it finds stays in the build
# folder, an input that crashes it as fuzz/<name>/crash-*. Needs RAFTPERF_FUZZ.
function(raftperf_fuzz name)
  if(NOT RAFTPERF_FUZZ)
    return()
  endif()
  cmake_parse_arguments(ARG "" "CORPUS;SECONDS;USES" "SOURCES;COVERS;PARSERS" ${ARGN})
  raftperf_default(SECONDS 60)
  add_executable(fuzz_${name} ${ARG_SOURCES})
  target_link_libraries(fuzz_${name} PRIVATE raftperf_options ${ARG_USES} -fsanitize=fuzzer)
  raftperf_link_private_headers(fuzz_${name} PRIVATE ${ARG_USES})
  # Coverage for the parsers only: elsewhere it would slow the tests that share this build.
  set(coverage -fsanitize-coverage=inline-8bit-counters,indirect-calls,trace-cmp,pc-table)
  foreach(target fuzz_${name} raftperf_common raftperf_common_hot ${ARG_COVERS})
    target_compile_options(${target} PRIVATE ${coverage})
  endforeach()
  if(ARG_PARSERS)
    get_target_property(directory ${ARG_USES} SOURCE_DIR)
    set_source_files_properties(${ARG_PARSERS} DIRECTORY ${directory} PROPERTIES COMPILE_OPTIONS ${coverage})
  endif()
  set(found ${CMAKE_BINARY_DIR}/fuzz/${name})
  file(MAKE_DIRECTORY ${found}/corpus)
  add_test(NAME fuzz.${name} WORKING_DIRECTORY ${found}
    COMMAND fuzz_${name} -max_total_time=${ARG_SECONDS} -timeout=10 -rss_limit_mb=1024
      -print_final_stats=1 ${found}/corpus ${CMAKE_CURRENT_SOURCE_DIR}/${ARG_CORPUS})
  math(EXPR limit "3 * ${ARG_SECONDS} + 60")
  set_tests_properties(fuzz.${name} PROPERTIES LABELS fuzz TIMEOUT ${limit})
  add_dependencies(fuzzers fuzz_${name})
endfunction()

# raftperf_tool_test(name COMMAND ... [LABEL e2e] [TIMEOUT seconds]): a test that another
# tool runs (cargo, Maven, node); counts as one.
function(raftperf_tool_test name)
  cmake_parse_arguments(ARG "" "LABEL;TIMEOUT" "COMMAND" ${ARGN})
  raftperf_default(LABEL e2e)
  # A unit test in another language has no code to sanitize, and would only repeat `make test`.
  if(NOT RAFTPERF_TESTS OR (RAFTPERF_SANITIZE AND ARG_LABEL STREQUAL unit))
    return()
  endif()
  raftperf_default(TIMEOUT 300)
  add_test(NAME ${name} COMMAND ${ARG_COMMAND} WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES LABELS ${ARG_LABEL} TIMEOUT ${ARG_TIMEOUT})
endfunction()

# raftperf_skipped(name "reason" [label]): tests that cannot run here; counted as one skipped
# test, whose name says why. The label is e2e if none is given.
function(raftperf_skipped name reason)
  if(NOT RAFTPERF_TESTS)
    return()
  endif()
  add_test(NAME "${name} (${reason})" COMMAND ${CMAKE_COMMAND} -E true)
  list(APPEND ARGN e2e)
  list(GET ARGN 0 label)
  set_tests_properties("${name} (${reason})" PROPERTIES LABELS ${label} DISABLED TRUE)
endfunction()

# Every system that can be built here: what the end-to-end tests need.
add_custom_target(systems)

# raftperf_system(name TARGETS ...): the target system-<name> builds all that
# `raftperf run <name>` needs. With NEEDS "what is missing" instead it says so and fails,
# and the system's tests count as skipped. system-<name>-tests adds its own test programs.
function(raftperf_system name)
  add_custom_target(system-${name}-tests)
  add_dependencies(system-${name}-tests system-${name})
  cmake_parse_arguments(ARG "" "NEEDS" "TARGETS" ${ARGN})
  if(ARG_NEEDS)
    message(STATUS "skipped: ${name} (needs ${ARG_NEEDS})")
    raftperf_skipped(${name} "needs ${ARG_NEEDS}")
    add_custom_target(system-${name}
      COMMAND ${CMAKE_COMMAND} -E echo "${name} cannot be built here: it needs ${ARG_NEEDS}"
      COMMAND ${CMAKE_COMMAND} -E false VERBATIM)
  else()
    add_custom_target(system-${name} DEPENDS ${ARG_TARGETS})
    add_dependencies(systems system-${name})
    add_dependencies(e2e-tests system-${name}-tests)
  endif()
endfunction()

# raftperf_subdirectories(parent EXCEPT name...): adds every directory in parent that has a
# CMakeLists.txt, in alphabetical order.
function(raftperf_subdirectories parent)
  cmake_parse_arguments(ARG "" "" "EXCEPT" ${ARGN})
  get_filename_component(parent ${parent} ABSOLUTE)
  file(GLOB lists CONFIGURE_DEPENDS RELATIVE ${parent} ${parent}/*/CMakeLists.txt)
  list(TRANSFORM lists REPLACE "/CMakeLists.txt$" "" OUTPUT_VARIABLE names)
  list(REMOVE_ITEM names ${ARG_EXCEPT})
  list(SORT names)
  foreach(name IN LISTS names)
    add_subdirectory(${parent}/${name})
  endforeach()
endfunction()
