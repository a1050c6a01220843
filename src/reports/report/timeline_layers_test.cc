// SPDX-License-Identifier: Apache-2.0
#include "report/timeline_layers.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "record/histogram_log.h"
#include "report/temporary_folder_for_test.h"

namespace raftperf::report {
namespace {

using std::chrono::microseconds;
using std::chrono::seconds;

class TimelineLayers : public FolderTest {
 protected:
  [[nodiscard]] RunInput run(double measure_s) const {
    RunInput made{.folder = folder()};
    made.record.window.measure_s = measure_s;
    return made;
  }
};

TEST_F(TimelineLayers, OneSlowOperationOfALongRunHasItsOwnCell) {
  auto log = record::HistogramLog::create(folder() / "run.hlog", {});
  for (int second = 0; second < 450; ++second) {
    load::Histogram histogram(seconds(1));
    histogram.record(microseconds(second == 301 ? 35'000 : 450));
    ASSERT_TRUE(log->write("response", seconds(second), seconds(1), histogram));
  }
  const record::Json cells = heat_json(run(450));
  ASSERT_EQ(cells.size(), 151U);
  EXPECT_EQ(cells[100].dump(), "[300.0,303.0,398.11,501.19,2]");
  EXPECT_EQ(cells[101].dump(), "[300.0,303.0,31622.78,39810.72,1]");
}

TEST_F(TimelineLayers, MissingFilesAndOlderRecordsHaveNoLayers) {
  EXPECT_TRUE(heat_json(run(10)).empty());
  EXPECT_TRUE(resources_json(run(10)).empty());
  EXPECT_TRUE(lanes_json(run(10).record).empty());
}

TEST_F(TimelineLayers, ResourcesKeepTheirPeakAndLeaveOutWhatIsUnknownOrUnused) {
  std::string csv = "second,node,cpu_share,disk_written_per_s,resident_bytes\n";
  for (int second = 0; second < 36'000; ++second) {
    csv += fmt::format("{},1,{},0,\n", second, second == 250 ? 0.9 : 0.1);
  }
  write("nodes.csv", csv + "5,1\n6,x,7\n");
  const record::Json panels = resources_json(run(36'000));
  ASSERT_EQ(panels.size(), 1U);
  const record::Json& line = panels[0]["lines"][0];
  EXPECT_EQ(line["node"], 1);
  EXPECT_EQ(line["points"].size(), 150U);
  EXPECT_EQ(line["points"][1].dump(), "[360.0,0.9]");
}

TEST_F(TimelineLayers, CrowdedMarksAreJoinedAndKeepTheLongest) {
  record::RunRecord record = run(3000).record;
  record.stalls = {.list = {{.at_s = 7, .length_ms = 34, .operations = 9, .cause = "cpu_wait"}}};
  for (int i = 0; i < 3000; ++i) {
    record.cluster.events.push_back(
        {.at_s = 1.0 * i, .node = 2, .code = "snapshot", .length_s = i == 3 ? 0.5 : 0.01});
  }
  const record::Json lanes = lanes_json(record);
  ASSERT_EQ(lanes.size(), 2U);
  EXPECT_EQ(lanes[0]["label"], "stall: CPU wait");
  EXPECT_EQ(lanes[0]["marks"][0]["longest"], 34'000);
  EXPECT_LE(lanes[1]["marks"].size(), 300U);
  EXPECT_EQ(lanes[1]["marks"][0]["longest"], 500'000);
}

}  // namespace
}  // namespace raftperf::report
