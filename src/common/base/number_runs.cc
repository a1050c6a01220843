// SPDX-License-Identifier: Apache-2.0
#include "base/number_runs.h"

#include <algorithm>

namespace raftperf {

std::uint64_t size_of(const NumberSet& set) {
  std::uint64_t size = 0;
  for (const NumberRun& run : set) {
    size += run.end - run.first;
  }
  return size;
}

NumberSet difference(const NumberSet& set, const NumberSet& removed) {
  NumberSet rest;
  auto cut = removed.begin();
  for (NumberRun run : set) {
    for (; cut != removed.end() && cut->first < run.end; ++cut) {
      if (run.first < cut->first) {
        rest.push_back({run.first, cut->first});
      }
      run.first = std::max(run.first, cut->end);
      if (cut->end > run.end) {
        break;  // This cut may reach into the next run.
      }
    }
    if (run.first < run.end) {
      rest.push_back(run);
    }
  }
  return rest;
}

NumberSet intersection(const NumberSet& a, const NumberSet& b) {
  return difference(a, difference(a, b));
}

std::size_t NumberRuns::run_count() const {
  compact();
  return firsts_.size();
}

NumberRun NumberRuns::run(std::size_t index) const {
  compact();
  return {firsts_.at(index), ends_.at(index)};
}

void NumberRuns::begin_run(NumberRun run) {
  constexpr std::size_t kSlack = 64;
  firsts_.push_back(run.first);
  ends_.push_back(run.end);
  if (firsts_.size() > 2 * compact_size_ + kSlack) {
    compact();
  }
}

void NumberRuns::compact() const {
  if (firsts_.size() == compact_size_) {
    return;
  }
  std::ranges::sort(firsts_);
  std::ranges::sort(ends_);
  std::size_t next = 0;
  std::size_t kept_firsts = 0;
  std::size_t kept_ends = 0;
  for (const std::uint64_t end : ends_) {
    while (next < firsts_.size() && firsts_[next] < end) {
      firsts_[kept_firsts++] = firsts_[next++];
    }
    if (next < firsts_.size() && firsts_[next] == end) {
      ++next;
    } else {
      ends_[kept_ends++] = end;
    }
  }
  firsts_.resize(kept_firsts);
  ends_.resize(kept_ends);
  compact_size_ = kept_ends;
}

NumberSet NumberRuns::added_at_least(std::size_t times) const {
  NumberSet set;
  for (std::size_t i = 0; i + times <= run_count(); ++i) {
    const NumberRun common{firsts_[i + times - 1], ends_[i]};
    if (common.first >= common.end) {
      continue;
    }
    if (!set.empty() && set.back().end >= common.first) {
      set.back().end = common.end;
    } else {
      set.push_back(common);
    }
  }
  return set;
}

}  // namespace raftperf
