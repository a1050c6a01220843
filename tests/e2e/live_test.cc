// SPDX-License-Identifier: Apache-2.0
//
// What programs read while a run lasts: lines of JSON, and the numbers for Prometheus.
#include <httplib.h>

#include <csignal>
#include <fstream>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

constexpr int kUsage = 2;

class Live : public ToolTest {
 protected:
  [[nodiscard]] Words short_run(const Words& more) const {
    return Words{"run",   "sim",       "--rate", "500",   "--warmup",
                 "500ms", "--measure", "1600ms", "--out", out()} +
           more;
  }

  /// host:port of the live numbers, as the tool tells it.
  static std::string address_of(const Process& tool) {
    static const std::regex kAddress("serving metrics at http://(\\S+)/metrics");
    std::string text;
    std::smatch found;
    const bool told = eventually(
        [&] {
          text = tool.err();
          return std::regex_search(text, found, kAddress) || !tool.running();
        },
        60s);
    EXPECT_TRUE(told && !found.empty()) << text;
    return found.empty() ? "" : found[1].str();
  }

  /// Runs another program to its end.
  [[nodiscard]] Process other(const Words& command) const {
    return Process({.command = command,
                    .name = "",
                    .environment = {},
                    .directory = here(),
                    .out = here() / "other.out",
                    .err = here() / "other.err"});
  }
};

TEST_F(Live, ProgressAsJsonIsALineASecondAndNothingElse) {
  const Ended ended = run(short_run({"--progress", "json"}));
  std::istringstream lines(ended.out);
  std::uint64_t ok = 0;
  int count = 0;
  for (std::string line; std::getline(lines, line); ++count) {
    const auto json = nlohmann::json::parse(line, nullptr, false);
    ASSERT_TRUE(json.is_object()) << line;
    EXPECT_GE(json.at("ok"), ok);
    ok = json.at("ok");
    EXPECT_EQ(json.at("failed_by").at("unknown").at("timeout"), 0);
  }
  EXPECT_GE(count, 1) << ended.out;
  EXPECT_NE(ended.err.find("measurement is "), std::string::npos) << "the summary: " << ended.err;
}

TEST_F(Live, TheRecordIsTheLastOfTheLines) {
  const Ended ended = run(short_run({"--progress", "json", "--json"}));
  const std::size_t last = ended.out.rfind('\n', ended.out.size() - 2) + 1;
  EXPECT_GT(last, 0U) << ended.out;
  const auto record = nlohmann::json::parse(ended.out.substr(last), nullptr, false);
  ASSERT_TRUE(record.is_object()) << ended.out;
  EXPECT_EQ(record.at("folder"), out().string());
}

TEST_F(Live, ProgressCanBeSwitchedOff) {
  const Ended ended = run(short_run({"--progress", "off"}));
  EXPECT_EQ(ended.out.find("at qps="), std::string::npos) << ended.out;
  EXPECT_NE(ended.out.find("measurement is "), std::string::npos) << ended.out;
}

TEST_F(Live, ATakenPortIsSaidBeforeAnythingStarts) {
  const stub::StubProcess somebody = start_stub({});
  const std::string taken = to_string(somebody.endpoint());
  const Ended ended = run(short_run({"--metrics", taken}));
  EXPECT_EQ(ended.status, kUsage);
  EXPECT_NE(ended.err.find("--metrics: " + taken + ": "), std::string::npos) << ended.err;
  EXPECT_FALSE(std::filesystem::exists(out()));
}

TEST_F(Live, ASweepHasThemToo) {
  std::ofstream(here() / "plan.toml") << R"(
systems = ["sim"]
rate = [500, 600]
warmup = 0
measure = "1h"
)";
  Process tool = start({"sweep", "plan.toml", "--out", out(), "--metrics", "127.0.0.1:0"});
  httplib::Client client("http://" + address_of(tool));
  EXPECT_TRUE(eventually(
      [&] {
        const auto reply = client.Get("/metrics");
        return reply && reply->body.find("phase=\"measurement\"} 1") != std::string::npos;
      },
      60s));
  tool.send_signal(SIGINT);
  tool.wait(kLong);
}

TEST_F(Live, PrometheusTakesTheNumbers) {
  Process version = other({"/bin/sh", "-c", "promtool --version && prometheus --version"});
  if (version.wait(kLong).status != 0) {
    GTEST_SKIP() << "there is no promtool or no prometheus in PATH; apt-get install prometheus";
  }
  Process tool = start({"run", "sim", "--rate", "500", "--warmup", "0s", "--measure", "1h", "--out",
                        out(), "--metrics", "127.0.0.1:0"});
  const std::string address = address_of(tool);
  httplib::Client client("http://" + address);
  std::string text;
  ASSERT_TRUE(eventually(
      [&] {
        const auto reply = client.Get("/metrics");
        text = reply ? reply->body : "";
        return text.find("raftperf_response_seconds_count") != std::string::npos &&
               text.find("raftperf_response_seconds_count 0\n") == std::string::npos;
      },
      60s))
      << text;
  std::ofstream(here() / "metrics.txt") << text;
  const Ended checked = other({"/bin/sh", "-c", "promtool check metrics <metrics.txt"}).wait(kLong);
  EXPECT_EQ(checked.status, 0) << checked.out << checked.err << text;
  EXPECT_EQ(checked.out + checked.err, "");

  std::ofstream(here() / "prometheus.yml") << "scrape_configs:\n- job_name: raftperf\n"
                                              "  scrape_interval: 1s\n  scrape_timeout: 1s\n"
                                              "  static_configs:\n  - targets: ['"
                                           << address << "']\n";
  const std::string listen = "127.0.0.1:" + port();
  const Process prometheus =
      other({"/bin/sh", "-c",
             "exec prometheus --config.file=prometheus.yml --storage.tsdb.path=data "
             "--web.listen-address=" +
                 listen});
  httplib::Client asked("http://" + listen);
  std::string answer;
  EXPECT_TRUE(eventually(
      [&] {
        // Both a counter and the histogram, as a dashboard asks for them.
        const auto reply = asked.Get(
            "/api/v1/query?query=histogram_quantile(0.99,raftperf_response_seconds_bucket)"
            "*on(instance)(raftperf_operations_total%7Boutcome=%22ok%22%7D%3E0)");
        answer = reply ? reply->body : "";
        return answer.find("\"value\":") != std::string::npos;
      },
      60s))
      << answer << prometheus.err();
  tool.send_signal(SIGINT);
  tool.wait(kLong);
}

}  // namespace
}  // namespace raftperf::e2e
