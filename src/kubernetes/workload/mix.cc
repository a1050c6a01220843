// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/workload/mix.h"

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

std::uint64_t Mix::object_bytes() const noexcept {
  std::uint64_t total = 0;
  for (const Group& group : groups) {
    total += group.objects * group.value_size;
  }
  return total;
}

double Mix::written_bytes() const noexcept {
  double bytes = 0;
  for (const Share& share : shares) {
    const bool has_value = !is_read(share.verb) && share.verb != Verb::kDelete;
    bytes += has_value ? share.weight * groups[share.group].value_size : 0;
  }
  return empty() ? 0 : bytes / total_weight();
}

Share Mix::share_of(std::uint64_t k) const noexcept {
  if (lists_at && k >= *lists_at && k - *lists_at < groups.size()) {
    const auto index = static_cast<std::uint16_t>(k - *lists_at);
    if (groups[index].watched && groups[index].objects > 0) {
      return {.verb = Verb::kList, .group = index};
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
