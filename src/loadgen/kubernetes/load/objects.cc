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

  void scheduled(std::uint32_t slot, TimePoint due, std::int64_t /*second*/,
                 TimePoint /*now*/) noexcept override {
    slots_[slot].due = due;
  }

  void prepare(Operation& operation) noexcept override {
    Pending& pending = slots_[operation.id.slot()];
    if (!pending.operation) {
      pending.before = objects_->choose(operation, pending.due);
      pending.operation = operation;
    }
    operation.key = pending.operation->key;
    operation.expected = pending.operation->expected;
  }

  void ended(const Completion& completion, TimePoint /*sent*/, TimePoint now) noexcept override {
    Pending& pending = slots_[completion.id.slot()];
    const auto operation = std::exchange(pending.operation, {});
    if (operation && !is_read(operation->verb)) {
      objects_->learn(*operation, completion, now);
    } else if (operation && completion.outcome == Outcome::kOk) {
      objects_->check_read(*operation, pending.before, completion, now);
    }
  }

 private:
  struct Pending {
    TimePoint due;
    std::optional<Operation> operation;
    Census before;
  };

  std::shared_ptr<Objects> objects_;
  std::vector<Pending> slots_;
};

Objects::Objects(const Mix& mix) : leases_(mix) {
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
  population.census.created += count;
  for (; count > 0; --count) {
    population.live.emplace_hint(population.live.end(), population.next_key++,
                                 Object{.revision = revision});
  }
}

std::vector<std::uint64_t> Objects::next_keys(std::uint16_t group, std::uint64_t count) {
  const std::scoped_lock lock(mutex_);
  Population& population = groups_[group];
  std::vector<std::uint64_t> keys;
  auto next = population.live.lower_bound(population.cursor);
  for (std::size_t left = population.live.size(); left > 0 && keys.size() < count; --left, ++next) {
    next = next == population.live.end() ? population.live.begin() : next;
    if (next->second.lease == 0) {
      keys.push_back(next->first);
    }
    population.cursor = next->first + 1;
  }
  return keys;
}

void Objects::rewritten(std::uint16_t group, std::span<const std::uint64_t> keys,
                        std::uint64_t revision, std::uint64_t lease) {
  const std::scoped_lock lock(mutex_);
  for (const std::uint64_t key : keys) {
    groups_[group].live[key] = {.revision = revision, .lease = lease};
  }
}

Objects::Census Objects::choose(Operation& operation, TimePoint due) {
  const std::scoped_lock lock(mutex_);
  const Verb verb = operation.verb;
  Population& population = groups_[operation.group];
  auto& live = population.live;
  operation.expected = 0;
  if (verb == Verb::kList) {
    return population.census;
  }
  if (verb == Verb::kLease) {
    operation.expected = leases_.share(due);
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
      population.census.deletions_sent += verb == Verb::kDelete ? 1 : 0;
      return population.census;
    }
    // With every object busy, an update creates one, and a deletion fails its comparison.
    operation.expected = verb == Verb::kDelete ? 1 : 0;
  }
  operation.key = population.next_key++;
  return population.census;
}

void Objects::learn(const Operation& operation, const Completion& completion, TimePoint now) {
  const std::scoped_lock lock(mutex_);
  Population& population = groups_[operation.group];
  const auto found = population.live.find(operation.key);
  const bool is_ok = completion.outcome == Outcome::kOk;
  const bool wrote = is_ok && completion.reason != Reason::kMismatch;
  if (found == population.live.end()) {
    if (wrote && operation.verb != Verb::kDelete) {
      const std::uint64_t lease = operation.verb == Verb::kLease ? operation.expected : 0;
      population.live[operation.key] = {.revision = completion.value, .lease = lease};
      ++population.census.created;
      if (lease != 0) {
        leases_.confirm(lease, now);
      }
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
    object.is_uncertain = object.is_uncertain || is_unknown;
    object.may_be_gone = object.may_be_gone || (is_unknown && operation.verb == Verb::kDelete);
    return;
  }
  const bool is_gone = wrote ? operation.verb == Verb::kDelete : completion.value == 0;
  if (!wrote && !object.explains(completion.value) &&
      !(is_gone && leases_.may_have_expired(object.lease, now))) {
    note_wrong(population, operation.key, object.revision, completion.value);
  }
  // The revision has moved on, so a write that is still under way would fail its comparison.
  // Any write takes the key off its lease.
  const bool keeps_lease = !wrote && completion.value == object.revision;
  object = {.revision = completion.value, .lease = keeps_lease ? object.lease : 0};
  if (is_gone) {
    ++population.census.deleted;
    population.live.erase(found);
  }
}

void Objects::check_read(const Operation& operation, const Census& before,
                         const Completion& completion, TimePoint now) {
  const std::scoped_lock lock(mutex_);
  const Population& population = groups_[operation.group];
  if (operation.verb == Verb::kList) {
    const std::uint64_t questionable = population.census.deletions_sent + leases_.keys_expired(now);
    const std::uint64_t least = before.created - std::min(before.created, questionable);
    const std::uint64_t most = population.next_key - before.deleted;
    if (completion.value < least || completion.value > most) {
      note_wrong(fmt::format("a list of {} returned {} objects, but there were {} {}",
                             population.name, completion.value,
                             completion.value < least ? "at least" : "at most",
                             completion.value < least ? least : most));
    }
    return;
  }
  const auto found = population.live.find(operation.key);
  const bool must_exist = found != population.live.end() &&
                          found->second.revision == operation.expected && !found->second.busy &&
                          !found->second.may_be_gone &&
                          !leases_.may_have_expired(found->second.lease, now);
  if (completion.value == 0 ? must_exist : completion.value < operation.expected) {
    note_wrong(population, operation.key, operation.expected, completion.value);
  }
}

void Objects::deleted(std::uint16_t group, std::uint64_t key, TimePoint now) {
  const std::scoped_lock lock(mutex_);
  Population& population = groups_[group];
  const auto found = population.live.find(key);
  if (found == population.live.end() || found->second.lease == 0 || found->second.busy ||
      found->second.may_be_gone) {
    return;  // It may be our own.
  }
  const std::uint64_t lease = found->second.lease;
  if (leases_.may_have_expired(lease, now)) {
    lateness_.record(std::max(Duration{0}, leases_.lateness(lease, now)));
    leases_.end(lease);
  } else {
    note_wrong(fmt::format("{}/{} was deleted before its lease had expired", population.name, key));
  }
  population.live.erase(found);
}

Objects::Expiry Objects::expiry(TimePoint watched_since, TimePoint now) {
  constexpr Duration kGrace = std::chrono::seconds{1};  // etcd looks for them twice a second.
  const std::scoped_lock lock(mutex_);
  Expiry expiry{.leases = leases_.confirmed(), .expired = lateness_.count()};
  for (const Population& population : groups_) {
    for (const auto& [key, object] : population.live) {
      if (object.lease != 0 && !object.is_uncertain &&
          leases_.lateness(object.lease, now) > kGrace &&
          !leases_.may_have_expired(object.lease, watched_since)) {
        ++expiry.overdue;
        lateness_.record(leases_.lateness(object.lease, now));
      }
    }
  }
  expiry.late_p50 = lateness_.at(kP50);
  expiry.late_p99 = lateness_.at(kP99);
  expiry.late_max = lateness_.max();
  return expiry;
}

void Objects::note_wrong(const Population& population, std::uint64_t key,
                         std::uint64_t acknowledged, std::uint64_t found) {
  const auto state = [](std::uint64_t revision) {
    return revision == 0 ? std::string("absent") : fmt::format("at revision {}", revision);
  };
  note_wrong(fmt::format("{}/{} was acknowledged as {}, but is {}", population.name, key,
                         state(acknowledged), state(found)));
}

void Objects::note_wrong(std::string example) {
  if (comparison_.wrong++ == 0) {
    comparison_.example = std::move(example);
  }
}

void Objects::compare(std::uint16_t group, const Stored& stored, TimePoint now) {
  const std::scoped_lock lock(mutex_);
  const Population& population = groups_[group];
  for (const auto& [key, object] : population.live) {
    const auto found = stored.find(key);
    const std::uint64_t revision = found == stored.end() ? 0 : found->second;
    if (revision == 0 && leases_.may_have_expired(object.lease, now)) {
      continue;
    }
    ++comparison_.compared;
    if (!object.explains(revision)) {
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

}  // namespace raftperf::load
