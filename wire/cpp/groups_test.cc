// SPDX-License-Identifier: Apache-2.0
#include "wire/cpp/groups.h"

#include <gtest/gtest.h>

#include <array>

#include "wire/cpp/frame.h"
#include "wire/cpp/ledger.h"

namespace raftperf::wire {
namespace {

constexpr std::uint64_t kStream = kStreamTag << 32U | 1U;

/// The ledgers of a node's active groups.
class Node {
 public:
  explicit Node(std::uint32_t active) : ledgers_(active) {
    for (Ledger& ledger : ledgers_) {
      ledger.set_active_groups(active);
    }
  }

  void apply(std::uint64_t number, std::uint64_t key) {
    const std::array payload{kStream, number};
    const auto bytes = std::as_bytes(std::span(payload));
    ledgers_[key % ledgers_.size()].record(bytes, mix_append(bytes));
  }
  void append(std::uint64_t number) { apply(number, number); }

  [[nodiscard]] AppliedWrites list(std::size_t group) const {
    return read_applied_writes([&](std::uint64_t from) -> Result<std::string> {
             const std::array request{kStream, from};
             const auto page = ledgers_[group].page(std::as_bytes(std::span(request)));
             std::string text(page.size() * sizeof from, 0);
             std::memcpy(text.data(), page.data(), text.size());
             return text;
           })
        .value();
  }

  [[nodiscard]] AppliedWrites merged() const {
    std::vector<AppliedWrites> lists(ledgers_.size());
    for (std::size_t group = 0; group < lists.size(); ++group) {
      lists[group] = list(group);
    }
    return merge_groups(lists);
  }

 private:
  std::vector<Ledger> ledgers_;
};

TEST(Groups, AppendsFormOneRunInEachGroupAndInTheirUnion) {
  for (const std::uint32_t active : {2U, 3U, 16U, 1000U}) {
    Node node(active);
    const std::uint64_t first = (std::uint64_t{1} << 50U) + 5;
    for (std::uint64_t number = first; number < first + 10'007; ++number) {
      node.append(number);
    }
    EXPECT_EQ(node.list(1).numbers.run_count(), 1U);
    EXPECT_EQ(node.merged().numbers.distinct(), (NumberSet{{first, first + 10'007}}));
    EXPECT_EQ(node.merged().numbers.repeated(), NumberSet());
    EXPECT_EQ(node.merged().count, 10'007U);
  }
}

TEST(Groups, ALostWriteAndOneInTwoGroupsShowAmongPuts) {
  Node node(16);
  for (std::uint64_t number = 0; number < 5000; ++number) {
    if (number != 777) {
      node.apply(number, hash_round(1, number));
    }
  }
  node.apply(4000, hash_round(1, 4000) + 1);
  EXPECT_EQ(node.merged().numbers.distinct(), (NumberSet{{0, 777}, {778, 5000}}));
  EXPECT_EQ(node.merged().numbers.repeated(), (NumberSet{{4000, 4001}}));
}

TEST(Groups, OnlyTheOrderWithinAGroupChangesTheChain) {
  const auto chain_of = [](std::initializer_list<std::uint64_t> numbers) {
    Node node(2);
    for (const std::uint64_t number : numbers) {
      node.append(number);
    }
    return node.merged().chain;
  };
  EXPECT_EQ(chain_of({0, 1, 2, 3}), chain_of({1, 3, 0, 2}));
  EXPECT_NE(chain_of({0, 1, 2, 3}), chain_of({0, 3, 2, 1}));
}

TEST(Groups, TheListOfLeadersHasTheBytesOfTheSpecification) {
  const GroupLeaders list{.active = 2, .awaits_quiescence = true, .leaders = {0, 2, kNoLeader}};
  constexpr std::array<std::uint8_t, 11> kBytes{2, 0, 0, 0, 1, 0, 0, 0, 0, 2, 255};
  EXPECT_TRUE(std::ranges::equal(list.body(), std::as_bytes(std::span(kBytes))));
  EXPECT_EQ(GroupLeaders::read(list.body()), list);
}

}  // namespace
}  // namespace raftperf::wire
