raftperf_sources(sources tests)
file(GLOB kinds CONFIGURE_DEPENDS kinds/*.cc)
raftperf_library(fault SOURCES ${sources} ${kinds} USES raftperf_results)
raftperf_test(fault SOURCES ${tests} USES raftperf_fault)
# The relay handles every packet between nodes. gcc crashes if it uses the -Og precompiled header.
set_source_files_properties(relay.cc TARGET_DIRECTORY raftperf_fault
  PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O2> SKIP_PRECOMPILE_HEADERS ON)
