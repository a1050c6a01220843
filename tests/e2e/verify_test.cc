// SPDX-License-Identifier: Apache-2.0
//
// Commands that look at a system or a sweep as a whole.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "record/results_folder.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class Verify : public LibraftTest {};

TEST_F(Verify, StopsTheLeaderAsAPlannedFault) {
  const Ended ended = run({"verify", "libraft", "--only", "stall", "--port-base", port(), "--out",
                           out().string(), "--json"});
  SCOPED_TRACE(ended.out + ended.err);
  const auto json = nlohmann::json::parse(ended.out, nullptr, false);
  ASSERT_FALSE(json.is_discarded()) << ended.out;
  const auto& checks = json["checks"];
  ASSERT_EQ(checks.size(), 5U);
  // The slowest response and the number of slow ones: a busy machine can only raise them.
  const auto measured = [&checks](std::size_t i) {
    return std::stoi(checks[i].value("measured", "0"));
  };
  EXPECT_GE(measured(1), 500);
  EXPECT_GE(measured(2), 104) << "four fifths of those due in the first 260 ms of the stop";
  EXPECT_GE(measured(4), 1) << "a closed loop waits for the leader too";
  const auto record = record::read_record(out() / "stall-open" / "run.json");
  ASSERT_TRUE(record) << record.error();
  // Only a starved client leaves a check undecided, and the record of that run must show it.
  for (std::size_t i = 0; i < checks.size(); ++i) {
    const bool is_open = i < 3;
    const auto own =
        record::read_record(out() / (is_open ? "stall-open" : "stall-closed") / "run.json").value();
    const bool was_starved =
        own.rig.status == RigStatus::kInvalid &&
        std::ranges::any_of(own.rig.reasons, [is_open](const record::FindingRecord& reason) {
          return reason.code == (is_open ? "rig_late" : "client_paused") ||
                 conclude::is_machine_pause(reason.code);
        });
    EXPECT_TRUE(checks[i]["outcome"] != "undecided" || was_starved) << checks[i];
    EXPECT_TRUE(checks[i]["outcome"] != "FAIL" || (i != 1 && i != 2)) << checks[i];
  }
  // An undecided check, as after an INVALID run, also exits 1.
  const bool passed = std::all_of(checks.begin(), checks.end(),
                                  [](const auto& check) { return check["outcome"] == "pass"; });
  EXPECT_EQ(ended.status, passed ? 0 : 1);

  EXPECT_EQ(record->load.status, LoadStatus::kFaulted);
  EXPECT_EQ(record->books.scheduled, 2500U);
  EXPECT_GE(record->response.max.value_or(0), 500 * kMillisecond);
  for (const char* code : {"fault_stop", "fault_continue"}) {
    EXPECT_TRUE(std::any_of(
        record->cluster.events.begin(), record->cluster.events.end(),
        [&](const record::EventRecord& event) { return event.code == code && event.planned; }))
        << code;
  }
  expect_no_servers(0ms);
}

class Analyze : public ToolTest {};

TEST_F(Analyze, ReadsATableAndRefusesWhatIsNone) {
  // Tests run in the root of the source tree, the tool in a folder of its own.
  const auto published = std::filesystem::current_path() / "sweep" / "published";
  const Ended analysed = run({"analyze", (published / "sweep.csv").string(), "--json"});
  EXPECT_EQ(analysed.status, 0) << analysed.err;
  const auto json = nlohmann::json::parse(analysed.out, nullptr, false);
  EXPECT_EQ(json["series"].size(), 3U);
  EXPECT_EQ(json["answer"]["target"]["p99_us"], 10'000);
  const Ended stricter =
      run({"analyze", (published / "sweep.csv").string(), "--p99", "1ms", "--markdown"});
  EXPECT_TRUE(stricter.out.starts_with("With p99 up to 1 ms aeron sustains ")) << stricter.out;
  EXPECT_NE(stricter.out.find("\n| --- | ---: |"), std::string::npos) << stricter.out;
  const Ended printed = run({"analyze", published.string()});
  EXPECT_EQ(printed.status, 0) << printed.err;
  EXPECT_TRUE(printed.out.starts_with("With p99 up to 10 ms aeron sustains ")) << printed.out;
  EXPECT_NE(printed.err.find("left out: "), std::string::npos) << printed.err;
  const Ended refused = run({"analyze", (published / "comfort-zones.csv").string()});
  EXPECT_EQ(refused.status, 2);
  EXPECT_NE(refused.err.find("comfort-zones.csv: column offered_per_s is missing"),
            std::string::npos)
      << refused.err;
}

}  // namespace
}  // namespace raftperf::e2e
