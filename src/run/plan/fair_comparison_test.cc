// SPDX-License-Identifier: Apache-2.0
//
// The rules of systems/README.md, as far as a plan shows them. The conformance checks observe the
// rest.
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "plan/admission_limit.h"
#include "plan/plan_for_test.h"
#include "plan/plan_load.h"

namespace raftperf::run {
namespace {

using namespace planning;

/// The plan for nodes that the run starts, from a program that is only required to exist.
Plan started(const std::string& system, Words words) {
  words.insert(words.end(), {"--on", "fleet"});
  Place place = kHere;
  place.is_dry_run = true;
  return plan_words(system, words, place).value();
}

TEST(FairComparison, EveryLibraryHasTheSameIntervalAndALogInMemory) {
  int libraries = 0;
  const auto catalogue = cluster::SystemCatalogue::scan(".");
  for (const cluster::SystemDescriptor& system : catalogue.value().systems) {
    for (const auto& [name, durability] : system.durability) {
      EXPECT_EQ(durability.forgets_log, name == "no-log") << system.name;
    }
    if (system.is_library) {
      ++libraries;
      EXPECT_EQ(system.knobs.at(system.snapshots.interval).default_value, "100000") << system.name;
      EXPECT_EQ(system.durability.at("memory").medium, cluster::DataMedium::kTmpfs) << system.name;
      EXPECT_EQ(system.profiles.at("uniform").request_bytes.value_or(64), 64) << system.name;
    }
  }
  EXPECT_GE(libraries, 11);
}

TEST(FairComparison, OnlyAUniformRunOnItsOwnNodesChangesTheProtocol) {
  const Plan uniform = started("openraft", {"--profile", "uniform", "--rate", "100000"});
  EXPECT_EQ(uniform.protocol, "wire");
  EXPECT_EQ(uniform.status_protocol.protocol, "wire");
  EXPECT_EQ(uniform.servers->server_flags, (Words{"--protocol", "wire"}));
  EXPECT_EQ(uniform.load.outstanding, 10'000U) << "400 is the limit of HTTP";
  EXPECT_EQ(started("openraft", {}).protocol, "http");
  EXPECT_EQ(plan("openraft", {"--profile", "uniform"}).value().protocol, "http");
}

TEST(FairComparison, ALibraryTakesAStateAndAJvmGetsRoomForIt) {
  const Words state{"--state-size", "256MiB"};
  EXPECT_EQ(started("raft-rs", state).load.state_bytes, 256U << 20U);
  EXPECT_EQ(started("sofajraft", state).start.knobs.at("heap"), "1536MiB");
  EXPECT_EQ(started("ratis", {"--state-size", "1MiB", "--set", "heap=2GiB"}).start.knobs.at("heap"),
            "2GiB");
  EXPECT_FALSE(started("sofajraft", {}).start.knobs.contains("heap"));
}

TEST(FairComparison, AClassWithoutALogIsRecordedAsSuchWhateverItsName) {
  const std::string file = fmt::format("{}forgetful-{}.toml", testing::TempDir(), ::getpid());
  std::ofstream(file) << "extends = 'raft-rs'\ndurability.memory.forgets_log = true\n";
  const Plan own = started(file, {"--durability", "memory"});
  std::filesystem::remove(file);
  EXPECT_EQ(own.start.durability, "memory");
  EXPECT_EQ(own.durability, "no-log");
  EXPECT_EQ(started("raft-rs", {}).durability, "memory");
}

TEST(FairComparison, NothingLargeIsPreallocatedOnTmpfs) {
  EXPECT_EQ(started("sofajraft", {}).start.knobs.at("preallocate"), "off");
  EXPECT_EQ(started("sofajraft", {"--set", "preallocate=on"}).start.knobs.at("preallocate"), "on");
  EXPECT_FALSE(started("sofajraft", {"--durability", "fsync"}).start.knobs.contains("preallocate"));
}

TEST(FairComparison, TheRustServersGetAllCoresOfAFleet) {
  for (const char* system : {"openraft", "raft-rs"}) {
    EXPECT_EQ(started(system, {}).start.knobs.at("threads"), "8");
  }
}

TEST(FairComparison, EveryWireServerAdmitsTheSameNumberOfRequests) {
  const auto catalogue = cluster::SystemCatalogue::scan(".");
  for (const cluster::SystemDescriptor& system : catalogue.value().systems) {
    if (system.is_library && system.name != "aeron") {
      EXPECT_EQ(admission_limit(started(system.name, {"--profile", "uniform"})), 4096U)
          << system.name;
    }
  }
}

TEST(FairComparison, EveryJvmThatARunStartsIsWarmedUp) {
  const auto warmup_of = [](const std::string& system, const Words& option = {}) {
    Options options;
    EXPECT_TRUE(option.empty() || options.give(option.at(0), option.at(1)).ok());
    warm_up_a_jvm(options, system, kHere);
    return options.text("warmup");
  };
  for (const char* system : {"aeron", "ratis", "sofajraft", "zookeeper"}) {
    EXPECT_EQ(warmup_of(system), "auto") << system;
  }
  EXPECT_EQ(warmup_of("aeron", {"on", "fleet"}), "auto");
  EXPECT_EQ(warmup_of("aeron", {"warmup", "10s"}), "10s");
  EXPECT_EQ(warmup_of("zookeeper", {"nodes", "127.0.0.1:2181"}), "10s");
  EXPECT_EQ(warmup_of("etcd"), "10s");
}

TEST(FairComparison, AClosedLoopIsAdmittedWholeUnlessTheUserSetsALimit) {
  EXPECT_EQ(admission_limit(started("libraft", {"--threads", "9000"})), 9000U);
  EXPECT_EQ(admission_limit(started("libraft", {"--threads", "9000", "--set", "pending_max=5"})),
            5U);
}

}  // namespace
}  // namespace raftperf::run
