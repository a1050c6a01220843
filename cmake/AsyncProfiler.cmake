# The target async-profiler: what --flamegraph loads into a JVM (Apache-2.0), from Maven Central.
# Only that option needs it, so a build without Maven or without the download goes on. This file is
# also the script that the target runs.
if(NOT CMAKE_SCRIPT_MODE_FILE)
  add_custom_target(async-profiler VERBATIM COMMAND ${CMAKE_COMMAND} -DBUILD=${CMAKE_BINARY_DIR}
    -DPROCESSOR=${CMAKE_SYSTEM_PROCESSOR} -P ${CMAKE_CURRENT_LIST_FILE})
  return()
endif()

set(version 4.6)
set(sha256 a5d3d9f4582c2033fa9db518046e73ef97219801f3e7542b82e3e09261ebe493)
set(dir ${BUILD}/_deps/async-profiler)
set(jar ${dir}/async-profiler-${version}.jar)
set(library ${BUILD}/raftperf-async-profiler.so)
set(platform_x86_64 linux-x64)
set(platform_aarch64 linux-arm64)
find_program(MAVEN mvn)
if((EXISTS ${jar} AND EXISTS ${library}) OR NOT MAVEN OR NOT platform_${PROCESSOR})
  return()
endif()

file(MAKE_DIRECTORY ${dir})
set(ENV{MAVEN_OPTS} "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC $ENV{MAVEN_OPTS}")  # It runs for seconds.
execute_process(WORKING_DIRECTORY ${dir} OUTPUT_VARIABLE output ERROR_VARIABLE output
  COMMAND ${MAVEN} --batch-mode --quiet dependency:copy -DoutputDirectory=${dir}
    -Dartifact=tools.profiler:async-profiler:${version})
if(NOT EXISTS ${jar})
  message(WARNING "async-profiler, which --flamegraph needs, could not be fetched: ${output}")
  return()
endif()
file(SHA256 ${jar} actual)
if(NOT actual STREQUAL sha256)
  file(REMOVE ${jar})
  message(FATAL_ERROR "${jar} has sha256 ${actual}, expected ${sha256}")
endif()
file(ARCHIVE_EXTRACT INPUT ${jar} DESTINATION ${dir} PATTERNS ${platform_${PROCESSOR}}/*)
file(COPY_FILE ${dir}/${platform_${PROCESSOR}}/libasyncProfiler.so ${library})
