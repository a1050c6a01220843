// SPDX-License-Identifier: Apache-2.0
//
// The rules of systems/README.md, as far as a plan shows them. Admission observes the rest.
#include <gtest/gtest.h>

#include <algorithm>

#include "plan/admission_limit.h"
#include "plan/plan_for_test.h"

namespace raftperf::run {
namespace {

using namespace planning;

/// Of nodes that the run starts, from a program that is only required to exist.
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

TEST(FairComparison, AReleasedDescriptionWithoutALogIsRecordedAsSuch) {
  const Plan old = started("tests/releases/67e7a605/systems/raft-rs", {"--durability", "memory"});
  EXPECT_EQ(old.start.durability, "memory");
  EXPECT_EQ(old.durability, "no-log");
  EXPECT_EQ(started("raft-rs", {}).durability, "memory");
}

TEST(FairComparison, NothingLargeIsPreallocatedOnTmpfs) {
  EXPECT_EQ(started("sofajraft", {}).start.knobs.at("preallocate"), "off");
  EXPECT_EQ(started("sofajraft", {"--set", "preallocate=on"}).start.knobs.at("preallocate"), "on");
  EXPECT_FALSE(started("sofajraft", {"--durability", "fsync"}).start.knobs.contains("preallocate"));
}

TEST(FairComparison, ABuildOfTheLastReleaseGetsOnlyTheOptionsThatItHas) {
  const auto names_of = [](const Plan& planned) {
    Words names;
    const auto knobs = cluster::resolve_knobs(*planned.servers, planned.start.knobs);
    for (const auto& [name, value] : knobs.value()) {
      names.push_back(name);
    }
    return names;
  };
  Words released = names_of(started("tests/releases/67e7a605/systems/raft-rs", {}));
  EXPECT_EQ(names_of(started("raft-rs", {"--executable", "/bin/sh"})), released);
  EXPECT_GT(names_of(started("raft-rs", {})).size(), released.size());
  released.insert(released.begin(), "batch_append");
  EXPECT_EQ(names_of(started("raft-rs", {"--executable", "/bin/sh", "--set", "batch_append=on"})),
            released);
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

TEST(FairComparison, AClosedLoopIsAdmittedWholeUnlessTheUserSetsALimit) {
  EXPECT_EQ(admission_limit(started("libraft", {"--threads", "9000"})), 9000U);
  EXPECT_EQ(admission_limit(started("libraft", {"--threads", "9000", "--set", "pending_max=5"})),
            5U);
}

}  // namespace
}  // namespace raftperf::run
