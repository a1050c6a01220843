// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <numeric>
#include <string>
#include <string_view>
#include <vector>

namespace raftperf {

/// How many single characters must be inserted, removed, replaced or swapped with their
/// neighbour to turn `a` into `b` (optimal string alignment). Quadratic; for words a
/// person types.
inline std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> two_above(b.size() + 1);
  std::vector<std::size_t> above(b.size() + 1);
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), std::size_t{0});
  for (std::size_t i = 1; i <= a.size(); ++i) {
    two_above.swap(above);
    above.swap(row);
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t replaced = above[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
      row[j] = std::min({replaced, row[j - 1] + 1, above[j] + 1});
      if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1]) {
        row[j] = std::min(row[j], two_above[j - 2] + 1);
      }
    }
  }
  return row.back();
}

/// The known word that a mistyped one most likely meant, or "" where none is close:
/// more than a third of the letters wrong (but one is always allowed) is a guess.
/// Among equally near words the first wins. `Words` is any range of strings.
template <typename Words>
std::string nearest(std::string_view word, const Words& known) {
  std::string best;
  std::size_t best_distance = std::max<std::size_t>(1, word.size() / 3) + 1;
  for (const auto& candidate : known) {
    const std::size_t distance = edit_distance(word, candidate);
    if (distance < best_distance) {
      best_distance = distance;
      best = std::string(candidate);
    }
  }
  return best;
}

/// The keys of a map, for the message about one that it does not have.
template <typename Map>
std::vector<std::string> keys_of(const Map& map) {
  std::vector<std::string> keys;
  for (const auto& [key, value] : map) {
    keys.emplace_back(key);
  }
  return keys;
}

/// Whether `typed` differs from `known` as a slip of the keys does, and not as another name does:
/// in a number ("p98"), a single letter ("ycsb-d"), or a whole word ("min-inflight", "no-verify").
inline bool is_slip_for(std::string_view typed, std::string_view known) {
  const auto parts_of = [](std::string_view word) {
    std::vector<std::string> parts(1);
    for (const char c : word) {
      if (c != '-' && c != '_') {
        parts.back() += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
      } else if (!parts.back().empty()) {
        parts.emplace_back();
      }
    }
    return parts;
  };
  const auto digits_of = [](std::string_view word) {
    std::string digits(word);
    std::erase_if(digits, [](char c) { return c < '0' || c > '9'; });
    return digits;
  };
  const std::vector<std::string> own = parts_of(typed);
  const std::vector<std::string> other = parts_of(known);
  if (!digits_of(known).empty() && digits_of(typed) != digits_of(known)) {
    return false;
  }
  if (own.size() != other.size()) {
    return edit_distance(std::accumulate(own.begin(), own.end(), std::string()),
                         std::accumulate(other.begin(), other.end(), std::string())) <= 1;
  }
  return own.size() == 1 ||
         std::ranges::equal(own, other, [](const std::string& a, const std::string& b) {
           return 2 * edit_distance(a, b) <= std::max(a.size(), b.size());
         });
}

/// "; did you mean 'libraft'?", or "" where no known word is close. For the end of an
/// error line. It suggests nothing that would change the meaning.
template <typename Words>
std::string did_you_mean(std::string_view word, const Words& known) {
  std::vector<std::string> slips;
  for (const auto& candidate : known) {
    if (is_slip_for(word, candidate)) {
      slips.emplace_back(candidate);
    }
  }
  const std::string best = nearest(word, slips);
  return best.empty() ? std::string() : "; did you mean '" + best + "'?";
}

}  // namespace raftperf
