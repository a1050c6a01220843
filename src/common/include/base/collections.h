// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <functional>
#include <iterator>
#include <vector>

namespace raftperf {

template <typename Items, typename Value, typename Projection = std::identity>
bool contains(const Items& items, const Value& value, Projection projection = {}) {
  return std::ranges::find(items, value, projection) != std::end(items);
}

/// The results of `function` for each item, in order.
template <typename T, typename Items, typename Function>
std::vector<T> to_vector(const Items& items, Function function) {
  std::vector<T> results;
  results.reserve(std::size(items));
  for (const auto& item : items) {
    results.emplace_back(std::invoke(function, item));
  }
  return results;
}

/// The sum of the results of `function`, added in the order of the items.
template <typename T, typename Items, typename Function>
T sum_of(const Items& items, Function function) {
  T sum = 0;
  for (const auto& item : items) {
    sum += std::invoke(function, item);
  }
  return sum;
}

template <typename T, typename Items = std::vector<T>>
void append(std::vector<T>& to, const Items& more) {
  to.insert(to.end(), std::begin(more), std::end(more));
}

}  // namespace raftperf
