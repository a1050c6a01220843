raftperf_layer(analysis USES raftperf_conclude TEST_USES raftperf_check)
# A search evaluates these grids after each trial, and the tests simulate thousands of searches.
set_source_files_properties(edge_fit.cc hold_fit.cc PROPERTIES
  COMPILE_OPTIONS -O2 SKIP_PRECOMPILE_HEADERS ON SKIP_UNITY_BUILD_INCLUSION ON)
