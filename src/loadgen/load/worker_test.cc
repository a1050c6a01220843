// SPDX-License-Identifier: Apache-2.0
//
// A worker turned by hand. Whole runs are tests/scenarios.
#include "load/worker.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "load/completion_sink.h"
#include "load/latency_recorder.h"
#include "load/summary_builder.h"

namespace raftperf::load {
namespace {

using namespace std::chrono_literals;

class HandClock final : public TimeSource {
 public:
  TimePoint now() noexcept override { return now_; }
  void set(TimePoint now) noexcept { now_ = now; }

 private:
  TimePoint now_{1h};
};

constexpr TimePoint kStart{1h};

struct Bench {
  explicit Bench(WorkerOptions options, const ArrivalSchedule* schedule = nullptr)
      : worker(options, schedule, clock), sink(worker) {
    worker.start(kStart);
  }

  /// A turn without a driver: what was offered, of which `take` are accepted.
  std::vector<Operation> turn(TimePoint now, std::size_t take = SIZE_MAX) {
    clock.set(now);
    worker.begin_turn(now, Duration{0});
    const auto due = worker.due(now);
    std::vector<Operation> offered(due.begin(), due.end());
    if (!offered.empty()) {
      worker.accepted(std::min(take, offered.size()));
    }
    worker.end_turn(now);
    return offered;
  }
  void answer(const Operation& operation, TimePoint now, Completion completion = {}) {
    clock.set(now);
    completion.id = operation.id;
    sink.complete(completion, sink.arrived());
  }

  HandClock clock;
  Worker worker;
  CompletionSink sink;
};

WorkerOptions closed(std::uint32_t chains) {
  return {
      .mode = LoadMode::kClosed, .slots = chains, .window = {.start = 0s, .end = 1s}, .leader = 0};
}

ArrivalSchedule thousand_per_second(std::uint64_t burst = 1) {
  return *ArrivalSchedule::create(
      {.rate = {.count = 1000 * MicroHertz::kPerHertz}, .burst = burst, .measure = 1s});
}

WorkerOptions open(const ArrivalSchedule& schedule, std::uint32_t slots) {
  return {.slots = slots, .window = schedule.window(), .leader = 0};
}

TEST(CompletionSink, KeepsWhatTheServerSaidAsARefusalBegan) {
  Bench bench(closed(5));
  std::vector<Operation> sent = bench.turn(kStart);
  ASSERT_EQ(sent.size(), 5U);
  std::size_t answered = 0;
  const auto answer = [&](TimePoint now, Outcome outcome, std::string_view words) {
    bench.clock.set(now);
    bench.sink.complete({.id = sent.at(answered++).id, .outcome = outcome}, bench.sink.arrived(),
                        words);
  };
  answer(kStart + 1s, Outcome::kRejected, "slow down");
  answer(kStart + 2s, Outcome::kOk, "");
  EXPECT_FALSE(bench.sink.refusal().lasts);
  answer(kStart + 3s, Outcome::kUnknown, "");  // a lost connection says nothing
  answer(kStart + 4s, Outcome::kRejected, std::string(300, 'x'));
  answer(kStart + 5s, Outcome::kRejected, "still full");
  EXPECT_TRUE(bench.sink.refusal().lasts);
  EXPECT_EQ(bench.sink.refusal().since, kStart + 4s);
  EXPECT_EQ(bench.sink.refusal().words, std::string(Refusal::kWordsMax, 'x'));
}

TEST(Worker, ChainsWaitForTheCommonStart) {
  Bench bench(closed(3));
  EXPECT_TRUE(bench.turn(kStart - 10ms).empty());
  EXPECT_EQ(bench.worker.next_wake(), kStart);
  EXPECT_EQ(bench.turn(kStart).size(), 3U);
}

TEST(Worker, ChainsStopAtTheEndOfTheWindowAndSleep) {
  Bench bench(closed(2));
  const auto sent = bench.turn(kStart + 999ms);
  ASSERT_EQ(sent.size(), 2U);
  bench.answer(sent[0], kStart + 1100ms);
  EXPECT_TRUE(bench.turn(kStart + 1100ms).empty());
  EXPECT_GT(bench.worker.next_wake(), kStart + 1100ms) << "nothing to do but to wait";
  bench.answer(sent[1], kStart + 1200ms);
  bench.turn(kStart + 1200ms);
  EXPECT_TRUE(bench.worker.finished());
}

TEST(Worker, MoreThanABatchIsNotBackPressure) {
  const auto schedule = thousand_per_second(600);
  Bench bench(open(schedule, 1000), &schedule);
  EXPECT_EQ(bench.turn(kStart).size(), 256U);
  EXPECT_EQ(bench.worker.next_wake(), kStart) << "the rest goes out at once";
  EXPECT_EQ(bench.turn(kStart + 1us, 10).size(), 256U);
  EXPECT_EQ(bench.worker.next_wake(), kStart + 21us) << "the driver is full";
}

TEST(Worker, OffersAgainWhatWasNotTakenInOrder) {
  const auto schedule = thousand_per_second(5);
  Bench bench(open(schedule, 10), &schedule);
  const auto first = bench.turn(kStart, 2);
  ASSERT_EQ(first.size(), 5U);
  const auto second = bench.turn(kStart + 20us);
  ASSERT_EQ(second.size(), 3U);
  for (std::size_t i = 0; i < 3; ++i) {
    EXPECT_EQ(second[i].value, first[i + 2].value);
    EXPECT_NE(second[i].id, first[i + 2].id) << "another attempt";
  }
}

// A driver that sends each by itself: the first one's answer is on its way while the last
// is still being written.
TEST(Worker, TimesEachOperationFromItsOwnSend) {
  Bench bench(closed(3));
  bench.clock.set(kStart);
  bench.worker.begin_turn(kStart, Duration{0});
  const auto due = bench.worker.due(kStart);
  ASSERT_EQ(due.size(), 3U);
  const std::vector<Operation> sent(due.begin(), due.end());
  bench.worker.accepted_so_far(1, kStart + 10us);
  bench.worker.accepted_so_far(1, kStart + 20us);
  bench.worker.accepted(0);
  bench.worker.end_turn(kStart + 25us);
  const InFlightTable& table = bench.worker.table();
  EXPECT_EQ(table[sent[0].id.slot()].handed_over, kStart);
  EXPECT_EQ(table[sent[1].id.slot()].handed_over, kStart + 10us);
  const auto again = bench.turn(kStart + 50us);
  ASSERT_EQ(again.size(), 1U) << "the third was not taken";
  EXPECT_EQ(again[0].value, sent[2].value);
}

TEST(Worker, SendsARedirectedOperationBeforeNewOnes) {
  const auto schedule = thousand_per_second();
  auto options = open(schedule, 10);
  options.nodes = 2;
  Bench bench(options, &schedule);
  const auto first = bench.turn(kStart);
  ASSERT_EQ(first.size(), 1U);
  bench.answer(first[0], kStart + 1ms,
               {.outcome = Outcome::kRejected, .reason = Reason::kNotLeader, .leader_hint = 1});
  const auto second = bench.turn(kStart + 1ms);
  ASSERT_EQ(second.size(), 2U);
  EXPECT_EQ(second[0].value, first[0].value);
  EXPECT_EQ(second[0].node, 1U);
  bench.answer(first[0], kStart + 1ms);  // twice answered: the second is late
  EXPECT_EQ(bench.worker.facts().late_replies, 1U);
}

TEST(Worker, ATimeoutIsSilentOnlyIfNotEvenALateReplyArrives) {
  const WorkerOptions options = closed(1);
  Bench bench(options);
  const auto first = bench.turn(kStart);
  const TimePoint timed_out = kStart + options.timeout + 1ms;
  bench.turn(timed_out);
  EXPECT_EQ(bench.worker.facts().silent_timeouts, 1U);
  bench.turn(timed_out + 1ms);
  bench.answer(first.at(0), timed_out + options.timeout * 9 / 10);
  bench.turn(timed_out + options.timeout + 2ms);
  EXPECT_EQ(bench.worker.facts().late_replies, 1U);
  EXPECT_EQ(bench.worker.facts().silent_timeouts, 1U);
}

TEST(Worker, KnowsTheValueOfAChainsKey) {
  WorkerOptions options = closed(1);
  options.workload.kind = OperationKind::kCompareAndSet;
  Bench bench(options);
  const auto first = bench.turn(kStart);
  EXPECT_EQ(first.at(0).expected, 0U);
  bench.answer(first[0], kStart + 1ms, {.value = first[0].value});
  const auto second = bench.turn(kStart + 1ms);
  EXPECT_EQ(second.at(0).key, first[0].key);
  EXPECT_EQ(second.at(0).expected, first[0].value);
  bench.answer(second[0], kStart + 2ms, {.reason = Reason::kMismatch, .value = 77});
  EXPECT_EQ(bench.turn(kStart + 2ms).at(0).expected, 77U) << "what the mismatch taught";
}

/// The kinds of the first `count` operations, by their numbers, if so many workers share them.
std::vector<OperationKind> kinds(std::uint32_t workers, std::size_t count) {
  const auto schedule = thousand_per_second();
  std::vector<OperationKind> kinds(count);
  for (std::uint32_t worker = 0; worker < workers; ++worker) {
    WorkerOptions options = open(schedule, 256);
    options.stripe = {.worker = worker, .workers = workers};
    options.workload = {.kind = OperationKind::kSet, .read_percent = 80, .salt = 7};
    Bench bench(options, &schedule);
    std::size_t k = worker;
    for (const Operation& operation : bench.turn(kStart + std::chrono::milliseconds(count - 1))) {
      kinds.at(k) = operation.kind;
      k += workers;
    }
  }
  return kinds;
}

TEST(Worker, ReadsAreTheSameOnesForAnyNumberOfWorkers) {
  const auto alone = kinds(1, 240);
  const auto reads = std::count(alone.begin(), alone.end(), OperationKind::kGet);
  EXPECT_NEAR(static_cast<double>(reads), 0.8 * 240, 25) << "four standard deviations";
  EXPECT_EQ(std::count(alone.begin(), alone.end(), OperationKind::kSet), 240 - reads);
  EXPECT_EQ(kinds(2, 240), alone);
  EXPECT_EQ(kinds(5, 240), alone);
}

// Reads take 1 ms, writes 3 ms, and every tenth operation is lost: each kind's books and latencies
// are its own, and the sum is everything.
TEST(Worker, BooksReadsAndWritesApart) {
  const auto schedule = thousand_per_second(100);
  WorkerOptions options = open(schedule, 100);
  options.workload = {.kind = OperationKind::kCompareAndSet, .read_percent = 50};
  Bench bench(options, &schedule);
  const auto sent = bench.turn(kStart);
  ASSERT_EQ(sent.size(), 100U);
  Books reads;
  Books writes;
  const auto answer = [&](OperationKind kind, Books& books, TimePoint now) {
    for (std::size_t i = 0; i < sent.size(); ++i) {
      if (sent[i].kind == kind) {
        const bool lost = i % 10 == 0;
        ++books.scheduled;
        ++books.sent;
        ++(lost ? books.unknown[static_cast<std::size_t>(Unknown::kConnectionLost)] : books.ok);
        bench.answer(sent[i], now,
                     {.outcome = lost ? Outcome::kUnknown : Outcome::kOk,
                      .reason = lost ? Reason::kLost : Reason::kMismatch});
      }
    }
  };
  answer(OperationKind::kGet, reads, kStart + 1ms);
  answer(OperationKind::kCompareAndSet, writes, kStart + 3ms);
  bench.worker.stop(kStart + 3ms);
  bench.worker.abandon(kStart + 3ms);

  std::optional<Summary> summary;
  SummaryBuilder builder(&schedule, schedule.window(), 60s);
  IntervalMerger merger({&bench.worker.recorder()},
                        [&](const Interval& interval) { builder.add(interval); });
  merger.collect();
  const WorkerTotals totals = bench.worker.totals();
  summary = std::move(builder).finish({&totals});
  EXPECT_EQ(summary->imbalance, "");
  ASSERT_TRUE(summary->parts);
  EXPECT_EQ(summary->parts->reads.books, reads);
  EXPECT_EQ(summary->parts->writes.books, writes);
  EXPECT_EQ(summary->parts->reads.histograms.response.max(), Duration{1ms});
  EXPECT_EQ(summary->parts->writes.histograms.response.at(kP50)->count() / 1000, 3000);
  EXPECT_EQ(summary->parts->writes.counts.mismatches, writes.ok) << "a read has none";
  EXPECT_EQ(summary->parts->reads.counts.mismatches, 0U);
  Books all = reads;
  all.add(writes);
  EXPECT_EQ(summary->books, all);
  EXPECT_EQ(summary->histograms.response.count(), reads.ok + writes.ok);
  EXPECT_EQ(summary->acknowledged, writes.ok) << "a cluster applies no reads";
  EXPECT_EQ(summary->unknown, writes.unknown_total());
}

TEST(Worker, TheDeadlineCountsFromTheActualSend) {
  const auto schedule = thousand_per_second(1000);
  auto options = open(schedule, 1000);
  options.timeout = 1s;
  Bench bench(options, &schedule);
  bench.turn(kStart, 1);
  bench.turn(kStart + 500ms, 1);
  bench.turn(kStart + 999ms, 0);
  EXPECT_EQ(bench.worker.in_flight(), 1000U);
  bench.turn(kStart + 1s, 0);  // the first sent, and all that were never taken
  EXPECT_EQ(bench.worker.in_flight(), 1U);
  bench.turn(kStart + 1500ms, 0);
  EXPECT_EQ(bench.worker.in_flight(), 0U);
  EXPECT_TRUE(bench.worker.finished());
  const auto delivery = bench.worker.recorder().exchange().take();
  EXPECT_EQ(delivery.finished.at(0)->books.count(Unknown::kTimeout), 2U);
}

TEST(Worker, BooksWhyAFateIsUnknown) {
  const auto schedule = thousand_per_second(4);
  Bench bench(open(schedule, 4), &schedule);
  const auto sent = bench.turn(kStart);
  for (std::size_t i = 0;
       const Reason reason : {Reason::kTimeout, Reason::kLost, Reason::kAmbiguous}) {
    bench.answer(sent.at(i++), kStart, {.outcome = Outcome::kUnknown, .reason = reason});
  }
  bench.worker.abandon(kStart);
  const auto delivery = bench.worker.recorder().exchange().take();
  EXPECT_EQ(delivery.finished.at(0)->books.unknown,
            (std::array<std::uint64_t, kUnknownCount>{1, 1, 1, 1}));
}

TEST(Worker, FindsBadStamps) {
  Bench bench(closed(1));
  const auto sent = bench.turn(kStart + 10ms);
  bench.clock.set(kStart + 20ms);
  const Completion completion{.id = sent.at(0).id};
  bench.sink.complete(completion, bench.sink.arrived_at(kStart + 30ms));  // in the future
  EXPECT_EQ(bench.worker.facts().bad_stamps, 1U);
  const auto again = bench.turn(kStart + 20ms);
  bench.sink.complete({.id = again.at(0).id}, bench.sink.arrived_at(kStart + 15ms));
  EXPECT_EQ(bench.worker.facts().bad_stamps, 2U) << "before it was sent";
}

ArrivalSchedule ten_thousand_per_second(std::uint64_t burst = 1) {
  return *ArrivalSchedule::create(
      {.rate = {.count = 10'000 * MicroHertz::kPerHertz}, .burst = burst, .measure = 1s});
}

/// Answers an operation; the kernel says that it came at `came`, by the wall clock.
void answer_dated(Bench& bench, const Operation& operation, TimePoint came, TimePoint read,
                  Completion completion = {}) {
  bench.clock.set(read);
  completion.id = operation.id;
  bench.sink.complete(completion, bench.sink.received(came.time_since_epoch()));
}

TEST(Worker, KnowsWhenTheAnswerCameAndWhenItWasRead) {
  Bench bench(closed(1));
  const auto sent = bench.turn(kStart);
  answer_dated(bench, sent.at(0), kStart + 1ms, kStart + 11ms);
  bench.worker.abandon(kStart + 11ms);
  const auto delivery = bench.worker.recorder().exchange().take();
  const Histograms& histograms = delivery.finished.at(0)->histograms;
  EXPECT_EQ(histograms.service.max(), Duration{1ms});
  EXPECT_EQ(histograms.response.max(), Duration{11ms})
      << "a closed loop: the client waited so long";
  EXPECT_EQ(histograms.read_delay.max(), Duration{10ms});
  EXPECT_EQ(bench.worker.facts().under_way, Duration{11ms}) << "its slot was taken until then";
}

TEST(Worker, LetsAnswersWaitWhereItSoonSendsAgain) {
  const auto schedule = ten_thousand_per_second();
  Bench bench(open(schedule, 10), &schedule);
  const auto first = bench.turn(kStart);
  EXPECT_FALSE(bench.worker.answers_may_wait()) << "nothing says that answers are dated";
  answer_dated(bench, first.at(0), kStart + 50us, kStart + 60us);
  const auto second = bench.turn(kStart + 100us);
  EXPECT_TRUE(bench.worker.answers_may_wait());
  bench.answer(second.at(0), kStart + 150us);
  EXPECT_FALSE(bench.worker.answers_may_wait()) << "the latest answer was not dated";
  const auto third = bench.turn(kStart + 200us);
  answer_dated(bench, third.at(0), kStart + 250us, kStart + 300us,
               {.outcome = Outcome::kRejected, .reason = Reason::kNotLeader});
  EXPECT_FALSE(bench.worker.answers_may_wait()) << "it is to be sent again";
}

TEST(Worker, LetsNoAnswerWaitForLongNorInBurstsNorInAClosedLoop) {
  const auto slow = thousand_per_second();
  const auto bursts = ten_thousand_per_second(2);
  for (const ArrivalSchedule* schedule :
       {&slow, &bursts, static_cast<const ArrivalSchedule*>(nullptr)}) {
    Bench bench(schedule != nullptr ? open(*schedule, 10) : closed(1), schedule);
    const auto sent = bench.turn(kStart);
    answer_dated(bench, sent.at(0), kStart + 50us, kStart + 60us);
    bench.turn(kStart + 60us);
    EXPECT_FALSE(bench.worker.answers_may_wait());
  }
}

TEST(Worker, LetsSmallResponsesOnSeparateConnectionsWaitForOneMillisecond) {
  const auto may_wait = [](const ArrivalSchedule& schedule, bool needs_polls = false) {
    WorkerOptions options = open(schedule, 20);
    options.connection_per_slot = true;
    Bench bench(options, &schedule);
    if (needs_polls) {
      bench.sink.needs_polls();
    }
    const auto sent = bench.turn(kStart);
    answer_dated(bench, sent.at(0), kStart + 50us, kStart + 60us);
    bench.turn(kStart + 60us);
    return bench.worker.answers_may_wait();
  };
  EXPECT_TRUE(may_wait(thousand_per_second()));
  EXPECT_FALSE(may_wait(thousand_per_second(), /*needs_polls=*/true));
  EXPECT_TRUE(may_wait(ten_thousand_per_second(10)));
  EXPECT_FALSE(may_wait(ten_thousand_per_second(11)));
}

TEST(Worker, AbandonsWithClosedBooks) {
  const auto schedule = thousand_per_second(10);
  Bench bench(open(schedule, 100), &schedule);
  bench.turn(kStart, 4);
  bench.worker.stop(kStart + 1ms);
  bench.worker.abandon(kStart + 1ms);
  EXPECT_TRUE(bench.worker.finished());
  const auto delivery = bench.worker.recorder().exchange().take();
  ASSERT_EQ(delivery.finished.size(), 1U);
  const Books& books = delivery.finished[0]->books;
  EXPECT_EQ(books.imbalance(0), "");
  EXPECT_EQ(books.count(Unknown::kUnanswered), 4U);
  EXPECT_EQ(books.count(Drop::kNotAccepted), 6U);
}

}  // namespace
}  // namespace raftperf::load
