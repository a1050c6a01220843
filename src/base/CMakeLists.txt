raftperf_sources(sources tests)
list(FILTER sources EXCLUDE REGEX "/arguments.cc$")
raftperf_library(base FAST SOURCES ${sources}
  COLD cpu_quota.cc date_time.cc error.cc json_input.cc json_text.cc machine_cpu.cc number_lists.cc numbers.cc superseded.cc
    table.cc temporary_directory.cc units.cc)
# The only place that includes CLI11.
raftperf_library(arguments SOURCES arguments.cc USES CLI11::CLI11 fmt::fmt)
raftperf_test(base SOURCES ${tests} USES raftperf_base)
