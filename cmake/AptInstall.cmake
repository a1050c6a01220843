# Makes tools/apt-install a string literal, which src/host/packages.cc sends to a fleet's machines.
set(apt_install ${CMAKE_SOURCE_DIR}/tools/apt-install)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${apt_install})
file(READ ${apt_install} apt_install_text)
file(CONFIGURE OUTPUT generated/apt_install.inc CONTENT "R\"script(@apt_install_text@)script\"\n" @ONLY)

get_target_property(host_library raftperf_host ALIASED_TARGET)
if(NOT host_library)
  set(host_library raftperf_host)
endif()
target_include_directories(${host_library} PRIVATE ${CMAKE_BINARY_DIR}/generated)
