// SPDX-License-Identifier: Apache-2.0
//
// Finds the columns of labels that show that the rows of a trace belong to several series.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "plan/time_column.h"

namespace raftperf::run {

class SeriesLabels {
 public:
  /// Which columns count. Each level includes those before it.
  enum class Evidence : std::uint8_t {
    kAlternating,  ///< Values that alternate, as in 1, 2, 3, 1, 2, 3.
    kWords,        ///< Words that repeat.
    kAny,          ///< Any words, and numbers that repeat.
  };

  /// `unused` are the columns that have no other meaning.
  explicit SeriesLabels(const TraceColumns& unused);

  /// Rows are numbered from 0, in the order of these calls.
  void note(const Cells& row);

  /// The columns that divide `rows`, which are in the order of their times. Words come first.
  [[nodiscard]] TraceColumns dividing(const std::vector<std::uint32_t>& rows,
                                      Evidence evidence) const;

 private:
  struct Candidate {
    TraceColumn column;
    std::unordered_map<std::string, std::uint32_t> ids{};
    std::vector<std::uint32_t> id_of_row{};  ///< 0 for an empty cell.
    std::string last_cell{};
    bool has_words = false;
  };

  std::vector<Candidate> candidates_;
};

}  // namespace raftperf::run
