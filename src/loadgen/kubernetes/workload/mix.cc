// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/workload/mix.h"

#include <cmath>
#include <set>

namespace raftperf::load {

std::vector<Verb> Mix::verbs() const {
  std::set<Verb> used;
  for (const Share& share : shares) {
    used.insert(share.verb);
  }
  if (lists_at) {
    used.insert(Verb::kList);
  }
  return {used.begin(), used.end()};
}

double Mix::total_weight() const noexcept {
  double total = 0;
  for (const Share& share : shares) {
    total += share.weight;
  }
  return total;
}

std::uint64_t Mix::objects() const noexcept {
  std::uint64_t total = 0;
  for (const Group& group : groups) {
    total += group.objects;
  }
  return total;
}

double Mix::weight_of(Verb verb) const noexcept {
  double total = 0;
  for (const Share& share : shares) {
    total += share.verb == verb ? share.weight : 0;
  }
  return total;
}

std::uint64_t Mix::old_revisions(std::size_t group) const noexcept {
  double weight = 0;
  for (const Share& share : shares) {
    // What is created is later replaced or deleted, so it leaves an old revision too.
    const bool leaves_one =
        share.verb == Verb::kPut || share.verb == Verb::kUpdate || share.verb == Verb::kCreate;
    weight += share.group == group && leaves_one ? share.weight : 0;
  }
  return weight > 0
             ? static_cast<std::uint64_t>(std::round(history_operations * weight / total_weight()))
             : 0;
}

std::uint64_t Mix::preload_bytes() const noexcept {
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    total += (groups[i].objects + old_revisions(i)) * groups[i].value_size;
  }
  return total;
}

Share Mix::share_of(std::uint64_t k) const noexcept {
  if (lists_at && k >= *lists_at) {
    const std::uint64_t index = lists_every > 0 ? (k - *lists_at) % lists_every : k - *lists_at;
    if (index < groups.size() && groups[index].watched && groups[index].objects > 0) {
      return {.verb = Verb::kList, .group = static_cast<std::uint16_t>(index)};
    }
  }
  // Multiples of the golden ratio fill the unit interval more evenly than any other sequence.
  constexpr std::uint64_t kGoldenFraction = 0x9E3779B97F4A7C15U;
  double left = static_cast<double>(k * kGoldenFraction) * 0x1p-64 * total_weight();
  for (const Share& share : shares) {
    left -= share.weight;
    if (left < 0) {
      return share;
    }
  }
  return shares.back();
}

}  // namespace raftperf::load
