// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace raftperf::analysis {

/// Infers a table's decimal mark from its unambiguous numbers, in order to read those like 1,234.
class NumberStyle {
 public:
  /// Locales that write 20.000 for twenty thousand never separate cells with commas.
  explicit NumberStyle(char separator) : comma_separated_(separator == ',') {}

  /// Call this for every number of the table before `normalize`.
  void observe(std::string_view cell);

  /// The number with a decimal point and no grouping; none if it has two readings.
  [[nodiscard]] std::optional<std::string> normalize(std::string_view cell) const;

 private:
  bool comma_separated_;
  bool decimal_comma_ = false;
  bool decimal_point_ = false;
  bool thousands_comma_ = false;
};

}  // namespace raftperf::analysis
