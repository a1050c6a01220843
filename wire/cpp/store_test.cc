// SPDX-License-Identifier: Apache-2.0
#include "wire/cpp/store.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <thread>

#include "tests/wire/vectors.h"
#include "wire/cpp/apply_delay.h"
#include "wire/cpp/state.h"
#include "wire/cpp/waiting_values.h"

namespace raftperf::wire {
namespace {

using namespace std::chrono_literals;

Bytes put_body(std::uint64_t key, std::string_view value) {
  Bytes body(kKeySize + value.size());
  store(body.data(), key);
  std::ranges::copy(std::as_bytes(std::span(value)), body.begin() + kKeySize);
  return body;
}

Bytes saved_bytes(const State::Snapshot& snapshot) {
  Bytes bytes(snapshot.size(), std::byte{0xee});
  snapshot.write(bytes);
  return bytes;
}

void expect_as_in_vector(const State& state, const TestVector& vector) {
  const Bytes request = vector.bytes("get_value");
  const Frame read = parse_frame(request).frame;
  Bytes reply;
  append_stored_value(reply, read.correlation_id,
                      state.get_value(load<std::uint64_t>(read.body.data())).view());
  EXPECT_TRUE(reply == vector.bytes("reply"));
  EXPECT_EQ(state.operation_count(), vector.number("operation_count"));
  EXPECT_EQ(state.checksum(), vector.number("checksum"));
  const std::array<std::uint64_t, 2> stream{0x3157505200000001, 0};
  EXPECT_EQ(state.ledger().page(std::as_bytes(std::span(stream)))[1], vector.number("chain"));
}

TEST(Store, HasTheVectorsWithAndWithoutSnapshots) {
  State direct;
  State restored;
  for (const TestVector& vector : read_vectors("store.txt")) {
    SCOPED_TRACE(vector.text("name"));
    if (vector.has("put")) {
      const Bytes request = vector.bytes("put");
      const Frame write = parse_frame(request).frame;
      ASSERT_EQ(write.kind, Kind::kPut);
      EXPECT_EQ(mix_put(write.body), vector.number("mix"));
      direct.put(write.body);
      restored.put(write.body);
    }
    const Bytes snapshot = saved_bytes(restored.snapshot());
    restored = State();
    ASSERT_TRUE(restored.restore(snapshot));
    expect_as_in_vector(direct, vector);
    expect_as_in_vector(restored, vector);
  }
}

TEST(Store, IsSeparateFromTheRegistersAndTheBallast) {
  State state;
  state.compare_and_set({.key = 1, .desired = 7});
  state.put(put_body(2, "two"));
  state.append(put_body(kBallastTag, "kept"));
  State copy;
  const Bytes snapshot = saved_bytes(state.snapshot());
  ASSERT_TRUE(copy.restore(snapshot));
  EXPECT_EQ(copy.get_value(1).size(), 0U);
  EXPECT_EQ(copy.get(2), 0U);
  EXPECT_EQ(copy.get(1), 7U);
  EXPECT_EQ(saved_bytes(copy.snapshot()), snapshot);
}

TEST(Store, AValueThatASnapshotChangedShowsInTheChecksum) {
  State state;
  state.put(put_body(1, "original"));
  Bytes snapshot = saved_bytes(state.snapshot());
  *std::ranges::find(snapshot.rbegin(), snapshot.rend(), std::byte{'g'}) = std::byte{'G'};
  State copy;
  ASSERT_TRUE(copy.restore(snapshot));
  EXPECT_EQ(copy.checksum(), mix_put(put_body(1, "oriGinal")));
}

TEST(Store, ASnapshotThatIsCutShortChangesNothing) {
  State state;
  state.put(put_body(1, "one"));
  state.put(put_body(2, "a value of several words"));
  const Bytes snapshot = saved_bytes(state.snapshot());
  State other;
  other.put(put_body(3, "three"));
  for (std::size_t size = 0; size < snapshot.size(); ++size) {
    EXPECT_FALSE(other.restore(std::span(snapshot).first(size))) << size;
  }
  EXPECT_EQ(other.get_value(3).size(), 5U);
  ASSERT_TRUE(other.restore(snapshot));
  EXPECT_EQ(other.get_value(3).size(), 0U);
}

TEST(Store, ASnapshotIsWrittenBesideLaterPuts) {
  constexpr std::uint64_t kKeys = 1000;
  State state;
  for (std::uint64_t key = 0; key < kKeys; ++key) {
    state.put(put_body(key, "old"));
  }
  const Bytes expected = saved_bytes(state.snapshot());
  const SharedBytes read = state.get_value(0);
  const State::Snapshot snapshot = state.snapshot();
  Bytes written;
  std::jthread writer([&] { written = saved_bytes(snapshot); });
  for (std::uint64_t key = 0; key < 2 * kKeys; ++key) {
    state.put(put_body(key, "a newer value"));
  }
  writer.join();
  EXPECT_EQ(written, expected);
  EXPECT_EQ(saved_bytes(snapshot), expected);
  EXPECT_EQ(read.size(), 3U);
  EXPECT_EQ(state.get_value(0).size(), 13U);
}

TEST(WaitingValues, AreCopiedOnlyWhileThereIsRoom) {
  const SharedBytes value{Bytes(100)};
  WaitingValues waiting;
  for (std::uint64_t id = 0; id < 3; ++id) {
    waiting.push(id, value);
  }
  Bytes out;
  waiting.move_to(out, 200);
  EXPECT_EQ(out.size(), 2 * (kHeaderSize + value.size()));
  out.clear();
  waiting.move_to(out, 0);
  EXPECT_EQ(parse_frame(out).frame.correlation_id, 2U);
  EXPECT_TRUE(waiting.empty());
}

std::uint64_t set_delay(ApplyDelay& delay, std::uint64_t nanoseconds) {
  return delay.set(std::as_bytes(std::span(&nanoseconds, 1)));
}

TEST(ApplyDelay, AddsToTheApplyTimeAndCountsOnlyItsOwnWrites) {
  ApplyDelay delay(5us);
  EXPECT_EQ(delay.take(), 5us);
  EXPECT_EQ(set_delay(delay, 2000), 0U);
  EXPECT_EQ(delay.take(), 7us);
  EXPECT_EQ(set_delay(delay, 0), 1U);
  EXPECT_EQ(delay.take(), 5us);
  EXPECT_EQ(set_delay(delay, ~std::uint64_t{0}), 1U);
  EXPECT_EQ(delay.per_write(), ApplyDelay::kDelayMax + 5us);
}

TEST(ApplyDelay, MakesUpForALateSleepUpToAMillisecond) {
  int sleeps = 0;
  const auto oversleep = [&](ApplyDelay::Duration time) {
    ++sleeps;
    std::this_thread::sleep_for(time + 2ms);
  };
  ApplyDelay().wait(oversleep);
  EXPECT_EQ(sleeps, 0);
  ApplyDelay delay(100us);
  for (int i = 0; i < 33; ++i) {
    delay.wait(oversleep);
  }
  EXPECT_EQ(sleeps, 3);
}

}  // namespace
}  // namespace raftperf::wire
