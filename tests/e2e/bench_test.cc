// SPDX-License-Identifier: Apache-2.0
//
// The capacity search with real processes. Its results depend on the machine and are tested on
// simulated time.
#include <fstream>

#include "record/sweep_row.h"
#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

class Bench : public ToolTest {
 protected:
  /// Measures the system `untold`, a stub that is started after the shell commands `first`.
  Ended on_stub(const Words& command, const std::string& first, const std::string& arguments) {
    write_untold_system(here(), "wire");
    const auto server = here() / "untold-server";
    std::ofstream(server) << "#!/bin/sh\necho started >>\"$0.log\"\n"
                          << first << "\nexec " RAFTPERF_PROGRAM "-stub " << arguments
                          << " \"$@\"\n";
    std::filesystem::permissions(server, std::filesystem::perms::owner_all);
    return run(
        command +
            Words{"untold", "--profile", "native", "--cluster-size", "1", "--port-base", port()} +
            brief(),
        {.environment = {{"RAFTPERF_ROOT", here()},
                         {"PATH", here().string() + ":" + std::getenv("PATH")}}});
  }

  [[nodiscard]] Words brief() const {
    return {"--p99", "1s",          "--within", "26s",       "--warmup", "0",     "--measure",
            "150ms", "--precision", "50",       "--threads", "10",       "--out", out()};
  }
};

void expect_in(const std::string& text, const std::string& part) {
  EXPECT_NE(text.find(part), std::string::npos) << part << " not in:\n" << text;
}

TEST_F(Bench, NamesAMissingSystemBesideTheOthersInEveryOutput) {
  write_untold_system(here(), "wire");
  const Ended ended =
      run(Words{"bench", "sim", "untold", "--markdown", "--set", "servers=1,service_time=200us"} +
              brief(),
          {.environment = {{"RAFTPERF_ROOT", here()}}});
  ASSERT_EQ(ended.status, 3) << ended.err << ended.out;
  expect_in(ended.out, "| throughput |");
  expect_in(ended.out, " untold: untold-server is not there");
  expect_in(ended.err, "\nnext        " RAFTPERF_PROGRAM
                       " search sim --threads 10 --set servers=1,service_time=200us --p99 1s\n");
  expect_in(read_file(out() / "report.html"), "untold: untold-server is not there");
  // The first sentence is the reason for the exit status, which `analyze` does not share.
  EXPECT_EQ("\nuntold could not be measured. " + run({"analyze", out(), "--markdown"}).out,
            ended.out);
  const auto json = nlohmann::json::parse(run({"analyze", out(), "--json"}).out);
  const auto& most = json["answer"]["systems"][0]["max_throughput"]["rate_per_s"];
  EXPECT_TRUE(most > 0 && most <= 5100) << most;
}

TEST_F(Bench, RetriesAFailedStartAndThenKeepsOneCluster) {
  const Ended ended =
      on_stub({"search", "--json"}, R"([ -e "$0.failed" ] || { : >"$0.failed"; exit 1; })",
              "--capacity 3000/s");
  const auto json = nlohmann::json::parse(ended.out);
  EXPECT_TRUE(json["found"] == true || ended.status == 4 || json["failed_by_rig"] == true)
      << ended.err;
  expect_in(ended.err, "trying again");
  EXPECT_EQ(read_file(here() / "untold-server.log"), "started\nstarted\n");
  EXPECT_GT(analysis::read_sweep_csv(read_file(out() / "sweep.csv")).value().rows.size(), 5U);
  expect_no_servers(2s);
}

TEST_F(Bench, PrintsJson) {
  const Ended ended = on_stub({"bench", "--quick", "--json"}, "", "");
  const auto json = nlohmann::json::parse(ended.out);
  EXPECT_EQ(json["answer"]["systems"][0]["system"], "untold") << ended.err;
  EXPECT_EQ(json["folder"], out().string());
}

TEST_F(Bench, ASearchPrintsMarkdown) {
  const Ended ended =
      run(Words{"search", "sim", "--markdown", "--set", "servers=1,service_time=200us"} + brief());
  expect_in(ended.out, "| sim");
  expect_in(ended.err, "records ");
}

TEST_F(Bench, QuickKeepsATimeThatEqualsTheDefault) {
  const Ended ended =
      run({"bench", "sim", "--quick", "--within", "3m", "--measure", "5m", "--out", out()});
  EXPECT_EQ(ended.status, 2);
  expect_in(ended.err, "--within 180s: ");
}

TEST_F(Bench, FailsWithTheCauseWhenNothingSucceeds) {
  const Ended ended = on_stub({"bench", "--preflight", "off"}, "", "--error-every 1");
  EXPECT_EQ(ended.status, 1) << ended.err;
  expect_in(ended.out, "untold: no operation succeeded");
}

TEST_F(Bench, QuotesARefusedPreflightAndStartsNoOtherCluster) {
  const Ended ended = on_stub({"bench"}, "", "--error-every 1");
  EXPECT_EQ(ended.status, 3) << ended.err << ended.out;
  expect_in(ended.err, "untold: refused by --error-every");
  EXPECT_EQ(read_file(here() / "untold-server.log"), "started\n");
}

TEST_F(Bench, StopsAtALostWriteAndLeadsWithIt) {
  const auto stub = start_stub({"--ack-without-apply-every", "2"});
  const Ended ended =
      run(Words{"search", "libraft", "--nodes", to_string(stub.endpoint())} + brief());
  EXPECT_EQ(ended.status, 1) << ended.err;
  expect_in(ended.out, "\n\nSAFETY VIOLATED: libraft");
}

TEST_F(Bench, AnAutomaticWarmUpIsRecorded) {
  run({"run", "sim", "--set", "servers=1,service_time=1ms", "--rate", "500", "--warmup", "auto",
       "--measure", "300ms", "--out", out()});
  const auto record = read_record();
  ASSERT_TRUE(record.auto_warmup);
  EXPECT_GE(record.auto_warmup->achieved_per_s.size(), 6U);
  EXPECT_EQ(record.books.scheduled, 150U);
}

}  // namespace
}  // namespace raftperf::e2e
