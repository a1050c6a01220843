raftperf_cold(aeron_protocol.cc)

# A plug-in, built with the system (systems/aeron). It needs jni.h to be compiled and finds a
# JVM when it runs.
find_program(RAFTPERF_JAVAC javac HINTS ENV JAVA_HOME PATH_SUFFIXES bin)
if(NOT RAFTPERF_JAVAC)
  return()
endif()
file(REAL_PATH ${RAFTPERF_JAVAC} javac)  # CMake's FindJNI misses Debian's folders
cmake_path(GET javac PARENT_PATH bin)
cmake_path(GET bin PARENT_PATH java_home)

raftperf_library(driver_aeron FAST
  SOURCES aeron_driver.cc java_client.cc
  USES raftperf_loadgen raftperf_common fmt::fmt ${CMAKE_DL_LIBS})
target_include_directories(raftperf_driver_aeron SYSTEM PUBLIC 
  ${java_home}/include ${java_home}/include/linux)

raftperf_plugin(aeron)
