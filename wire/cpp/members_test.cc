// SPDX-License-Identifier: Apache-2.0
#include "wire/cpp/members.h"

#include <gtest/gtest.h>

#include <iterator>
#include <sstream>

#include "tests/wire/vectors.h"
#include "wire/cpp/server_session.h"

namespace raftperf::wire {
namespace {

template <typename Ids = std::set<std::uint64_t>>
Ids ids_in(const TestVector& vector, const std::string& field) {
  std::istringstream words(vector.text(field));
  return {std::istream_iterator<std::uint64_t>(words), std::istream_iterator<std::uint64_t>()};
}

TEST(Members, AreThoseOfTheVectors) {
  for (const TestVector& vector : read_vectors("members.txt")) {
    SCOPED_TRACE(vector.text("name"));
    const Members members{ids_in(vector, "voters"), ids_in(vector, "outgoing"),
                          ids_in(vector, "learners"), vector.number("uncommitted") == 1};
    Bytes reply;
    append_members(reply, 7, members);
    EXPECT_EQ(reply, vector.bytes("reply"));
    EXPECT_EQ(Members::read(parse_frame(reply).frame.body), members);
    const Bytes request = vector.bytes("request");
    const auto body = parse_frame(request).frame.body;
    const Change change = Change::read(body, 5).value();
    EXPECT_EQ(static_cast<std::uint64_t>(change.action), vector.number("action"));
    EXPECT_EQ(change.ids, ids_in<std::vector<std::uint64_t>>(vector, "ids"));
    const std::vector<std::uint64_t> words = change.body();
    EXPECT_TRUE(std::ranges::equal(std::as_bytes(std::span(words)), body));
    EXPECT_FALSE(Change::read(body, 0));
  }
}

TEST(Members, AChangeNeedsAnActionThatFitsItsIds) {
  for (const std::vector<std::uint64_t>& words :
       {std::vector<std::uint64_t>{0, 1}, {5, 1}, {3, 1, 2}, {257, 1}}) {
    EXPECT_FALSE(Change::read(std::as_bytes(std::span(words)), 3));
  }
}

}  // namespace
}  // namespace raftperf::wire
