# Makes tools/apt-install a string literal, which src/nodes/host/packages.cc sends to a fleet's machines.
set(apt_install ${CMAKE_SOURCE_DIR}/tools/apt-install)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${apt_install})
file(READ ${apt_install} apt_install_text)
file(CONFIGURE OUTPUT generated/apt_install.inc CONTENT "R\"script(@apt_install_text@)script\"\n" @ONLY)

target_include_directories(raftperf_nodes PRIVATE ${CMAKE_CURRENT_BINARY_DIR}/generated)
