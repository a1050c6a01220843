// SPDX-License-Identifier: Apache-2.0
//
// What shells, terminals, disks and other people do to a run while it lasts.
#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <csignal>
#include <thread>

#include "tests/e2e/event_script.h"
#include "tests/e2e/fixture.h"
#include "tests/e2e/process_state.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;

class Surroundings : public ToolTest {
 protected:
  /// 500/s for 1.2 s on the simulator: a run of 600 operations.
  [[nodiscard]] Words short_run(const Words& more = {}) const {
    return Words{"run",      "sim", "--mode",    "open",   "--rate", "500",
                 "--warmup", "0s",  "--measure", "1200ms", "--out",  out()} +
           more;
  }
};

// The number 1 is free then, and the first file that is opened gets it.
TEST_F(Surroundings, AClosedOutputIsNotAFileOfTheRun) {
  const Ended ended = run(short_run(), {.shell = "exec >&-"});
  EXPECT_EQ(ended.status, 1);
  EXPECT_NE(ended.err.find("standard output"), std::string::npos) << ended.err;
  EXPECT_EQ(read_record().books.scheduled, 600U);
  EXPECT_EQ(measured(read_timeline(out() / "timeline.csv")).size(), 2U);
  EXPECT_EQ(read_histogram_log(out() / "run.hlog")["response"].count, 600);
}

TEST_F(Surroundings, AReaderThatHasStoppedReadingHoldsUpNoRun) {
  const fs::path pager = here() / "pager";
  ASSERT_EQ(::mkfifo(pager.c_str(), 0600), 0);
  const FileDescriptor reader(::open(pager.c_str(), O_RDWR | O_NONBLOCK));
  const std::string full(4096, '-');
  while (::write(reader.get(), full.data(), full.size()) > 0) {
  }
  Process tool = start(short_run(), {.out = pager});
  // Its record comes before what is printed on it, which has to wait.
  EXPECT_TRUE(eventually([&] { return fs::exists(out() / "run.json"); }, 30s));
  EXPECT_TRUE(tool.running());
  std::string text(1U << 20U, ' ');
  EXPECT_TRUE(eventually(
      [&] {
        (void)!::read(reader.get(), text.data(), text.size());
        return !tool.running();
      },
      30s));
  EXPECT_EQ(read_record().books.scheduled, 600U);
}

TEST_F(Surroundings, ARemovedFolderIsNoSuccess) {
  Process tool = start(short_run({"--measure", "2s"}));
  ASSERT_TRUE(tool.says(" s at qps=", kLong)) << tool.err();
  fs::remove_all(out());
  const Ended ended = tool.wait(kLong);
  EXPECT_EQ(ended.status, 1);
  EXPECT_NE(ended.err.find("the record could not be written"), std::string::npos) << ended.err;
  EXPECT_NE(ended.out.find("the record could not be"), std::string::npos) << ended.out;
}

TEST_F(Surroundings, NohupOutlivesItsTerminal) {
  Process tool = start(short_run({"--measure", "2s"}), {.shell = "trap '' HUP"});
  ASSERT_TRUE(tool.says(" s at qps=", kLong)) << tool.err();
  tool.send_signal(SIGHUP);
  EXPECT_NE(tool.wait(kLong).status, 130);
  EXPECT_FALSE(read_record().window.interrupted);
  EXPECT_EQ(read_record().books.scheduled, 1000U);
}

// A path is bytes; a record is UTF-8.
TEST_F(Surroundings, AnOddNameCostsNoRecord) {
  const Ended ended = run(short_run({"--hdr-out", here() / "h\xff\xfe"}));
  EXPECT_LT(ended.status, 128) << "ended by a signal";
  EXPECT_EQ(read_record().books.scheduled, 600U);
}

TEST_F(Surroundings, TooLittleMemoryIsALine) {
  const Ended ended = run(short_run({"--workers", "200"}), {.shell = "ulimit -v 500000"});
  EXPECT_EQ(ended.status, 3) << ended.err;
  EXPECT_NE(ended.err.find("raftperf: "), std::string::npos) << ended.err;
  EXPECT_FALSE(fs::exists(out()));
}

TEST_F(Surroundings, AnInterruptedFloorIsNotSatOut) {
  stub::StubProcess stub = start_stub({});
  // The tool takes the baseline's server from its own directory. This one withholds its replies,
  // so the baseline is still running whenever the interrupt comes.
  fs::create_symlink(RAFTPERF_PROGRAM, here() / "raftperf");
  write_script(here() / "raftperf-stub", "exec '" RAFTPERF_PROGRAM "-stub' \"$@\" --delay 5m");
  Process tool =
      start(run_against(to_string(stub.endpoint()), {"--timeout", "10m", "--drain-timeout", "10m"}),
            {.environment = {{"RAFTPERF_PROGRAM", here() / "raftperf"},
                             {"RAFTPERF_ROOT", fs::current_path()}}});
  const auto is_connected = [](pid_t baseline) { return unread_bytes(baseline).has_value(); };
  ASSERT_TRUE(eventually([&] { return std::ranges::any_of(helpers(), is_connected); }, 30s));
  tool.send_signal_to_group(SIGINT);
  EXPECT_EQ(tool.wait(kLong).status, 130);
  EXPECT_FALSE(fs::exists(out()));
}

// The cluster comes back empty: it lost what was there before the run as well.
TEST_F(Surroundings, AClusterThatLostEverythingIsFound) {
  const Words address{"--listen", "127.0.0.1:" + port()};
  stub::StubProcess before = start_stub(address);
  run(run_against("127.0.0.1:" + port(), {"--warmup", "0s", "--measure", "300ms"}));
  fs::remove_all(out());
  Process tool = start(run_against("127.0.0.1:" + port(), {"--mode", "open", "--rate", "200",
                                                           "--warmup", "0s", "--measure", "2s"}));
  ASSERT_TRUE(tool.says(" s at qps=", kLong)) << tool.err();
  EXPECT_EQ(before.stop(), 0);
  stub::StubProcess after = start_stub(address);
  EXPECT_EQ(tool.wait(kLong).status, 1);
  const auto record = read_record();
  expect_books_close(record);
  EXPECT_EQ(record.verification.status, VerificationStatus::kFailed) << record.verification.detail;
  EXPECT_GT(record.verification.missing.value_or(0), record.verification.acknowledged);
  EXPECT_EQ(record.rig.status, RigStatus::kInvalid);
}

}  // namespace
}  // namespace raftperf::e2e
