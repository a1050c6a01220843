# raftperf_plugin(name): the driver raftperf_driver_<name> as raftperf-driver-<name>.so, built with
# the system.
function(raftperf_plugin name)
  set(driver raftperf_driver_${name})
  target_link_libraries(${driver} PUBLIC raftperf_loadgen_private)
  add_library(raftperf-driver-${name} MODULE $<TARGET_OBJECTS:${driver}>)
  target_link_libraries(raftperf-driver-${name} PRIVATE ${driver})
  set_target_properties(raftperf-driver-${name} PROPERTIES
    PREFIX "" LINKER_LANGUAGE CXX LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
  set_target_properties(${driver} raftperf-driver-${name} PROPERTIES EXCLUDE_FROM_ALL ON)
endfunction()

# A protocol's directory adds its driver with raftperf_hot, or as a plug-in. Its registry entry and
# its control traffic are added with raftperf_cold, and are part of the tool in either case.
raftperf_cold(addresses.cc driver.cc protocol.cc status_probe.cc status_source.cc)

file(GLOB lists CONFIGURE_DEPENDS */CMakeLists.txt)
foreach(list ${lists})
  cmake_path(GET list PARENT_PATH directory)
  add_subdirectory(${directory})
endforeach()

if(RAFTPERF_TESTS)
  set(plugin_dir ${CMAKE_BINARY_DIR}/tests/plugins)
  foreach(plugin good old failing empty without)
    string(TOUPPER ${plugin} upper)
    add_library(plugin_${plugin}_for_test MODULE EXCLUDE_FROM_ALL
      ${CMAKE_SOURCE_DIR}/tests/conformance/plugin.cc)
    target_compile_definitions(plugin_${plugin}_for_test PRIVATE PLUGIN_${upper})
    target_link_libraries(plugin_${plugin}_for_test PRIVATE raftperf_loadgen raftperf_loadgen_private)
    raftperf_compile_with(plugin_${plugin}_for_test raftperf_headers)
    set_target_properties(plugin_${plugin}_for_test PROPERTIES
      PREFIX "" OUTPUT_NAME raftperf-driver-${plugin} LIBRARY_OUTPUT_DIRECTORY ${plugin_dir})
    list(APPEND plugins plugin_${plugin}_for_test)
  endforeach()
  raftperf_test(registry SOURCES registry_test.cc USES raftperf_loadgen)
  target_compile_definitions(registry_test PRIVATE RAFTPERF_TEST_PLUGINS="${plugin_dir}")
  add_dependencies(registry_test ${plugins})
endif()

raftperf_test(probes SOURCES addresses_test.cc http/http_client_test.cc key_value_test.cc status_probe_test.cc
  USES raftperf_loadgen)
