// SPDX-License-Identifier: Apache-2.0
//
// raftperf-microbench [null | wire | scale | instructions | pace | profile | memory | peers [etcd]]
// [--benchmark_...]: what the load generator costs. Without a word: null and wire. `profile
// HOST:PORT` is one row of wire against a raftperf-stub that runs already, for a profiler. `peers`:
// beside other load generators, on HTTP or on etcd. `instructions [--rewrite]`: how many an
// operation takes, against validation/instructions.txt. `pace`: what real-time priority does to
// servers on the same cores; `taskset` says which cores. `cost [http | protocols | witness]`: the
// tables of docs/VALIDATION.md.
#include <benchmark/benchmark.h>

#include <string>

#include "validation/bench.h"

int main(int argc, char** argv) {
  benchmark::Initialize(&argc, argv);
  const std::string what = argc > 1 ? argv[1] : "";
  if (what == "memory") {
    return raftperf::bench::print_memory_table() ? 0 : 1;
  }
  if (what == "peers") {
    const bool on_etcd = argc > 2 && argv[2] == std::string("etcd");
    return (on_etcd ? raftperf::bench::print_etcd_peers() : raftperf::bench::print_http_peers())
               ? 0
               : 1;
  }
  if (what == "cost") {
    return raftperf::bench::print_cost_tables(argc > 2 ? argv[2] : "") ? 0 : 1;
  }
  if (what == "scale") {
    return raftperf::bench::print_scale_table() ? 0 : 1;
  }
  if (what == "pace") {
    return raftperf::bench::print_pace_table() ? 0 : 1;
  }
  if (what == "profile") {
    return raftperf::bench::run_profile_row(argc > 2 ? argv[2] : "") ? 0 : 1;
  }
  if (what == "instructions") {
    return raftperf::bench::check_instructions(argc > 2 && argv[2] == std::string("--rewrite"));
  }
  if (what == "instructions-of") {
    return argc == 4 && raftperf::bench::run_counted(argv[2], argv[3]) ? 0 : 1;
  }
  if (what != "wire") {
    benchmark::RunSpecifiedBenchmarks();
  }
  return what == "null" || raftperf::bench::print_wire_table() ? 0 : 1;
}
