// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/load/objects.h"

#include <gtest/gtest.h>

#include "kubernetes/workload/model.h"

namespace raftperf::load {
namespace {

/// Two objects at revision 5.
class TwoObjects : public testing::Test {
 protected:
  TwoObjects() { objects->preloaded(0, 2, 5); }

  Operation send(Verb verb, std::uint32_t slot = 0) {
    Operation operation{.id = OperationId(slot, 1), .verb = verb};
    hook->prepare(operation);
    return operation;
  }
  void end(Completion completion) { hook->ended(completion, {}, {}); }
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
  for (std::uint64_t i = 0; i <= kObjectsPerLease; ++i) {
    EXPECT_EQ(send(Verb::kLease).expected, 1 + i / kObjectsPerLease);
    end({.value = 6 + i});
  }
}

TEST(KubernetesMix, KeepsItsPodsAndHasTheRatesOfItsDefinition) {
  const Mix mix = KubernetesModel().mix(5000);
  EXPECT_EQ(std::ranges::count_if(mix.groups, &Group::watched), 57);
  const auto minute = static_cast<std::uint64_t>(60 * 5000 * mix.total_weight());
  std::map<std::pair<Verb, std::string>, double> counts;
  for (std::uint64_t k = 0; k < minute; ++k) {
    const Share share = mix.share_of(k);
    ++counts[{share.verb, mix.groups[share.group].name}];
  }
  EXPECT_NEAR((counts[{Verb::kUpdate, "leases"}]), 60 * 500, 10);
  EXPECT_NEAR((counts[{Verb::kCreate, "pods"}]), 150'000 / 60.0, 10);
  EXPECT_NEAR((counts[{Verb::kDelete, "pods"}]), 150'000 / 60.0, 10);
}

}  // namespace
}  // namespace raftperf::load
