# raftperf_plugin(name): the driver raftperf_driver_<name> as raftperf-driver-<name>.so, built with
# the system.
function(raftperf_plugin name)
  set(driver raftperf_driver_${name})
  add_library(raftperf-driver-${name} MODULE $<TARGET_OBJECTS:${driver}>)
  target_link_libraries(raftperf-driver-${name} PRIVATE ${driver})
  set_target_properties(raftperf-driver-${name} PROPERTIES
    PREFIX "" LINKER_LANGUAGE CXX LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
  set_target_properties(${driver} raftperf-driver-${name} PROPERTIES EXCLUDE_FROM_ALL ON)
endfunction()

add_subdirectory(tcp)
add_subdirectory(baidu)
add_subdirectory(grpc)
add_subdirectory(http)
add_subdirectory(sim)
add_subdirectory(wire)
add_subdirectory(aeron)
add_subdirectory(zookeeper)

raftperf_library(drivers FAST
  SOURCES driver.cc
  USES raftperf_driver_baidu raftperf_driver_grpc raftperf_driver_http raftperf_driver_sim
       raftperf_driver_wire ${CMAKE_DL_LIBS})

if(RAFTPERF_TESTS)
  set(plugin_dir ${CMAKE_BINARY_DIR}/tests/plugins)
  foreach(plugin good old failing empty without)
    string(TOUPPER ${plugin} upper)
    add_library(plugin_${plugin}_for_test MODULE EXCLUDE_FROM_ALL
      ${CMAKE_SOURCE_DIR}/tests/conformance/plugin.cc)
    target_compile_definitions(plugin_${plugin}_for_test PRIVATE PLUGIN_${upper})
    target_link_libraries(plugin_${plugin}_for_test PRIVATE raftperf_driver_sim)
    set_target_properties(plugin_${plugin}_for_test PROPERTIES
      PREFIX "" OUTPUT_NAME raftperf-driver-${plugin} LIBRARY_OUTPUT_DIRECTORY ${plugin_dir})
    list(APPEND plugins plugin_${plugin}_for_test)
  endforeach()
  raftperf_test(registry SOURCES registry_test.cc USES raftperf_drivers)
  target_compile_definitions(registry_test PRIVATE RAFTPERF_TEST_PLUGINS="${plugin_dir}")
  add_dependencies(registry_test ${plugins})
endif()

raftperf_library(probes SOURCES status_probe.cc http/http_probe.cc zookeeper/zookeeper_probe.cc
  USES raftperf_host raftperf_wire PkgConfig::HTTPLIB)
raftperf_test(probes SOURCES status_probe_test.cc USES raftperf_cluster_fixture)
if(TARGET probes_test)
  add_dependencies(probes_test raftperf-fake-server raftperf-cluster-tool)
endif()
