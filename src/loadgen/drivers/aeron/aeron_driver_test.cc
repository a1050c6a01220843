// SPDX-License-Identifier: Apache-2.0
//
// The driver in a JVM of this process, against the echo without consensus. Built, as that is,
// by the target system-aeron.
#include <gtest/gtest.h>

#include <csignal>

#include "stub/stub_process.h"
#include "tests/conformance/probe.h"
#include "tests/conformance/scripted_server.h"

namespace raftperf::drivers {
namespace {

using conformance::Answer;
using conformance::Probe;
using conformance::StandInServer;

const std::filesystem::path kBuild = RAFTPERF_BUILD;

DriverConfig with_echo(DriverConfig config) {
  config.operation = load::OperationKind::kEcho;
  config.settings["class_path"] = kBuild / "aeron/lib";
  return config;
}

/// One process for all cases: starting a JVM is most of the time.
const stub::StubProcess& echo_process() {
  static const auto process = stub::StubProcess::start(kBuild / "raftperf-aeron-echo", {});
  EXPECT_TRUE(process.ok()) << process.error();
  return *process;
}

StandInServer echo_server() { return StandInServer(echo_process().endpoint()); }

class AeronHarness final : public conformance::Harness {
 public:
  [[nodiscard]] std::string name() const override { return "aeron"; }
  [[nodiscard]] conformance::Features features() const override {
    return conformance::kMultiplexes;
  }
  std::unique_ptr<conformance::Server> start_server(std::optional<Answer>, const std::string&,
                                                    std::uint32_t) override {
    return std::make_unique<StandInServer>(echo_server());
  }
  Result<DriverPtr> make_driver(const DriverConfig& config) override {
    return raftperf_driver()->create(with_echo(config));
  }
};

std::string refusal(DriverConfig config) {
  const auto driver = raftperf_driver()->create(config);
  EXPECT_FALSE(driver.ok());
  EXPECT_EQ(driver.ok() ? 0 : driver.error().find('\n'), std::string::npos);
  return driver.ok() ? "" : driver.error();
}

// The first of all tests: later ones have a JVM, and there is one in a process.
TEST(AeronDriver, SaysWhatIsMissingOrWrong) {
  DriverConfig config = with_echo({});
  config.settings["java_home"] = "/nowhere";
  EXPECT_NE(refusal(config).find("apt-get install default-jre-headless"), std::string::npos);
  config.value_size = 4;
  EXPECT_NE(refusal(config).find("--value-size 4"), std::string::npos);
  config = with_echo({});
  config.settings["window"] = "1KiB";
  EXPECT_NE(refusal(config).find("--set window"), std::string::npos);
  config.settings["media_driver"] = "both";
  EXPECT_NE(refusal(config).find("worker or thread"), std::string::npos);
  config.operation = load::OperationKind::kCompareAndSet;
  EXPECT_NE(refusal(config).find("only echo"), std::string::npos);
}

void on_signal(int) {}

TEST(AeronDriver, LeavesTheSignalsToTheProgram) {
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    ASSERT_NE(std::signal(number, on_signal), SIG_ERR);
  }
  ASSERT_TRUE(raftperf_driver()->create(with_echo({})).ok());
  for (const int number : {SIGINT, SIGTERM, SIGHUP}) {
    EXPECT_EQ(std::signal(number, SIG_DFL), on_signal) << number;
  }
}

TEST(AeronDriver, RefusesWhatIsForAnotherNodeAndNamesTheLeader) {
  AeronHarness harness;
  Probe probe(harness);
  ASSERT_TRUE(probe.connect_to(echo_server()));
  auto operations = probe.operations(3);
  operations[1].node = 1;
  ASSERT_TRUE(probe.submit_all(operations));
  ASSERT_TRUE(probe.until_completed(3));
  EXPECT_EQ(probe.reasons()[load::Reason::kOk], 2U);
  for (const load::Completion& completion : probe.completions) {
    if (completion.id == operations[1].id) {
      EXPECT_EQ(completion.outcome, load::Outcome::kRejected);
      EXPECT_EQ(completion.leader_hint, 0);
    }
  }
}

TEST(AeronDriver, WorksWithAMediaDriverOnAThreadOfItsOwn) {
  AeronHarness harness;
  Probe probe(harness);
  DriverConfig config;
  config.settings["media_driver"] = "thread";
  ASSERT_TRUE(probe.connect_to(echo_server(), config));
  EXPECT_EQ(probe.driver().wait_descriptor(), -1);
  const auto operations = probe.operations(100);
  ASSERT_TRUE(probe.submit_all(operations));
  ASSERT_TRUE(probe.until_completed(100));
  probe.expect_each_once(operations);
}

TEST(AeronDriver, PassesTheWindowToItsClient) {
  AeronHarness harness;
  Probe probe(harness);
  DriverConfig config;
  config.settings["window"] = "1GiB";  // Above the largest socket buffer that Linux can grant.
  const auto& server = echo_server();
  ::testing::internal::CaptureStderr();
  EXPECT_TRUE(probe.connect_to(server, config));
  const std::string warning = ::testing::internal::GetCapturedStderr();
  EXPECT_NE(warning.find("net.core.rmem_max=1073741824"), std::string::npos) << warning;
}

TEST(AeronDriver, TellsWhatItCost) {
  AeronHarness harness;
  Probe probe(harness);
  ASSERT_TRUE(probe.connect_to(echo_server()));
  ASSERT_TRUE(probe.submit_all(probe.operations(100)));
  ASSERT_TRUE(probe.until_completed(100));
  const TransportStats stats = probe.driver().transport();
  EXPECT_EQ(stats.frames_sent, 100U);
  EXPECT_EQ(stats.frames_received, 100U);
  EXPECT_LT(stats.sends, 100U) << "several messages share a datagram";
  EXPECT_GT(stats.sends, 0U);
  for (const char* name : {"gc_count", "gc_ms", "safepoint_count", "safepoint_ms"}) {
    EXPECT_TRUE(stats.runtime.contains(name)) << name;
  }
  EXPECT_EQ(probe.driver().request_bytes(probe.operations(1).front()), 128U);
}

[[maybe_unused]] const bool kRegistered = conformance::register_cases(
    "aeron_conformance", [] { return std::make_unique<AeronHarness>(); });

}  // namespace
}  // namespace raftperf::drivers
