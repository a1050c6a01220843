raftperf_test(tidy SOURCES tidy_test.cc USES raftperf_common)
target_compile_definitions(tidy_test PRIVATE RAFTPERF_ROOT="${CMAKE_SOURCE_DIR}")
raftperf_tool_test(tidy.layers COMMAND node --test layers_test.mjs)
raftperf_tool_test(tidy.libraries COMMAND ${CMAKE_COMMAND} -E env BUILD=${CMAKE_BINARY_DIR} node --test libraries_test.mjs)
