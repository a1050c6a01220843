// SPDX-License-Identifier: Apache-2.0
#include "wire/cpp/members.h"

#include <algorithm>
#include <cstring>

namespace raftperf::wire {
namespace {

std::vector<std::uint64_t> words_of(std::span<const std::byte> body) {
  std::vector<std::uint64_t> words(body.size() / sizeof(std::uint64_t));
  std::memcpy(words.data(), body.data(), body.size());
  return words;
}

}  // namespace

std::set<std::uint64_t> Members::all() const {
  std::set<std::uint64_t> ids = voters;
  ids.insert(outgoing.begin(), outgoing.end());
  ids.insert(learners.begin(), learners.end());
  return ids;
}

std::vector<std::uint64_t> Members::body() const {
  std::vector<std::uint64_t> words{is_uncommitted ? 1U : 0U};
  for (const std::uint64_t id : all()) {
    words.insert(words.end(), {id, voters.count(id) + 2 * outgoing.count(id)});
  }
  return words;
}

Members Members::read(std::span<const std::byte> body) {
  const std::vector<std::uint64_t> words = words_of(body);
  Members members{.is_uncommitted = (words.front() & 1U) != 0};
  for (std::size_t at = 1; at < words.size(); at += 2) {
    const std::uint64_t votes = words[at + 1];
    if ((votes & 2U) != 0) {
      members.outgoing.insert(words[at]);
    }
    if ((votes & 3U) != 2) {
      ((votes & 1U) != 0 ? members.voters : members.learners).insert(words[at]);
    }
  }
  return members;
}

std::vector<std::uint64_t> Change::body() const {
  std::vector<std::uint64_t> words{static_cast<std::uint64_t>(action)};
  std::ranges::copy(ids, std::back_inserter(words));
  return words;
}

Result<Change> Change::read(std::span<const std::byte> body, std::size_t nodes) {
  constexpr auto kSetVoters = static_cast<std::uint64_t>(Action::kSetVoters);
  const std::vector<std::uint64_t> words = words_of(body);
  if (words.front() < 1 || words.front() > kSetVoters ||
      (words.front() != kSetVoters && words.size() != 2)) {
    return Error::invalid("no such action with this number of ids");
  }
  Change change{static_cast<Action>(words.front()), {words.begin() + 1, words.end()}};
  if (std::ranges::any_of(change.ids,
                          [nodes](auto id) { return id % kIdsPerGeneration >= nodes; })) {
    return Error::invalid("an id names no node");
  }
  return change;
}

}  // namespace raftperf::wire
