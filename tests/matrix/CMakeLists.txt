# Planted defects against every command that gives a verdict: a sample, and one test for each command of cases.mjs.
if(RAFTPERF_SANITIZE)
  return()
endif()

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS cases.mjs)
execute_process(COMMAND node --input-type=module --eval "console.log(Object.keys((await import('./cases.mjs')).COMMANDS).join(';'))"
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} OUTPUT_VARIABLE commands OUTPUT_STRIP_TRAILING_WHITESPACE)
foreach(part sample ${commands})
  raftperf_tool_test(matrix.${part} TIMEOUT 3600
    COMMAND ${CMAKE_COMMAND} -E env RAFTPERF=$<TARGET_FILE:raftperf> MATRIX=${part} node --test matrix_test.mjs)
  set_tests_properties(matrix.${part} PROPERTIES PROCESSORS 6 RESOURCE_LOCK matrix-ports)
endforeach()

raftperf_tool_test(matrix.puts TIMEOUT 900
  COMMAND ${CMAKE_COMMAND} -E env RAFTPERF=$<TARGET_FILE:raftperf> node --test puts_test.mjs)
set_tests_properties(matrix.puts PROPERTIES PROCESSORS 6)
