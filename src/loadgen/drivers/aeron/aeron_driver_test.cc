// SPDX-License-Identifier: Apache-2.0
//
// The driver in a JVM of this process, against the echo without consensus. Built, as that is,
// by the target system-aeron.
#include <gtest/gtest.h>

#include <algorithm>
#include <csignal>

#include "drivers/key_value.h"
#include "stub/stub_process.h"
#include "tests/conformance/probe.h"
#include "tests/conformance/scripted_server.h"

namespace raftperf::drivers {
namespace {

using conformance::Answer;
using conformance::Probe;
using conformance::StandInServer;
using load::OperationKind;

const std::filesystem::path kBuild = RAFTPERF_BUILD;

DriverConfig with_echo(DriverConfig config) {
  if (config.operation != OperationKind::kSet) {
    config.operation = OperationKind::kEcho;
  }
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
  /// With kSet, every driver is one of the store.
  explicit AeronHarness(OperationKind operation = OperationKind::kEcho) : operation_(operation) {}

  [[nodiscard]] std::string name() const override { return "aeron"; }
  [[nodiscard]] conformance::Features features() const override {
    return conformance::kMultiplexes;
  }
  std::unique_ptr<conformance::Server> start_server(std::optional<Answer>, const std::string&,
                                                    std::uint32_t) override {
    return std::make_unique<StandInServer>(echo_server());
  }
  Result<DriverPtr> make_driver(const DriverConfig& config) override {
    DriverConfig own = config;
    own.operation = operation_;
    return raftperf_driver()->create(with_echo(own));
  }

 private:
  OperationKind operation_;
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
  EXPECT_NE(refusal(config).find("only echo and set"), std::string::npos);
}

TEST(AeronDriver, RefusesWhatItsMessagesCannotHold) {
  const auto expect_refusal = [](const DriverConfig& config, const char* part) {
    conformance::expect_refused(raftperf_driver()->create(with_echo(config)), part);
  };
  constexpr auto kSet = OperationKind::kSet;
  expect_refusal({.reads = true}, "an echo has no reads");
  expect_refusal({.value_size = (16U << 20U) - 31}, "8 to 16777184 bytes");
  expect_refusal({.operation = kSet, .value_size = 0}, "1 to 16777160 bytes");
  expect_refusal({.operation = kSet, .value_size = (16U << 20U) - 55}, "1 to 16777160 bytes");
  expect_refusal({.operation = kSet, .key_size = 16}, "--key-size 16");
  expect_refusal({.operation = kSet, .value_size = 7, .read_values = true}, "--value-size 7");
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

/// A driver of the store. The echo returns the last put's value to every get.
class AeronStore : public testing::Test {
 protected:
  void connect(Probe& probe, DriverConfig config) {
    ASSERT_TRUE(server_.ok()) << server_.error();
    config.operation = OperationKind::kSet;
    config.reads = true;
    ASSERT_TRUE(probe.connect_to(StandInServer(server_->endpoint()), config));
  }

  static load::Operation put(Probe& probe) {
    const auto puts = probe.operations(1);
    EXPECT_TRUE(probe.submit_all(puts));
    probe.expect_completion(load::Outcome::kOk, load::Reason::kOk);
    return puts.front();
  }

  /// Sends all of the gets before it receives a reply.
  static std::vector<load::Completion> get(Probe& probe, std::uint32_t count = 1) {
    auto gets = probe.operations(count);
    for (load::Operation& each : gets) {
      each.kind = OperationKind::kGet;
    }
    EXPECT_TRUE(probe.submit_all(gets));
    EXPECT_TRUE(probe.until_completed(count));
    probe.expect_each_once(gets);
    return std::exchange(probe.completions, {});
  }

  Result<stub::StubProcess> server_ = stub::StubProcess::start(kBuild / "raftperf-aeron-echo", {});
  AeronHarness harness_{OperationKind::kSet};
  Probe probe_{harness_};
};

TEST_F(AeronStore, AGetFindsNothingOrThePutsValue) {
  ASSERT_NO_FATAL_FAILURE(connect(probe_, {.value_size = 16, .read_values = true}));
  EXPECT_TRUE(get(probe_).at(0).missing);
  load::Operation written = put(probe_);
  const load::Completion found = get(probe_).at(0);
  EXPECT_EQ(found.outcome, load::Outcome::kOk);
  EXPECT_FALSE(found.missing);
  EXPECT_EQ(found.value, written.value);
  EXPECT_EQ(probe_.driver().request_bytes(written), 128U);
  written.kind = OperationKind::kGet;
  EXPECT_EQ(probe_.driver().request_bytes(written), 96U);

  Probe digests(harness_);
  ASSERT_NO_FATAL_FAILURE(connect(digests, {.value_size = 16, .digests_values = true}));
  std::string value(16, '\0');
  load::write_payload(written, std::as_writable_bytes(std::span(value)));
  EXPECT_EQ(get(digests).at(0).value, digest_of(value, value.size()));

  Probe shorter(harness_);
  ASSERT_NO_FATAL_FAILURE(connect(shorter, {.value_size = 8, .read_values = true}));
  EXPECT_NE(get(shorter).at(0).value, written.value) << "it is not a value of this size";
}

TEST_F(AeronStore, ValuesBeyondTheMemoryOfOnePollArriveWhole) {
  // With a thread of its own, the media driver keeps receiving while a poll copies the values.
  for (const char* where : {"worker", "thread"}) {
    Probe probe(harness_);
    ASSERT_NO_FATAL_FAILURE(connect(
        probe,
        {.value_size = 600'001, .settings = {{"media_driver", where}}, .read_values = true}));
    const load::Operation written = put(probe);
    const auto found = get(probe, 40);
    EXPECT_EQ(std::ranges::count(found, written.value, &load::Completion::value), 40) << where;
  }
}

TEST_F(AeronStore, TheLargestValuePassesButNotToAClientOfSmallOnes) {
  ASSERT_NO_FATAL_FAILURE(connect(probe_, {.value_size = (16U << 20U) - 56, .read_values = true}));
  const load::Operation written = put(probe_);
  EXPECT_EQ(get(probe_).at(0).value, written.value);

  Probe small(harness_);
  ASSERT_NO_FATAL_FAILURE(connect(small, {}));
  const load::Completion refused = get(small).at(0);
  EXPECT_EQ(refused.outcome, load::Outcome::kRejected);
  EXPECT_EQ(refused.reason, load::Reason::kError);
  EXPECT_EQ(small.driver().transport().protocol_errors, 0U);
}

[[maybe_unused]] const bool kStoreRegistered = conformance::register_cases(
    "aeron_store_conformance", [] { return std::make_unique<AeronHarness>(OperationKind::kSet); });

[[maybe_unused]] const bool kRegistered = conformance::register_cases(
    "aeron_conformance", [] { return std::make_unique<AeronHarness>(); });

}  // namespace
}  // namespace raftperf::drivers
