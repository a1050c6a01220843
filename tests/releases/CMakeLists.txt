# The plug-in source of each release must build against the current headers.
set(plugin_dir ${CMAKE_BINARY_DIR}/tests/released-plugins)
raftperf_test(released_plugins SOURCES plugins_test.cc USES raftperf_drivers)
target_compile_definitions(released_plugins_test PRIVATE RAFTPERF_TEST_PLUGINS="${plugin_dir}")
foreach(release 050dc33 b0910d5)
  add_library(plugin_${release} MODULE EXCLUDE_FROM_ALL ${release}/plugin.cc)
  target_link_libraries(plugin_${release} PRIVATE raftperf_driver_tcp)
  target_compile_options(plugin_${release} PRIVATE -O0)
  set_target_properties(plugin_${release} PROPERTIES
    PREFIX "" OUTPUT_NAME raftperf-driver-${release} LIBRARY_OUTPUT_DIRECTORY ${plugin_dir})
  add_dependencies(released_plugins_test plugin_${release})
endforeach()
