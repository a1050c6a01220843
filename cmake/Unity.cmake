# Unity builds. Most of a file's compile time goes to templates that its neighbours instantiate too,
# so the presets compile sources in batches. tools/unity chooses them.
option(RAFTPERF_UNITY "Compile sources in batches" OFF)

# raftperf_unity(target): the target's sources may be batched. Its property RAFTPERF_BATCH_SIZE
# replaces the usual size.
function(raftperf_unity target)
  set_property(GLOBAL APPEND PROPERTY raftperf_unity ${target})
endfunction()

function(raftperf_assign_batches)
  get_property(targets GLOBAL PROPERTY raftperf_unity)
  foreach(entry IN LISTS targets)
    get_target_property(sources ${entry} SOURCES)
    get_target_property(directory ${entry} SOURCE_DIR)
    get_target_property(size ${entry} RAFTPERF_BATCH_SIZE)
    if(size)
      string(APPEND entry "=${size}")
    endif()
    list(FILTER sources INCLUDE REGEX "\\.cc$")
    foreach(source IN LISTS sources)
      cmake_path(ABSOLUTE_PATH source BASE_DIRECTORY ${directory} NORMALIZE)
      get_source_file_property(alone ${source} DIRECTORY ${directory} SKIP_UNITY_BUILD_INCLUSION)
      if(NOT alone)
        string(APPEND entry "|${source}")
      endif()
    endforeach()
    list(APPEND entries ${entry})
  endforeach()
  execute_process(COMMAND node tools/unity/plan.mjs ${entries} WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}
    OUTPUT_VARIABLE batches RESULT_VARIABLE failed ERROR_VARIABLE error)
  if(failed AND RAFTPERF_WERROR)
    message(FATAL_ERROR "tools/unity/plan.mjs failed: ${failed}\n${error}")
  elseif(failed)
    message(STATUS "Compiling file by file, which is slower: batches need Node.js 18 or newer")
    return()
  endif()
  foreach(batch IN LISTS batches)
    string(REPLACE "|" ";" batch ${batch})
    list(POP_FRONT batch target)
    list(GET batch 0 first)
    file(RELATIVE_PATH first ${CMAKE_SOURCE_DIR} ${first})
    string(MAKE_C_IDENTIFIER ${first} group)
    set_source_files_properties(${batch} TARGET_DIRECTORY ${target} PROPERTIES UNITY_GROUP ${group})
    # A batch has the order in which its files first appear among the target's sources.
    get_target_property(sources ${target} SOURCES)
    set_target_properties(${target} PROPERTIES
      SOURCES "${batch};${sources}" UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
  endforeach()
endfunction()

if(RAFTPERF_UNITY)
  list(PREPEND CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_SOURCE_DIR}/tools/unity/compile)
  # gcc takes every included file for a header, in which an anonymous namespace would be a mistake.
  target_compile_options(raftperf_options INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
  cmake_language(DEFER CALL raftperf_assign_batches)
endif()
