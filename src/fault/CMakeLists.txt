raftperf_layer(fault USES raftperf_cluster raftperf_record)
# The relay handles every packet between nodes. gcc crashes if it uses the -Og precompiled header.
set_source_files_properties(relay.cc PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O2>
  SKIP_PRECOMPILE_HEADERS ON)
