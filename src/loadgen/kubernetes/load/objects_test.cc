// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/load/objects.h"

#include <gtest/gtest.h>

namespace raftperf::load {
namespace {

using namespace std::chrono_literals;

/// Two objects at revision 5.
class TwoObjects : public testing::Test {
 protected:
  TwoObjects() { objects->preloaded(0, 2, 5); }

  Operation send(Verb verb, std::uint32_t slot = 0) {
    Operation operation{.id = OperationId(slot, 1), .verb = verb};
    hook->prepare(operation);
    return operation;
  }
  void end(Completion completion, Duration now = 0s) {
    hook->ended(completion, {}, TimePoint(now));
  }
  [[nodiscard]] std::uint64_t wrong() const { return objects->comparison().wrong; }
  std::uint64_t wrong_if_stored(const Objects::Stored& stored) {
    const std::uint64_t before = objects->comparison().wrong;
    objects->compare(0, stored, {});
    return objects->comparison().wrong - before;
  }

  std::shared_ptr<Objects> objects = std::make_shared<Objects>(Mix{.groups = {{"pods"}}});
  std::shared_ptr<OperationHook> hook = Objects::hook(objects, 3);
};

TEST_F(TwoObjects, NoTwoWritesInFlightShareOne) {
  EXPECT_EQ(send(Verb::kUpdate, 0).key, 0U);
  EXPECT_EQ(send(Verb::kUpdate, 0).key, 0U);  // Another attempt.
  const Operation deletion = send(Verb::kDelete, 1);
  EXPECT_EQ(deletion.key, 1U);
  EXPECT_EQ(deletion.expected, 5U);
  EXPECT_EQ(send(Verb::kUpdate, 2).expected, 0U);
}

TEST_F(TwoObjects, ALostUpdateALostObjectAndALostDeletionAreWrong) {
  send(Verb::kDelete);
  end({.value = 6});
  send(Verb::kUpdate);
  end({.value = 7});
  EXPECT_EQ(wrong_if_stored({{1, 7}}), 0U);
  EXPECT_EQ(wrong_if_stored({{1, 5}}), 1U);
  EXPECT_EQ(objects->comparison().example,
            "pods/1 was acknowledged as at revision 7, but is at revision 5");
  EXPECT_EQ(wrong_if_stored({}), 1U);
  EXPECT_EQ(wrong_if_stored({{0, 5}, {1, 7}}), 1U);
}

TEST_F(TwoObjects, AWriteOfUnknownOutcomeMayOrMayNotHaveHappened) {
  for (const Verb verb : {Verb::kUpdate, Verb::kCreate}) {
    send(verb);
    end({.outcome = Outcome::kUnknown, .reason = Reason::kTimeout});
  }
  EXPECT_EQ(wrong_if_stored({{0, 5}, {1, 5}}), 0U);
  EXPECT_EQ(wrong_if_stored({{0, 6}, {1, 5}, {2, 7}}), 0U);
  EXPECT_EQ(wrong_if_stored({{0, 4}, {1, 5}}), 1U);
  EXPECT_EQ(wrong_if_stored({{1, 5}}), 1U);  // No deletion was sent.
}

TEST_F(TwoObjects, AMismatchDoesNotHideALostWrite) {
  send(Verb::kUpdate);
  end({.reason = Reason::kMismatch, .value = 3});
  EXPECT_EQ(objects->comparison().wrong, 1U);
}

TEST_F(TwoObjects, ALeaseServesAThousandObjects) {
  for (std::uint64_t i = 0; i <= 1000; ++i) {
    EXPECT_EQ(send(Verb::kLease).expected, 1 + i / 1000);
    end({.value = 6 + i});
  }
}

TEST_F(TwoObjects, ALeaseExcusesOnlyItsOwnKeysAndOnlyOnceItMayHaveExpired) {
  for (const std::uint64_t revision : {6U, 7U}) {
    send(Verb::kLease);
    end({.value = revision});
  }
  const auto finds_it_gone = [this](std::uint64_t key, Duration now) {
    EXPECT_EQ(send(Verb::kUpdate).key, key);
    end({.reason = Reason::kMismatch, .value = 0}, now);
    return wrong();
  };
  EXPECT_EQ(finds_it_gone(0, 1s), 1U);
  EXPECT_EQ(finds_it_gone(1, 2h), 2U);
  EXPECT_EQ(finds_it_gone(2, 60min), 3U);
  EXPECT_EQ(finds_it_gone(3, 61min), 3U);
}

TEST_F(TwoObjects, AListReturnsAllThatExistedThroughout) {
  const auto lists = [this](std::uint64_t count) {
    send(Verb::kList);
    end({.value = count});
    return wrong();
  };
  EXPECT_EQ(lists(2), 0U);
  EXPECT_EQ(lists(0), 1U);
  EXPECT_EQ(objects->comparison().example,
            "a list of pods returned 0 objects, but there were at least 2");
  EXPECT_EQ(lists(3), 2U);
  send(Verb::kDelete, 1);
  send(Verb::kCreate, 2);
  EXPECT_EQ(lists(1), 2U);
  EXPECT_EQ(lists(3), 2U);
}

TEST_F(TwoObjects, AGetIsNeitherEmptyNorStale) {
  for (const std::uint64_t revision : {5U, 6U, 4U, 0U}) {
    send(Verb::kGet);
    end({.value = revision});
  }
  EXPECT_EQ(wrong(), 2U);
  EXPECT_EQ(send(Verb::kGet).key, 0U);
  send(Verb::kDelete, 1);
  end({.value = 0});
  EXPECT_EQ(wrong(), 2U);
}

TEST_F(TwoObjects, ExpiryIsTimedAndMayNotComeEarly) {
  for (const std::uint64_t revision : {6U, 7U, 8U}) {
    send(Verb::kLease);
    end({.value = revision}, 1s);
  }
  objects->deleted(0, 2, TimePoint(60min));
  EXPECT_EQ(objects->comparison().example, "pods/2 was deleted before its lease had expired");
  objects->deleted(0, 3, TimePoint(61min + 3s));
  const Objects::Expiry expiry = objects->expiry(TimePoint(), TimePoint(61min + 10s));
  EXPECT_EQ(std::tuple(expiry.leases, expiry.expired, expiry.overdue), std::tuple(1U, 1U, 1U));
  EXPECT_NEAR(std::chrono::duration<double>(expiry.late_p50.value()).count(), 2, 0.01);
  EXPECT_EQ(expiry.late_max, 9s);
  EXPECT_EQ(wrong(), 1U);
}

TEST_F(TwoObjects, AreRewrittenInTurnsUnlessTheyAreOnALease) {
  using Keys = std::vector<std::uint64_t>;
  EXPECT_EQ(objects->next_keys(0, 1), Keys{0});
  EXPECT_EQ(objects->next_keys(0, 5), (Keys{1, 0}));
  const std::uint64_t lease =
      objects->with_leases([](Leases& leases) { return leases.add(1, 5s, TimePoint()); });
  objects->rewritten(0, Keys{1}, 9, lease);
  EXPECT_EQ(objects->next_keys(0, 5), Keys{0});
  EXPECT_EQ(wrong_if_stored({{0, 5}, {1, 9}}), 0U);
}

}  // namespace
}  // namespace raftperf::load
