// SPDX-License-Identifier: Apache-2.0
//
// Stands for raftperf in the tests of src/nodes/cluster: keeps the nodes that it, or a test,
// starts; and starts some, says so in one line, and waits to be killed.
//
//   raftperf-cluster-tool host keep FOLDER
//   raftperf-cluster-tool FILE PORT run|keep KNOB
#include <fmt/format.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>
#include <filesystem>
#include <string>

#include "cluster/cluster.h"
#include "cluster/host_main.h"

namespace {

using namespace raftperf::cluster;  // NOLINT: a program of forty lines

volatile std::sig_atomic_t interrupted = 0;

}  // namespace

int main(int argc, char** argv) {
  const std::filesystem::path program = std::filesystem::read_symlink("/proc/self/exe");
  if (std::string(argv[1]) == "host") {
    return host_main(argc - 2, argv + 2, program);
  }
  ::signal(SIGINT, [](int) { interrupted = 1; });
  const auto system = load_system(argv[1]);
  auto cluster = Cluster::open(*system, {.program = program, .build = program.parent_path()},
                               Cluster::Purpose::kStart, [] { return interrupted != 0; });
  const bool is_run = std::string(argv[3]) == "run";
  const auto running = cluster->start({.port_base = static_cast<std::uint16_t>(std::stoi(argv[2])),
                                       .knobs = {{"bad", argv[4]}},
                                       .is_for_one_run = is_run});
  fmt::print("{}\n", running ? "up" : "error " + running.error());
  std::fflush(stdout);
  while (running && is_run && interrupted == 0) {
    ::usleep(10'000);
  }
  return running ? 0 : 3;
}
