// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_check.h"

#include <gtest/gtest.h>

#include "config/system_descriptor.h"
#include "plan/plan_for_test.h"
#include "plan/plan_write_check.h"
#include "plan/run_keys.h"

namespace raftperf::run {
namespace {

using namespace planning;

Words with_any_fault(Words words = {}) {
  words.insert(words.end(), {"--fault", "exec:/bin/sh@1s", "--overwrite-keys", "on"});
  return words;
}

TEST(PlanCheck, AFaultBringsTheCheckOfEveryWriteInTheSameProtocol) {
  for (const auto& [system, proof] :
       {std::pair("libraft", WriteProof::kChains), std::pair("braft", WriteProof::kChains),
        std::pair("openraft", WriteProof::kLedger), std::pair("etcd", WriteProof::kKeys),
        std::pair("zookeeper", WriteProof::kKeys), std::pair("consul", WriteProof::kKeys)}) {
    SCOPED_TRACE(system);
    const Plan plain = plan(system, {"--overwrite-keys", "on"}).value();
    const Plan faulty = plan(system, with_any_fault()).value();
    EXPECT_EQ(plain.load.check, HistoryCheck::kOff);
    EXPECT_EQ(faulty.load.check, HistoryCheck::kWrites);
    EXPECT_EQ(write_proof(faulty), proof);
    EXPECT_EQ(faulty.load.has_key_per_write(), proof == WriteProof::kKeys);
    EXPECT_EQ(faulty.profile, "native");
    EXPECT_EQ(faulty.protocol, plain.protocol);
  }
  EXPECT_EQ(recorded("etcd", "check", with_any_fault()), "writes by system");
  EXPECT_EQ(recorded("etcd", "check"), "off by default");
}

TEST(PlanCheck, TheOptionChangesNoProtocolEither) {
  EXPECT_EQ(plan("libraft", {"--check", "writes"}).value().profile, "uniform");
  for (const char* system : {"openraft", "braft"}) {
    EXPECT_EQ(plan(system, with_any_fault({"--check", "writes"})).value().profile, "native");
  }
}

TEST(PlanCheck, TheUsersOptionsWinAndTheRunSaysWhatWouldCheck) {
  const auto way = [](const char* system, const Words& words) {
    const Plan planned = plan(system, with_any_fault(words)).value();
    EXPECT_EQ(planned.load.check, HistoryCheck::kOff);
    return planned.way_to_check;
  };
  EXPECT_EQ(way("etcd", {"--check", "off"}), "--check writes checks every write");
  EXPECT_EQ(way("etcd", {"--keys", "10"}), "every write can be checked without --keys");
  EXPECT_EQ(way("libraft", {"--verify", "off"}), "every write can be checked without --verify off");
  EXPECT_EQ(way("etcd", {"--profile", "transaction"}), "--profile native can check every write");
  EXPECT_EQ(way("static-http", {}), "");
}

TEST(PlanKeys, OfAnotherClusterAreOverwrittenOnlyWithPermission) {
  EXPECT_EQ(error_of("braft", {}),
            "--nodes: profile native of braft has no key prefix, and would overwrite data of this "
            "cluster; allow that with --overwrite-keys on");
  EXPECT_EQ(error_of("braft", {"--overwrite-keys", "on"}), "");
  EXPECT_EQ(error_of("braft", {"--profile", "uniform"}), "");
}

TEST(PlanKeys, ThatCannotBeDeletedHaveOnePrefixForAllRuns) {
  drivers::DriverConfig driver = plan("openraft", {}).value().load.driver;
  EXPECT_EQ(assign_key_prefix("http", "raftperf", driver), "raftperf/");
  EXPECT_NE(error_of("openraft", {"--state-size", "1MiB"}).find("could not delete it"),
            std::string::npos);
}

TEST(ShippedSystems, GiveEveryBuildTheSameKnobs) {
  const auto catalogue = cluster::SystemCatalogue::scan(".");
  ASSERT_TRUE(catalogue.ok() && !catalogue->systems.empty());
  for (cluster::SystemDescriptor system : catalogue->systems) {
    const auto shipped = cluster::resolve_knobs(system, {}).value();
    system.has_own_build = true;
    EXPECT_EQ(cluster::resolve_knobs(system, {}).value(), shipped) << system.name;
  }
}

}  // namespace
}  // namespace raftperf::run
