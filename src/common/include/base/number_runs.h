// SPDX-License-Identifier: Apache-2.0
//
// Large collections of numbers that are mostly consecutive.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace raftperf {

/// The numbers from `first` up to `end`, which is excluded.
struct NumberRun {
  std::uint64_t first = 0;
  std::uint64_t end = 0;

  friend bool operator==(const NumberRun&, const NumberRun&) = default;
};

/// Ascending runs that neither overlap nor touch.
using NumberSet = std::vector<NumberRun>;

std::uint64_t size_of(const NumberSet& set);
NumberSet difference(const NumberSet& set, const NumberSet& removed);
NumberSet intersection(const NumberSet& a, const NumberSet& b);

/// A multiset of numbers. Its memory grows with the gaps and repetitions, in whatever order the
/// numbers are added. For one thread, since reading it also compacts it.
class NumberRuns {
 public:
  void add(std::uint64_t number) { add(NumberRun{number, number + 1}); }
  /// REQUIRES: the run is not empty.
  void add(NumberRun run) {
    if (!ends_.empty() && ends_.back() == run.first) {
      ends_.back() = run.end;
    } else {
      begin_run(run);
    }
  }

  /// The fewest runs that cover each number as often as it was added. Both their firsts and their
  /// ends ascend.
  [[nodiscard]] std::size_t run_count() const;
  [[nodiscard]] NumberRun run(std::size_t index) const;

  /// The numbers that were added at least once, and at least twice.
  [[nodiscard]] NumberSet distinct() const { return added_at_least(1); }
  [[nodiscard]] NumberSet repeated() const { return added_at_least(2); }

 private:
  void begin_run(NumberRun run);
  void compact() const;
  [[nodiscard]] NumberSet added_at_least(std::size_t times) const;

  // A number's multiplicity is the count of firsts up to it minus the count of ends up to it. So
  // the two lists can be sorted separately, and a value that is in both can be removed.
  mutable std::vector<std::uint64_t> firsts_;
  mutable std::vector<std::uint64_t> ends_;
  mutable std::size_t compact_size_ = 0;  ///< The size of the lists after the last compaction.
};

}  // namespace raftperf
