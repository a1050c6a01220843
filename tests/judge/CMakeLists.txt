raftperf_test(judge_scenario
  SOURCES scenario_test.cc simulation_test.cc
  USES raftperf_results
  LABELS scenario)
target_compile_definitions(judge_scenario_test PRIVATE
  RAFTPERF_JUDGE_SCENARIOS="${CMAKE_CURRENT_SOURCE_DIR}")
