// SPDX-License-Identifier: Apache-2.0
//
// Any input is either refused, or gives a table that can be written and read again.
#include <cstdint>

#include "base/check.h"
#include "record/sweep_row.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace analysis = raftperf::analysis;
  const auto table = analysis::read_sweep_csv({reinterpret_cast<const char*>(data), size});
  if (!table) {
    CHECK(table.error().find('\n') == std::string::npos);
    return 0;
  }
  std::string text = analysis::sweep_csv_header();
  for (const analysis::SweepRow& row : table->rows) {
    text += analysis::sweep_csv_line(row);
  }
  const auto again = analysis::read_sweep_csv(text);
  CHECK(again.ok());
  CHECK(again->rows.size() == table->rows.size());
  return 0;
}
