// SPDX-License-Identifier: Apache-2.0
#include "host/event_program.h"

#include <gtest/gtest.h>

#include <filesystem>

namespace raftperf::cluster {
namespace {

/// The script stands in the place of the step, as the argument of sh.
EventCall call_script(const std::string& script, bool wait_for_exit = true) {
  const std::filesystem::path file =
      std::filesystem::path(testing::TempDir()) / ("event-" + std::to_string(::getpid()));
  const std::filesystem::path ready = file.string() + ".ready";
  EXPECT_TRUE(raftperf::write_file(file, script).ok());
  const auto call = call_event_program({.path = "sh", .environment = {{"READY", ready}}}, file,
                                       [&] { return !wait_for_exit && exists(ready); });
  std::filesystem::remove(file);
  std::filesystem::remove(ready);
  return call.value();
}

TEST(EventProgram, ReportsItsStatusAndBothStreams) {
  const EventCall call = call_script("echo out; echo err >&2; exit 3");
  EXPECT_EQ(call.status.value_or(ExitStatus()).code, 3);
  EXPECT_EQ(call.output, "out\nerr\n");
}

TEST(EventProgram, KeepsTheLastWholeLinesOfALongOutput) {
  const EventCall call = call_script("yes 123456 | head -n 100000; echo last");
  EXPECT_LE(call.output.size(), 65536U);
  EXPECT_TRUE(call.output.starts_with("123456\n"));
  EXPECT_TRUE(call.output.ends_with("123456\nlast\n"));
}

TEST(EventProgram, IsKilledWhenOverdueAndKeepsItsOutput) {
  const EventCall call = call_script("echo begun; : >\"$READY\"; sleep 600", false);
  EXPECT_FALSE(call.status);
  EXPECT_EQ(call.output, "begun\n");
}

TEST(EventProgram, ThatIsMissingIsAnError) {
  EXPECT_EQ(heal_event({.path = "/nonexistent/event", .environment = {}}).code(), ErrorCode::kIo);
}

}  // namespace
}  // namespace raftperf::cluster
