// SPDX-License-Identifier: Apache-2.0
//
// What becomes of operations.
#include <gtest/gtest.h>
#include <poll.h>

#include <algorithm>
#include <set>

#include "tests/conformance/kernel_timestamps.h"
#include "tests/conformance/probe.h"

namespace raftperf::drivers::conformance {
namespace {

using load::OperationKind;
using load::Outcome;
using load::Reason;

void completes_each_once(Harness& harness, std::uint32_t count) {
  const DriverConfig config{.connections = 2, .in_flight_max = count};
  START(server, probe, Answer{}, config);
  for (int round = 0; round < 3; ++round) {
    probe.completions.clear();
    const auto operations = probe.operations(count);
    ASSERT_TRUE(probe.submit_all(operations));
    ASSERT_TRUE(probe.until_completed(count));
    probe.expect_each_once(operations);
    EXPECT_EQ(probe.reasons()[Reason::kOk], count);
  }
  probe.driver().poll();
  EXPECT_EQ(probe.completions.size(), count);
}
void completes_one(Harness& harness) { completes_each_once(harness, 1); }
void completes_a_hundred(Harness& harness) { completes_each_once(harness, 100); }
void completes_all_slots(Harness& harness) { completes_each_once(harness, 4096); }

void completes_compare_and_set(Harness& harness) {
  const DriverConfig config{.operation = OperationKind::kCompareAndSet};
  START(server, probe, Answer{}, config);
  const auto operations = probe.operations(100);
  ASSERT_TRUE(probe.submit_all(operations));
  ASSERT_TRUE(probe.until_completed(100));
  probe.expect_each_once(operations);
  if (harness.has(kScripted)) {
    for (const Request& request : server->requests()) {
      EXPECT_EQ(request.value, operations.at(request.key).value);
    }
  }
}

/// Half of the operations read what the others write.
std::vector<load::Operation> mixed(Probe& probe, std::uint32_t count) {
  auto operations = probe.operations(count);
  for (std::uint32_t i = 0; i < count; i += 2) {
    operations[i].kind = OperationKind::kGet;
  }
  return operations;
}

void completes_reads_among_writes(Harness& harness) {
  const DriverConfig config{.operation = OperationKind::kCompareAndSet, .reads = true};
  START(server, probe, Answer{}, config);
  const auto operations = mixed(probe, 100);
  ASSERT_TRUE(probe.submit_all(operations));
  ASSERT_TRUE(probe.until_completed(100));
  probe.expect_each_once(operations);
  EXPECT_EQ(probe.reasons()[Reason::kOk], 100U) << "a key that is missing is an answer";
  if (!harness.has(kScripted)) {
    return;
  }
  std::uint64_t bytes = 0;
  for (const load::Operation& operation : operations) {
    bytes += probe.driver().request_bytes(operation);
  }
  EXPECT_EQ(server->bytes_received(), bytes);
  const auto requests = server->requests();
  ASSERT_EQ(requests.size(), 100U);
  for (const Request& request : requests) {
    const load::Operation& operation = operations.at(request.key);
    EXPECT_EQ(request.value, operation.kind == OperationKind::kGet ? 0 : operation.value);
  }
}

void reports_a_read_that_is_refused(Harness& harness) {
  const DriverConfig config{.operation = OperationKind::kCompareAndSet, .reads = true};
  START(server, probe, (Answer{.kind = Answering::kNotLeader}), config);
  ASSERT_TRUE(probe.submit_all(mixed(probe, 10)));
  ASSERT_TRUE(probe.until_completed(10));
  EXPECT_EQ(probe.reasons()[Reason::kNotLeader], 10U) << "no node answers a read by itself";
}

void takes_answers_in_any_order(Harness& harness) {
  START(server, probe, std::nullopt, DriverConfig{});
  const auto operations = probe.operations(100);
  ASSERT_TRUE(probe.submit_all(operations));
  ASSERT_TRUE(probe.until([&] { return server->requests().size() == 100; }));
  EXPECT_TRUE(probe.completions.empty());
  auto requests = server->requests();
  std::reverse(requests.begin(), requests.end());
  std::rotate(requests.begin(), requests.begin() + 30, requests.end());
  server->answer(requests, Answer{});
  ASSERT_TRUE(probe.until_completed(100));
  probe.expect_each_once(operations);
  EXPECT_EQ(probe.reasons()[Reason::kOk], 100U) << "none was lost";
}

void reports_mismatch_with_the_value(Harness& harness) {
  const DriverConfig config{.operation = OperationKind::kCompareAndSet};
  const Answer answer{.kind = Answering::kMismatch, .value = 0xFEDCBA9876543210};
  START(server, probe, answer, config);
  ASSERT_TRUE(probe.submit_all(probe.operations(1)));
  ASSERT_TRUE(probe.until_completed(1));
  EXPECT_EQ(probe.completions[0].outcome, Outcome::kOk) << "it is committed";
  EXPECT_EQ(probe.completions[0].reason, Reason::kMismatch);
  if (harness.has(kScripted)) {
    EXPECT_EQ(probe.completions[0].value, answer.value);
  }
}

void expect_rejected(Harness& harness, const Answer& answer, Reason reason) {
  const auto server = harness.start_server(answer, "127.0.0.1", 0);
  const auto other = harness.start_server(answer, "127.0.0.1", 1);
  ASSERT_NE(server, nullptr);
  ASSERT_NE(other, nullptr);
  Probe probe(harness);
  // Both, since a protocol may name the leader by its address.
  const auto connected =
      probe.connect({.nodes = {server->endpoint(), other->endpoint()}, .in_flight_max = 16});
  ASSERT_TRUE(connected.ok()) << connected.error();
  const auto operations = probe.operations(10);
  ASSERT_TRUE(probe.submit_all(operations));
  ASSERT_TRUE(probe.until_completed(10));
  probe.expect_each_once(operations);
  for (const load::Completion& completion : probe.completions) {
    EXPECT_EQ(completion.outcome, Outcome::kRejected);
    EXPECT_EQ(completion.reason, reason);
    EXPECT_EQ(completion.leader_hint, answer.hint);
  }
}
void reports_not_leader_with_a_hint(Harness& harness) {
  expect_rejected(harness, {.kind = Answering::kNotLeader, .hint = 1}, Reason::kNotLeader);
}
void reports_not_leader_without_a_hint(Harness& harness) {
  expect_rejected(harness, {.kind = Answering::kNotLeader}, Reason::kNotLeader);
}
void reports_busy(Harness& harness) {
  expect_rejected(harness, {.kind = Answering::kBusy}, Reason::kBusy);
}
void reports_error(Harness& harness) {
  expect_rejected(harness, {.kind = Answering::kError}, Reason::kError);
}

// What the server does not read must end up with the load generator, not in a queue without end.
void pushes_back(Harness& harness) {
  const DriverConfig config{.in_flight_max = 256, .value_size = 256 * 1024};
  START(server, probe, Answer{}, config);
  server->freeze(true);
  const auto operations = probe.operations(256);
  std::span<const load::Operation> rest = operations;
  // More than any kernel's buffers hold is offered; a while without progress is the end.
  for (int idle = 0; idle < 20 && !rest.empty(); ++idle) {
    const std::size_t taken = probe.submit(rest);
    rest = rest.subspan(taken);
    idle = taken > 0 ? 0 : idle;
    probe.poll_once();
  }
  EXPECT_FALSE(rest.empty()) << "64 MiB were taken by a server that reads nothing";
  EXPECT_TRUE(probe.completions.empty());
  server->freeze(false);
  ASSERT_TRUE(probe.submit_all(rest));
  ASSERT_TRUE(probe.until_completed(256));
  probe.expect_each_once(operations);
  const auto requests = server->requests();
  ASSERT_EQ(requests.size(), 256U);
  for (std::size_t i = 0; i < requests.size(); ++i) {
    EXPECT_EQ(requests[i].value, operations[i].value) << "one lane, so in order";
  }
}

void counts_bytes_as_the_server_does(Harness& harness) {
  for (const std::uint32_t value_size : {1U, 64U, 1000U}) {
    const DriverConfig config{.value_size = value_size};
    START(server, probe, Answer{}, config);
    const auto operations = probe.operations(50);
    ASSERT_TRUE(probe.submit_all(operations));
    ASSERT_TRUE(probe.until_completed(50));
    std::uint64_t expected = 0;
    for (const load::Operation& operation : operations) {
      expected += probe.driver().request_bytes(operation);
    }
    EXPECT_EQ(server->bytes_received(), expected);
  }
}

void names_itself(Harness& harness) {
  START(server, probe, Answer{}, DriverConfig{});
  EXPECT_EQ(probe.driver().name(), harness.name());
}

void keeps_lanes_on_one_connection(Harness& harness) {
  const DriverConfig config{.connections = 3};
  START(server, probe, Answer{}, config);
  std::set<std::size_t> used;
  for (std::uint32_t lane = 0; lane < 6; ++lane) {
    const std::size_t before = server->requests().size();
    const auto operations = probe.operations(20, lane);
    ASSERT_TRUE(probe.submit_all(operations));
    ASSERT_TRUE(probe.until([&] { return server->requests().size() == before + 20; }));
    const auto requests = server->requests();
    used.insert(requests[before].connection);
    for (std::size_t i = 0; i < 20; ++i) {
      EXPECT_EQ(requests[before + i].connection, requests[before].connection);
      EXPECT_EQ(requests[before + i].value, operations[i].value) << "in order";
    }
  }
  EXPECT_EQ(used.size(), 3U) << "lanes spread over the connections";
}

void counts_its_transport(Harness& harness) {
  START(server, probe, Answer{}, DriverConfig{});
  const auto before = probe.driver().transport();
  EXPECT_EQ(before.connections_live, before.connections_asked);
  EXPECT_GE(before.connections_asked, 1U);
  EXPECT_EQ(before.frames_sent, 0U) << "greetings are not operations";
  ASSERT_TRUE(probe.submit_all(probe.operations(100)));
  ASSERT_TRUE(probe.until_completed(100));
  const auto after = probe.driver().transport();
  EXPECT_EQ(after.frames_sent, 100U);
  EXPECT_EQ(after.frames_received, 100U);
  EXPECT_GE(after.sends, 1U);
  EXPECT_GE(after.receives, 1U);
  EXPECT_EQ(after.protocol_errors, 0U);
  EXPECT_EQ(after.trouble, "");
  if (harness.has(kMultiplexes | kStream)) {
    EXPECT_EQ(after.sends, 1U) << "what one submit puts on one connection leaves together";
  }
}

/// An answer is read after it came, here at the latest `seen`.
void dates_answers_when_they_come(Harness& harness) {
  const KernelTimestamps kernel;
  if (!kernel.available()) {
    GTEST_SKIP() << "needs a kernel that timestamps received TCP data";
  }
  START(server, probe, std::nullopt, DriverConfig{});
  ASSERT_TRUE(probe.submit_all(probe.operations(1)));
  ASSERT_TRUE(probe.until([&] { return !server->requests().empty(); }));
  const load::TimePoint before = std::chrono::steady_clock::now();
  server->answer(server->requests(), Answer{});
  pollfd waiting{.fd = probe.driver().wait_descriptor(), .events = POLLIN, .revents = 0};
  ASSERT_EQ(::poll(&waiting, 1, 100'000), 1);
  const load::TimePoint seen = std::chrono::steady_clock::now();
  ASSERT_TRUE(probe.until_completed(1));
  const load::Arrival arrival = probe.last_arrival.value();
  ASSERT_TRUE(arrival.dated());
  EXPECT_GE(arrival.time() + std::chrono::microseconds{1}, before);
  EXPECT_LE(arrival.time(), seen);
  EXPECT_GE(arrival.read(), seen);
}

constexpr Case kCases[] = {
    {"completes_one", completes_one},
    {"completes_a_hundred", completes_a_hundred},
    {"completes_all_slots", completes_all_slots},
    {"completes_compare_and_set", completes_compare_and_set, kCompareAndSet},
    {"completes_reads_among_writes", completes_reads_among_writes, kReads},
    {"reports_a_read_that_is_refused", reports_a_read_that_is_refused, kReads | kRejects},
    {"takes_answers_in_any_order", takes_answers_in_any_order,
     kScripted | kMultiplexes | kReorders},
    {"reports_mismatch_with_the_value", reports_mismatch_with_the_value, kCompareAndSet},
    {"reports_not_leader_with_a_hint", reports_not_leader_with_a_hint, kRejects},
    {"reports_not_leader_without_a_hint", reports_not_leader_without_a_hint, kRejects},
    {"reports_busy", reports_busy, kRejects | kBusy},
    {"reports_error", reports_error, kRejects},
    {"pushes_back", pushes_back, kScripted | kMultiplexes},
    {"counts_bytes_as_the_server_does", counts_bytes_as_the_server_does, kScripted},
    {"dates_answers_when_they_come", dates_answers_when_they_come, kScripted},
    {"names_itself", names_itself},
    {"keeps_lanes_on_one_connection", keeps_lanes_on_one_connection, kScripted | kMultiplexes},
    {"counts_its_transport", counts_its_transport},
};

}  // namespace

std::span<const Case> operation_cases() { return kCases; }

}  // namespace raftperf::drivers::conformance
