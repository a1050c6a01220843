// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/load/objects.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace raftperf::load {

class Objects::Hook final : public OperationHook {
 public:
  Hook(std::shared_ptr<Objects> objects, std::uint32_t slots)
      : objects_(std::move(objects)), slots_(slots) {}

  void scheduled(std::uint32_t slot, TimePoint due, std::int64_t /*second*/) noexcept override {
    slots_[slot].due = due;
  }

  void prepare(Operation& operation) noexcept override {
    Pending& pending = slots_[operation.id.slot()];
    if (!pending.operation) {
      objects_->choose(operation, pending.due);
      pending.operation = operation;
    }
    operation.key = pending.operation->key;
    operation.expected = pending.operation->expected;
  }

  void ended(const Completion& completion, TimePoint /*sent*/,
             TimePoint /*now*/) noexcept override {
    if (const auto operation = std::exchange(slots_[completion.id.slot()].operation, {});
        operation && !is_read(operation->verb)) {
      objects_->learn(*operation, completion);
    }
  }

 private:
  struct Pending {
    TimePoint due;
    std::optional<Operation> operation;
  };

  std::shared_ptr<Objects> objects_;
  std::vector<Pending> slots_;
};

Objects::Objects(const Mix& mix) {
  for (const Group& group : mix.groups) {
    groups_.push_back({.name = group.name});
  }
}

std::shared_ptr<OperationHook> Objects::hook(std::shared_ptr<Objects> objects,
                                             std::uint32_t slots) {
  return std::make_shared<Hook>(std::move(objects), slots);
}

void Objects::preloaded(std::uint16_t group, std::uint64_t count, std::uint64_t revision) {
  const std::scoped_lock lock(mutex_);
  Population& population = groups_[group];
  for (; count > 0; --count) {
    population.live.emplace_hint(population.live.end(), population.next_key++,
                                 Object{.revision = revision});
  }
}

std::uint64_t Objects::lease_at(TimePoint due) {
  if (lease_ == 0 || lease_uses_ == kObjectsPerLease || due - lease_since_ >= kLeaseReuse) {
    ++lease_;
    lease_uses_ = 0;
    lease_since_ = due;
  }
  ++lease_uses_;
  return lease_;
}

void Objects::choose(Operation& operation, TimePoint due) {
  const std::scoped_lock lock(mutex_);
  const Verb verb = operation.verb;
  Population& population = groups_[operation.group];
  auto& live = population.live;
  operation.expected = 0;
  if (verb == Verb::kList) {
    return;
  }
  if (verb == Verb::kLease) {
    operation.expected = lease_at(due);
    population.expires = std::min(population.expires, due + kLeaseTtl);
  } else if (verb != Verb::kCreate) {
    const auto is_free = [verb](const auto& each) { return is_read(verb) || !each.second.busy; };
    // The oldest object is deleted first.
    const auto from = verb == Verb::kDelete ? live.begin() : live.lower_bound(population.cursor);
    auto chosen = std::find_if(from, live.end(), is_free);
    chosen = chosen == live.end() ? std::find_if(live.begin(), live.end(), is_free) : chosen;
    if (chosen != live.end()) {
      operation.key = chosen->first;
      operation.expected = chosen->second.revision;
      chosen->second.busy = chosen->second.busy || !is_read(verb);
      population.cursor = verb == Verb::kDelete ? population.cursor : chosen->first + 1;
      return;
    }
    // With every object busy, an update creates one, and a deletion fails its comparison.
    operation.expected = verb == Verb::kDelete ? 1 : 0;
  }
  operation.key = population.next_key++;
}

void Objects::learn(const Operation& operation, const Completion& completion) {
  const std::scoped_lock lock(mutex_);
  Population& population = groups_[operation.group];
  const auto found = population.live.find(operation.key);
  const bool is_ok = completion.outcome == Outcome::kOk;
  const bool wrote = is_ok && completion.reason != Reason::kMismatch;
  if (found == population.live.end()) {
    if (wrote && operation.verb != Verb::kDelete) {
      population.live[operation.key].revision = completion.value;
    } else if (completion.outcome != Outcome::kRejected) {
      population.unsure.insert(operation.key);
    }
    return;
  }
  Object& object = found->second;
  object.busy = false;
  if (completion.outcome == Outcome::kUnknown && operation.verb == Verb::kPut) {
    // It compares nothing, so it can take effect after any later write.
    population.unsure.insert(operation.key);
    population.live.erase(found);
    return;
  }
  if (!is_ok) {
    const bool is_unknown = completion.outcome == Outcome::kUnknown;
    object.in_doubt = object.in_doubt || is_unknown;
    object.may_be_gone = object.may_be_gone || (is_unknown && operation.verb == Verb::kDelete);
    return;
  }
  const bool is_gone = wrote ? operation.verb == Verb::kDelete : completion.value == 0;
  if (!wrote && !object.explains(completion.value) && !(is_gone && population.expires != kNever)) {
    note_wrong(population, operation.key, object.revision, completion.value);
  }
  // The revision has moved on, so a write that is still under way would fail its comparison.
  object = {.revision = completion.value};
  if (is_gone) {
    population.live.erase(found);
  }
}

void Objects::note_wrong(const Population& population, std::uint64_t key,
                         std::uint64_t acknowledged, std::uint64_t found) {
  const auto state = [](std::uint64_t revision) {
    return revision == 0 ? std::string("absent") : fmt::format("at revision {}", revision);
  };
  if (comparison_.wrong++ == 0) {
    comparison_.example = fmt::format("{}/{} was acknowledged as {}, but is {}", population.name,
                                      key, state(acknowledged), state(found));
  }
}

void Objects::compare(std::uint16_t group, const Stored& stored, TimePoint now) {
  const std::scoped_lock lock(mutex_);
  const Population& population = groups_[group];
  for (const auto& [key, object] : population.live) {
    const auto found = stored.find(key);
    const std::uint64_t revision = found == stored.end() ? 0 : found->second;
    ++comparison_.compared;
    if (!object.explains(revision) && !(revision == 0 && now >= population.expires)) {
      note_wrong(population, key, object.revision, revision);
    }
  }
  for (const auto& [key, revision] : stored) {
    if (!population.live.contains(key) && !population.unsure.contains(key)) {
      note_wrong(population, key, 0, revision);
    }
  }
}

Objects::Comparison Objects::comparison() const {
  const std::scoped_lock lock(mutex_);
  return comparison_;
}

std::uint64_t Objects::leases() const {
  const std::scoped_lock lock(mutex_);
  return lease_;
}

}  // namespace raftperf::load
