// SPDX-License-Identifier: Apache-2.0
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "cli/measure.h"
#include "config/system_descriptor.h"

namespace raftperf::cli {
namespace {

using Words = std::vector<std::string>;

const Place kHere{.executable = {}, .build = "no-such-build", .root = "."};

/// With the address of a cluster that is never asked.
Result<Plan> plan(const std::string& system, Words words) {
  if (system != "sim") {
    words.insert(words.begin(), {"--nodes", "127.0.0.1:9100"});
  }
  return plan_words(system, words, kHere);
}

std::string error_of(const std::string& system, const Words& words) {
  const auto planned = plan(system, words);
  return planned ? "" : planned.error();
}

std::string recorded(const std::string& system, const std::string& name, const Words& words = {}) {
  const auto session = plan(system, words);
  EXPECT_TRUE(session.ok()) << session.error();
  const auto option = std::find_if(session->options.begin(), session->options.end(),
                                   [&](const auto& each) { return each.name == name; });
  return option->value + " by " + option->source;
}

TEST(PlanSession, ARateMakesAnOpenLoop) {
  EXPECT_EQ(plan("sim", {"--rate", "5000"})->plan.mode, load::LoadMode::kOpen);
  EXPECT_EQ(recorded("sim", "mode", {"--rate", "5000"}), "open by default");
  EXPECT_EQ(plan("sim", {"--threads", "5"})->plan.mode, load::LoadMode::kClosed);
  EXPECT_EQ(recorded("sim", "mode"), "closed by default");
}

TEST(PlanSession, RefusesWhatTheOtherLoopHas) {
  EXPECT_EQ(error_of("sim", {"--mode", "closed", "--rate", "10"}),
            "--rate belongs to --mode open; example: --mode open --rate 5000");
  EXPECT_EQ(error_of("sim", {"--rate", "10", "--threads", "10"}),
            "--threads belongs to --mode closed; in an open loop --max-inflight limits what is "
            "unanswered");
  for (const OptionSpec& spec : record::all_options()) {
    if (spec.loop == OptionSpec::Loop::kOpen && spec.name != "rate") {
      const std::string flag = fmt::format("--{}", spec.name);
      EXPECT_TRUE(error_of("sim", {flag, std::string(spec.type.example)}).starts_with(flag));
    }
  }
}

TEST(PlanSession, ARateMayChangeDuringTheRun) {
  const auto schedule = [](const Words& words) { return plan("sim", words)->plan.schedule; };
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
  EXPECT_EQ(session->plan.mode, load::LoadMode::kOpen);
  EXPECT_EQ(session->plan.schedule.recorded->size(), 3U);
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

TEST(PlanSession, RefusesWhatTheSimulatedServerWouldIgnore) {
  for (const OptionSpec& spec : record::all_options()) {
    if (spec.scope != OptionSpec::Scope::kLoad && spec.concerns_run() && spec.name != "set") {
      const std::string flag = fmt::format("--{}", spec.name);
      EXPECT_EQ(error_of("sim", {flag, std::string(spec.type.example)}),
                flag + ": sim is a simulated server, and no cluster");
    }
  }
}

TEST(PlanSession, RefusesAValueSizeThatNoRequestWouldHave) {
  const std::string why = " has no payload; example: --profile uniform --value-size 5000";
  EXPECT_EQ(error_of("libraft", {"--value-size", "5000"}),
            "--value-size: the operation of libraft in profile native" + why);
  EXPECT_EQ(error_of("static-http", {"--value-size", "5000"}),
            "--value-size: the operation of static-http in profile native" + why);
  const Words uniform{"--profile", "uniform", "--value-size", "5000"};
  for (const char* system : {"libraft", "static-http", "openraft"}) {
    EXPECT_EQ(plan(system, uniform)->plan.workload.value_size, 5000U);
  }
  EXPECT_EQ(error_of("openraft", {"--value-size", "5000"}), "") << "its own operation sets a value";
}

TEST(PlanSession, RefusesReadsWhereThereIsNothingToRead) {
  const Words reads{"--reads", "80%"};
  for (const char* system : {"sim", "libraft", "openraft", "openraft-wire", "braft", "etcd"}) {
    EXPECT_EQ(plan(system, reads)->plan.workload.read_percent, 80U) << system;
  }
  EXPECT_EQ(error_of("aeron", reads), "--reads: aeron has no reads");
  EXPECT_EQ(error_of("static-http", reads), "--reads: static-http has no reads");
  EXPECT_EQ(error_of("libraft", {"--reads", "80%", "--profile", "uniform"}),
            "--reads: libraft has no reads in profile uniform; example: --profile native --reads "
            "80%");
  EXPECT_EQ(error_of("libraft", {"--reads", "0%", "--profile", "uniform"}), "");
}

TEST(PlanSession, LeavesOutConnectionsWhereTheyMeanNothing) {
  EXPECT_EQ(recorded("libraft", "connections"), "4 by default");
  EXPECT_EQ(recorded("static-http", "connections"), " by system");
  EXPECT_EQ(error_of("static-http", {"--connections", "8"}),
            "--connections: the http driver has as many as operations may be in flight");
}

TEST(PlanSession, ReadsNodesLeaderAndFaultInFull) {
  for (const char* text : {"host", "host:", ":1", "a:1,", "a:0", "a:70000", "a:1,,b:2"}) {
    const std::string error = error_of("libraft", {"--nodes", text});
    EXPECT_TRUE(error.starts_with("--nodes: ")) << error;
    EXPECT_NE(error.find("example"), std::string::npos) << error;
  }
  for (const char* text : {"node", "node-1", "nodex", "Any", "leader", "node1"}) {
    EXPECT_EQ(error_of("libraft", {"--leader", text}),
              fmt::format("--leader '{}': any, or one of node0 to node0; example: node0", text));
  }
  for (const char* text : {"kill-leader", "kill-leader@", "kill@5s", "stop-leader@5s"}) {
    EXPECT_TRUE(
        error_of("libraft", {"--fault", text}).starts_with(fmt::format("--fault '{}'", text)));
  }
  EXPECT_NE(error_of("libraft", {"--fault", "kill-laeder@5s"}).find("did you mean 'kill-leader'?"),
            std::string::npos);
  EXPECT_EQ(
      error_of("libraft", {"--fault", "stop-leader@5s+500ms"}),
      "--fault: the nodes of --nodes cannot be stopped: raftperf has not started them on this "
      "machine");
}

// A leader that cannot be moved is still expected where the user wants it.
TEST(PlanSession, ExpectsTheLeaderWhereItWasAskedFor) {
  EXPECT_EQ(plan("libraft", {})->leader_wanted, std::nullopt);
  EXPECT_EQ(plan("aeron", {"--leader", "node0"})->leader_wanted, 0);
  EXPECT_EQ(plan("aeron", {"--leader", "any"})->leader_wanted, std::nullopt);
  EXPECT_EQ(plan("static-http", {})->leader_wanted, std::nullopt);
}

// Before anything is started: the build folder of these tests has no server to start.
TEST(PlanSession, ChecksEveryKnobOfEverySystem) {
  const auto refusal = [](const std::string& system, const std::string& set) {
    const auto planned = plan_words(system, {"--set", set}, kHere);
    return planned ? "" : planned.error();
  };
  const auto catalogue = cluster::SystemCatalogue::scan(".");
  ASSERT_TRUE(catalogue.ok()) << catalogue.error();
  EXPECT_TRUE(catalogue->broken.empty());
  std::size_t knobs = 0;
  for (const cluster::SystemDescriptor& system : catalogue->systems) {
    for (const auto& [name, knob] : system.knobs) {
      ++knobs;
      const bool is_text = knob.range.kind == ValueType::Kind::kText;
      for (const std::string& value :
           is_text ? Words{} : Words{"", "neither", "-7", "99999999999999999999"}) {
        const std::string error = refusal(system.name, name + "=" + value);
        EXPECT_TRUE(error.starts_with(fmt::format("--set: {}: '{}'", name, value)))
            << system.name << " " << name << "=" << value << ": " << error;
      }
    }
  }
  EXPECT_GT(knobs, 40U);
  EXPECT_EQ(refusal("braft", "pipeline=0"),
            "--set: pipeline: '0': a whole number from 1 to 1024; example: 4");
  EXPECT_EQ(
      refusal("libraft", "heartbeat=2s"),
      "--set: heartbeat '2s': must be less than election_timeout, and election_timeout is 1s");
  EXPECT_NE(refusal("openraft", "heartbeat=500ms").find("election_timeout/2"), std::string::npos);
}

}  // namespace
}  // namespace raftperf::cli
