// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/workload/model.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>

namespace raftperf::load {
namespace {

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

TEST(KubernetesMix, HasThePodsOfKubernetesOwnTest) {
  const Group pods = KubernetesModel().mix(5000).groups[2];
  EXPECT_NEAR(static_cast<double>(pods.objects * pods.value_size), 1.6e9, 0.1e9);
}

TEST(KubernetesMix, FiveMinutesLeaveTheRevisionsOfAllUpdates) {
  Mix mix = KubernetesModel().mix(5000);
  mix.history_operations = 300 * 5000 * mix.total_weight();
  EXPECT_EQ(mix.old_revisions(0), 150'000U);  // Heartbeats.
  EXPECT_EQ(mix.old_revisions(2), 67'500U);   // 12,500 pods, written 5.4 times.
  EXPECT_EQ(mix.old_revisions(4), 0U);        // Events are written once.
}

TEST(KubernetesMix, ListsRecur) {
  Mix mix = KubernetesModel().mix(10);
  mix.lists_at = 50;
  mix.lists_every = 100;
  std::vector<std::uint64_t> lists;
  for (std::uint64_t k = 0; k < 200; ++k) {
    if (mix.share_of(k).verb == Verb::kList) {
      lists.push_back(k);
    }
  }
  EXPECT_EQ(lists, (std::vector<std::uint64_t>{50, 51, 52, 53, 150, 151, 152, 153}));
}

}  // namespace
}  // namespace raftperf::load
