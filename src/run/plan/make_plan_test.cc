// SPDX-License-Identifier: Apache-2.0
#include "plan/make_plan.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "plan/plan_for_test.h"

namespace raftperf::run {
namespace {

using namespace planning;

TEST(PlanSession, ARateMakesAnOpenLoop) {
  EXPECT_EQ(plan("sim", {"--rate", "5000"})->load.mode, load::LoadMode::kOpen);
  EXPECT_EQ(recorded("sim", "mode", {"--rate", "5000"}), "open by default");
  EXPECT_EQ(plan("sim", {"--threads", "5"})->load.mode, load::LoadMode::kClosed);
  EXPECT_EQ(recorded("sim", "mode"), "closed by default");
}

TEST(PlanSession, RefusesWhatTheOtherLoopHas) {
  EXPECT_EQ(error_of("sim", {"--mode", "closed", "--rate", "10"}),
            "--rate requires --mode open; example: --mode open --rate 5000");
  EXPECT_EQ(error_of("sim", {"--rate", "10", "--threads", "10"}),
            "--threads requires --mode closed; in an open loop --max-inflight limits the requests "
            "in flight");
  for (const OptionSpec& spec : record::all_options()) {
    if (spec.loop == OptionSpec::Loop::kOpen && spec.name != "rate") {
      const std::string flag = fmt::format("--{}", spec.name);
      EXPECT_TRUE(error_of("sim", {flag, std::string(spec.type.example)}).starts_with(flag));
    }
  }
}

TEST(PlanSession, ARateMayChangeDuringTheRun) {
  const auto schedule = [](const Words& words) { return plan("sim", words)->load.schedule; };
  EXPECT_FALSE(schedule({"--rate", "5k"}).is_changing());
  const auto ramp = schedule({"--rate", "1k..20k"});
  ASSERT_EQ(ramp.changes.size(), 1U);
  EXPECT_EQ(ramp.rate.per_second(), 1000) << "of the warm-up";
  EXPECT_EQ(ramp.highest_rate().per_second(), 20'000);
  EXPECT_EQ(schedule({"--rate", "1k,2k,5k"}).changes.size(), 3U);
  EXPECT_EQ(recorded("sim", "max_inflight", {"--rate", "1k..50k"}), "5000 by default");
  EXPECT_EQ(error_of("sim", {"--rate", "1k,2k,5k,10k"}),
            "--rate 1k,2k,5k,10k: 4 steps of whole seconds, all equally long, do not fit into a "
            "measurement of 30 s; example: --measure 32s");
}

TEST(PlanSession, AFileOfInstantsTakesThePlaceOfARate) {
  const std::string file =
      std::filesystem::temp_directory_path() / fmt::format("raftperf-plan-{}.txt", ::getpid());
  std::ofstream(file) << "0.5\n1.5\n2.5\n";
  const auto session = plan("sim", {"--arrival", file});
  ASSERT_TRUE(session.ok()) << session.error();
  EXPECT_EQ(session->load.mode, load::LoadMode::kOpen);
  EXPECT_EQ(session->load.schedule.recorded->size(), 3U);
  EXPECT_EQ(recorded("sim", "warmup", {"--arrival", file}), "0s by default");
  EXPECT_EQ(recorded("sim", "measure", {"--arrival", file}), "3s by default");
  EXPECT_EQ(recorded("sim", "measure", {"--arrival", file, "--warmup", "1s"}), "2s by default");
  EXPECT_TRUE(error_of("sim", {"--arrival", file, "--rate", "5"}).starts_with("--rate: "));
  EXPECT_TRUE(error_of("sim", {"--arrival", file, "--burst", "5"}).starts_with("--burst: "));
  EXPECT_NE(error_of("sim", {"--arrival", file, "--mode", "closed"}), "");
  EXPECT_NE(error_of("sim", {"--arrival", file, "--warmup", "9s"}).find("no recorded operation"),
            std::string::npos);
  std::filesystem::remove(file);
  EXPECT_EQ(error_of("sim", {"--arrival", "poison"}),
            "--arrival poison: No such file or directory; did you mean 'poisson'?");
}

TEST(PlanSession, RefusesAValueSizeThatNoRequestWouldHave) {
  const std::string why = " has no payload; example: --profile uniform --value-size 5000";
  EXPECT_EQ(error_of("libraft", {"--value-size", "5000", "--profile", "native"}),
            "--value-size: the operation of libraft in profile native has no payload; example: "
            "--profile kv --value-size 5000");
  EXPECT_EQ(error_of("static-http", {"--value-size", "5000"}),
            "--value-size: the operation of static-http in profile native" + why);
  const Words uniform{"--profile", "uniform", "--value-size", "5000"};
  for (const char* system : {"libraft", "static-http", "openraft"}) {
    EXPECT_EQ(plan(system, uniform)->load.workload.value_size, 5000U);
  }
  EXPECT_EQ(error_of("openraft", {"--value-size", "5000"}), "") << "its own operation sets a value";
}

TEST(PlanSession, RefusesReadsWhereThereIsNothingToRead) {
  const Words reads{"--reads", "80%"};
  for (const char* system : {"sim", "libraft", "openraft", "openraft-wire", "etcd"}) {
    EXPECT_EQ(plan(system, reads)->load.workload.read_percent, 80U) << system;
  }
  EXPECT_TRUE(plan("braft", {"--reads", "80%", "--overwrite-keys", "on"}).ok());
  EXPECT_EQ(plan("aeron", {"--reads", "80%", "--overwrite-keys", "on"})->profile, "kv");
  EXPECT_EQ(error_of("static-http", reads), "--reads: static-http has no reads");
  EXPECT_EQ(error_of("libraft", {"--reads", "80%", "--profile", "uniform"}),
            "--reads: libraft has no reads in profile uniform; example: --profile kv --reads "
            "80%");
  EXPECT_EQ(error_of("libraft", {"--reads", "0%", "--profile", "uniform"}), "");
}

}  // namespace

}  // namespace raftperf::run
