raftperf_test(scenario
  SOURCES error_rates_test.cc scenario_test.cc scenario.cc
  USES raftperf_run raftperf_loadgen
  LABELS scenario)
target_compile_definitions(scenario_test PRIVATE
  RAFTPERF_SCENARIOS="${CMAKE_CURRENT_SOURCE_DIR}")
