// SPDX-License-Identifier: Apache-2.0
#include "stub/node.h"

#include <gtest/gtest.h>

#include <array>
#include <map>
#include <string>

#include "stub/connection.h"

namespace raftperf::stub {
namespace {

using namespace std::chrono_literals;
using wire::Kind;
using wire::Status;

constexpr TimePoint kStart{1h};

/// A node and the requests of a client that knows no sockets.
class NodeTest : public testing::Test {
 protected:
  void make(FaultPlan faults, Identity identity = {}) {
    node_.emplace(identity, std::move(faults), counters_);
  }

  Decision append(TimePoint now = kStart) { return decide(Kind::kAppend, payload_, now); }
  Decision get(std::uint64_t key) {
    std::array<std::byte, 8> body;
    wire::store(body.data(), key);
    return decide(Kind::kGet, body, kStart);
  }
  Decision compare_and_set(const wire::CompareAndSet& request) {
    std::array<std::byte, wire::kCompareAndSetSize> body;
    wire::put(body.data(), request);
    return decide(Kind::kCompareAndSet, body, kStart);
  }
  Decision decide(Kind kind, std::span<const std::byte> body, TimePoint now) {
    return node_->decide({.kind = kind, .correlation_id = ++id_, .body = body}, now);
  }
  Status transfer(std::int32_t to) {
    std::array<std::byte, 4> body;
    wire::store(body.data(), to);
    std::vector<std::byte> out;
    node_->answer_control({.kind = Kind::kTransferLeader, .body = body}, kStart, out);
    return wire::parse_frame(out).frame.status;
  }

  std::array<std::byte, 5> payload_{std::byte{1}, std::byte{2}};
  std::uint64_t id_ = 0;
  Counters counters_;
  std::optional<Node> node_;
};

TEST_F(NodeTest, AppliesAndKeepsTheChecksumOfTheSpecification) {
  make({}, {.node = 2, .leader = 2, .run_token = 9});
  EXPECT_EQ(append().answer.value, 1U);
  EXPECT_EQ(append().answer.value, 2U);
  const wire::CompareAndSet write{.key = 5, .expected = 0, .desired = 7};
  EXPECT_EQ(compare_and_set(write).answer.status, Status::kOk);
  const Decision failed = compare_and_set(write);
  EXPECT_EQ(failed.action, Action::kServe);
  EXPECT_EQ(failed.answer.status, Status::kMismatch);
  EXPECT_EQ(failed.answer.value, 7U);
  EXPECT_EQ(get(5).answer.value, 7U);
  EXPECT_EQ(get(6).answer.value, 0U);

  const wire::NodeStatus status = node_->status(kStart);
  EXPECT_EQ(status.node, 2);
  EXPECT_EQ(status.role, wire::Role::kLeader);
  EXPECT_EQ(status.leader, 2);
  EXPECT_EQ(status.run_token, 9U);
  EXPECT_EQ(status.operation_count, 4U);
  EXPECT_EQ(status.applied_index, 4U);
  EXPECT_EQ(status.checksum,
            2 * wire::mix_append(payload_) + 2 * wire::mix_compare_and_set(write, 7));
  EXPECT_EQ(counters_.applied, 4U);
  EXPECT_EQ(counters_.received, 6U);
  EXPECT_EQ(counters_.received_gets, 2U);
}

TEST_F(NodeTest, AKeySetBackToZeroIsZero) {
  make({});
  compare_and_set({.key = 1, .expected = 0, .desired = 3});
  compare_and_set({.key = 1, .expected = 3, .desired = 0});
  EXPECT_EQ(get(1).answer.value, 0U);
  EXPECT_EQ(compare_and_set({.key = 1, .expected = 0, .desired = 0}).answer.status, Status::kOk);
}

TEST_F(NodeTest, RefusedAndDroppedOperationsAreNotApplied) {
  make({.drop_every = 2, .error_every = 3, .busy_every = 5});
  for (const Action action : {Action::kServe, Action::kDrop, Action::kRefuse, Action::kDrop,
                              Action::kRefuse, Action::kDrop, Action::kServe}) {
    EXPECT_EQ(append().action, action);
  }
  EXPECT_EQ(node_->status(kStart).operation_count, 2U);
  EXPECT_EQ(counters_.dropped, 3U);
}

TEST_F(NodeTest, HeldAndClosedOperationsAreApplied) {
  make({.hold_every = 2, .apply_then_close_every = 3});
  for (const Action action : {Action::kServe, Action::kHold, Action::kClose, Action::kHold}) {
    EXPECT_EQ(append().action, action);
  }
  EXPECT_EQ(node_->status(kStart).operation_count, 4U);
  EXPECT_EQ(counters_.held, 2U);
  EXPECT_EQ(counters_.closed_without_answer, 1U);
}

TEST_F(NodeTest, AcknowledgedWithoutApplyLooksApplied) {
  make({.ack_without_apply_every = 1});
  EXPECT_EQ(append().answer.value, 1U);
  EXPECT_EQ(append().answer.value, 1U);
  const Decision write = compare_and_set({.key = 1, .expected = 0, .desired = 3});
  EXPECT_EQ(write.answer.status, Status::kOk);
  EXPECT_EQ(write.answer.value, 3U);
  EXPECT_EQ(get(1).answer.value, 0U);
  EXPECT_EQ(node_->status(kStart).operation_count, 0U);
  EXPECT_EQ(node_->status(kStart).checksum, 0U);
  EXPECT_EQ(counters_.acknowledged_without_apply, 3U);
}

TEST_F(NodeTest, AForcedMismatchCountsAndChangesNothing) {
  make({.mismatch_every = 2});
  const wire::CompareAndSet first{.key = 1, .expected = 0, .desired = 3};
  const wire::CompareAndSet second{.key = 1, .expected = 3, .desired = 4};
  EXPECT_EQ(compare_and_set(first).answer.status, Status::kOk);
  const Decision forced = compare_and_set(second);
  EXPECT_EQ(forced.answer.status, Status::kMismatch);
  EXPECT_EQ(forced.answer.value, 3U);
  EXPECT_EQ(node_->status(kStart).operation_count, 2U);
  EXPECT_EQ(node_->status(kStart).checksum,
            wire::mix_compare_and_set(first, 3) + wire::mix_compare_and_set(second, 3));
}

TEST_F(NodeTest, TransferChangesWhoIsSaidToLead) {
  make({});
  const std::uint64_t term = node_->status(kStart).term;
  EXPECT_EQ(transfer(2), Status::kOk);
  EXPECT_EQ(node_->status(kStart).role, wire::Role::kFollower);
  EXPECT_EQ(node_->status(kStart).leader, 2);
  EXPECT_EQ(node_->status(kStart).term, term + 1);
  const Decision redirected = append();
  EXPECT_EQ(redirected.action, Action::kRefuse);
  EXPECT_EQ(redirected.answer.status, Status::kNotLeader);
  EXPECT_EQ(redirected.answer.hint, 2);
  EXPECT_EQ(transfer(2), Status::kOk);
  EXPECT_EQ(node_->status(kStart).term, term + 1) << "to whom leads already is no change";
  EXPECT_EQ(transfer(-2), Status::kError);
  EXPECT_EQ(transfer(0), Status::kOk);
  EXPECT_EQ(append().action, Action::kServe);
}

TEST_F(NodeTest, WindowsCountFromTheFirstOperation) {
  make({.not_leader_windows = {{.at = 1s, .length = 1s}}, .not_leader_hint = 1});
  EXPECT_FALSE(node_->elapsed(kStart).has_value());
  EXPECT_EQ(append(kStart).action, Action::kServe);
  EXPECT_EQ(append(kStart + 1s).answer.hint, 1);
  EXPECT_EQ(node_->status(kStart + 1s).role, wire::Role::kFollower);
  EXPECT_EQ(node_->status(kStart + 1s).leader, 1);
  EXPECT_EQ(append(kStart + 2s).action, Action::kServe);
  EXPECT_EQ(node_->elapsed(kStart + 2s), 2s);
}

TEST_F(NodeTest, AnswersAreWrittenAndCountedByStatus) {
  make({.error_every = 2, .busy_every = 3});
  std::vector<std::byte> out;
  for (int i = 0; i < 6; ++i) {
    node_->write(append().answer, Protocol::kWire, out);
  }
  EXPECT_EQ(counters_.answered, (std::array<std::uint64_t, 5>{2, 0, 0, 1, 3}));
  std::span<const std::byte> rest = out;
  for (std::uint64_t id = 1; id <= 6; ++id) {
    const wire::Parsed parsed = wire::parse_frame(rest);
    ASSERT_EQ(parsed.result, wire::ParseResult::kFrame) << parsed.reason;
    EXPECT_EQ(parsed.frame.correlation_id, id);
    rest = rest.subspan(parsed.frame_size);
  }
  EXPECT_TRUE(rest.empty());
}

std::span<const std::byte> bytes(std::string_view text) {
  return std::as_bytes(std::span(text.data(), text.size()));
}

wire::ServerSession::Consumed consume_http(std::string_view text,
                                           std::vector<wire::Frame>& requests) {
  return Connection({}, {}, {}, Protocol::kHttp)
      .consume(bytes(text), [&](const wire::Frame& frame) {
        requests.push_back(frame);
        return wire::After::kContinue;
      });
}

TEST(Http, EveryWholeRequestButAStatusIsAnAppend) {
  const std::string post = "POST /write HTTP/1.1\r\ncontent-length: 3\r\nA: b\r\n\r\nabc";
  const std::string text = post + "HEAD / HTTP/1.1\r\n\r\nGET /raftperf/status HTTP/1.1\r\n\r\n" +
                           post.substr(0, post.size() - 1);
  std::vector<wire::Frame> requests;
  const auto consumed = consume_http(text, requests);
  EXPECT_EQ(consumed.bytes, text.size() - post.size() + 1) << "the last one is not whole";
  EXPECT_FALSE(consumed.close);
  ASSERT_EQ(requests.size(), 3U);
  EXPECT_EQ(requests[0].kind, Kind::kAppend);
  EXPECT_EQ(requests[0].body.size(), 3U);
  EXPECT_EQ(requests[1].kind, Kind::kAppend);
  EXPECT_EQ(requests[1].correlation_id, 1U) << "HEAD";
  Counters counters;
  std::vector<std::byte> out;
  Node({}, {}, counters, http_ok("")).answer_control(requests[2], kStart, out);
  const std::string_view said(reinterpret_cast<const char*>(out.data()), out.size());
  EXPECT_TRUE(said.starts_with("HTTP/1.1 404")) << said;
}

TEST(Http, WhatIsTooLongIsRefused) {
  std::vector<wire::Frame> none;
  EXPECT_TRUE(consume_http(std::string(70'000, 'x'), none).close);
  EXPECT_TRUE(consume_http("PUT / HTTP/1.1\r\nContent-Length: 99999999999\r\n\r\n", none).close);
}

TEST(Http, AnswersSayWhyAndHeadHasNoBody) {
  const auto said = [](const Answer& answer) {
    std::vector<std::byte> out;
    append_http(out, answer, http_ok("201"));
    return std::string(reinterpret_cast<const char*>(out.data()), out.size());
  };
  EXPECT_TRUE(said({}).starts_with("HTTP/1.1 201 OK\r\n"));
  EXPECT_TRUE(said({.to = {.correlation_id = 1}}).ends_with("Content-Length: 64\r\n\r\n"));
  EXPECT_TRUE(said({.status = Status::kBusy, .error = "full"}).ends_with(R"({"error":"full"})"));
}

// Else a client could send 2 GiB on a connection and no more.
TEST(Http2, WhatWasReadMayBeSentAgain) {
  constexpr std::size_t kFrame = 16384;
  const std::vector<std::byte> payload(kFrame);
  const auto preface = bytes(net::http2::kPreface);
  std::vector<std::byte> received(preface.begin(), preface.end());
  for (std::size_t i = 0; i < (1U << 20U) / kFrame; ++i) {
    net::http2::put_frame(received, net::http2::Type::kData, 0, 1, payload);
  }
  Connection connection({}, {}, {});
  connection.consume(received, [](const wire::Frame&) { return wire::After::kContinue; });
  std::vector<std::byte> said;
  net::http2::put_greeting(said);
  net::http2::put_window(said, 1U << 20U);
  EXPECT_EQ(connection.out(), said);
}

TEST(ServiceTimes, WithoutAPlanAnswersAreDueAtOnce) {
  ServiceTimes times({});
  EXPECT_TRUE(times.immediate());
  EXPECT_EQ(times.serve(kStart), kStart);
}

TEST(ServiceTimes, DelayIsThatOfInfinitelyManyServers) {
  ServiceTimes times({.delay = 1ms});
  EXPECT_FALSE(times.immediate());
  for (int i = 0; i < 10; ++i) {
    EXPECT_EQ(times.serve(kStart), kStart + 1ms);
  }
  EXPECT_EQ(times.refuse(kStart), kStart + 1ms);
}

TEST(ServiceTimes, CapacityServesInOrderOfArrival) {
  ServiceTimes times({.service = Service::kCapacity, .capacity_micro_hertz = 100'000'000});
  EXPECT_EQ(times.serve(kStart), kStart + 10ms);
  EXPECT_EQ(times.serve(kStart), kStart + 20ms);
  EXPECT_EQ(times.serve(kStart + 5ms), kStart + 30ms);
  EXPECT_EQ(times.refuse(kStart + 5ms), kStart + 5ms) << "a refusal waits for no server";
  EXPECT_EQ(times.serve(kStart + 1s), kStart + 1s + 10ms) << "an idle server saves nothing up";
}

// An interval cut to whole nanoseconds would be 0.04 % too fast at this rate.
TEST(ServiceTimes, CapacityStaysExact) {
  for (const std::uint64_t per_second : {3U, 7U, 700'000U, 1'500'000U}) {
    ServiceTimes times(
        {.service = Service::kCapacity, .capacity_micro_hertz = per_second * 1'000'000});
    TimePoint last;
    for (std::uint64_t i = 0; i < per_second; ++i) {
      last = times.serve(kStart);
    }
    EXPECT_EQ(last, kStart + 1s) << per_second;
  }
}

// At half of the capacity, a pause of 100 ms delays (100 - 10) / (1 - 0.5) ms of load by over 10
// ms.
TEST(ServiceTimes, APauseDelaysAsManyOperationsAsQueueingTheorySays) {
  for (const char* pause : {"2s:100ms", "10000ops:100ms"}) {
    ServiceTimes times(
        {.service = Service::kFixed, .service_time = 100us, .pause = parse_pause(pause).value()});
    int delayed = 0;
    for (int i = 0; i < 55'000; ++i) {
      const TimePoint arrival = kStart + i * 200us;
      delayed += times.serve(arrival) - arrival > 10ms ? 1 : 0;
    }
    EXPECT_NEAR(delayed, 5 * 900, 10) << pause;
  }
  EXPECT_FALSE(ServiceTimes({.pause = {.period = 1s, .length = 1ms}}).immediate());
}

TEST(ServiceTimes, FixedAddsTheDelayAfterTheService) {
  ServiceTimes times({.service = Service::kFixed, .service_time = 2ms, .delay = 1ms});
  EXPECT_EQ(times.serve(kStart), kStart + 3ms);
  EXPECT_EQ(times.serve(kStart), kStart + 5ms);
}

TEST(ServiceTimes, ExponentialHasItsMeanAndVariance) {
  ServiceTimes times({.service = Service::kExponential, .service_time = 1ms, .seed = 7});
  constexpr int kCount = 200'000;
  double sum = 0;
  double squares = 0;
  for (int i = 0; i < kCount; ++i) {
    // Each arrives long after the one before, so that what is left is its service time.
    const TimePoint arrival = kStart + i * 1s;
    const auto ms = std::chrono::duration<double, std::milli>(times.serve(arrival) - arrival);
    ASSERT_GE(ms.count(), 0);
    sum += ms.count();
    squares += ms.count() * ms.count();
  }
  const double mean = sum / kCount;
  EXPECT_NEAR(mean, 1.0, 0.01);
  EXPECT_NEAR(squares / kCount - mean * mean, 1.0, 0.05);
}

TEST(ServiceTimes, ASeedRepeatsItsServiceTimes) {
  const auto draw = [](std::uint64_t seed) {
    ServiceTimes times({.service = Service::kExponential, .service_time = 1ms, .seed = seed});
    std::vector<TimePoint> due(100);
    for (TimePoint& time : due) {
      time = times.serve(kStart);
    }
    EXPECT_TRUE(std::is_sorted(due.begin(), due.end()));
    return due;
  };
  EXPECT_EQ(draw(1), draw(1));
  EXPECT_NE(draw(1), draw(2));
}

TEST(AnswerQueue, KeepsItsOrderWhileItGrowsAndWraps) {
  AnswerQueue queue;
  std::uint64_t pushed = 0;
  std::uint64_t popped = 0;
  for (int round = 0; round < 100; ++round) {
    for (int i = 0; i < 1'000; ++i, ++pushed) {
      queue.push({.due = kStart + std::chrono::nanoseconds(pushed),
                  .connection = {},
                  .answer = {.to = {.correlation_id = pushed}}});
    }
    for (int i = 0; i < 700; ++i, ++popped) {
      ASSERT_EQ(queue.front().answer.to.correlation_id, popped);
      queue.pop();
    }
  }
  EXPECT_EQ(queue.size(), pushed - popped);
  for (; !queue.empty(); queue.pop(), ++popped) {
    ASSERT_EQ(queue.front().answer.to.correlation_id, popped);
  }
  EXPECT_EQ(popped, pushed);
}

std::map<Fault, int> count(Faults faults, int operations, Kind kind = Kind::kAppend) {
  std::map<Fault, int> counts;
  for (int i = 0; i < operations; ++i) {
    ++counts[faults.next(kind, 0s)];
  }
  return counts;
}

TEST(Faults, WithoutAPlanNothingGoesWrong) {
  EXPECT_EQ(count(Faults{{}}, 100), (std::map<Fault, int>{{Fault::kNone, 100}}));
}

TEST(Faults, EveryNHitsMultiplesOfN) {
  Faults faults({.drop_every = 3});
  for (int number = 1; number <= 9; ++number) {
    EXPECT_EQ(faults.next(Kind::kGet, 0s), number % 3 == 0 ? Fault::kDrop : Fault::kNone);
  }
  EXPECT_EQ(count(Faults({.busy_every = 1}), 7), (std::map<Fault, int>{{Fault::kBusy, 7}}));
}

TEST(Faults, WhereTwoMeetTheFirstWins) {
  EXPECT_EQ(count(Faults({.drop_every = 2, .error_every = 3}), 12),
            (std::map<Fault, int>{{Fault::kDrop, 6}, {Fault::kError, 2}, {Fault::kNone, 4}}));
  EXPECT_EQ(count(Faults({.drop_every = 7,
                          .hold_every = 5,
                          .apply_then_close_every = 4,
                          .ack_without_apply_every = 3,
                          .error_every = 2,
                          .busy_every = 1}),
                  420),
            (std::map<Fault, int>{{Fault::kDrop, 60},
                                  {Fault::kHold, 72},
                                  {Fault::kApplyThenClose, 72},
                                  {Fault::kAckWithoutApply, 72},
                                  {Fault::kError, 48},
                                  {Fault::kBusy, 96}}));
}

TEST(Faults, MismatchesCountCompareAndSetsOnly) {
  Faults faults({.mismatch_every = 2});
  EXPECT_EQ(faults.next(Kind::kCompareAndSet, 0s), Fault::kNone);
  EXPECT_EQ(faults.next(Kind::kAppend, 0s), Fault::kNone);
  EXPECT_EQ(faults.next(Kind::kGet, 0s), Fault::kNone);
  EXPECT_EQ(faults.next(Kind::kCompareAndSet, 0s), Fault::kMismatch);
}

TEST(Faults, LeadershipIsDeniedAlwaysOrInWindows) {
  Faults always({.drop_every = 1, .never_leader = true});
  EXPECT_EQ(always.next(Kind::kAppend, 0s), Fault::kNotLeader);
  EXPECT_TRUE(always.denies_leadership(-1ns));

  Faults windows({.not_leader_windows = {{.at = 1s, .length = 2s}, {.at = 10s, .length = 1ns}}});
  EXPECT_EQ(windows.next(Kind::kAppend, 999'999'999ns), Fault::kNone);
  EXPECT_EQ(windows.next(Kind::kAppend, 1s), Fault::kNotLeader);
  EXPECT_EQ(windows.next(Kind::kAppend, 2'999'999'999ns), Fault::kNotLeader);
  EXPECT_EQ(windows.next(Kind::kAppend, 3s), Fault::kNone);
  EXPECT_EQ(windows.next(Kind::kAppend, 10s), Fault::kNotLeader);
  EXPECT_FALSE(windows.denies_leadership(-1ns));
}

}  // namespace
}  // namespace raftperf::stub
