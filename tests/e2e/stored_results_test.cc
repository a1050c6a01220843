// SPDX-License-Identifier: Apache-2.0
//
// Every command that reads results, in every output format, on every kind of stored result.
#include <regex>

#include "tests/e2e/fixture.h"

namespace raftperf::e2e {
namespace {

namespace fs = std::filesystem;

struct StoredKind {
  std::string name;
  std::string path;  ///< Below tests/releases.
  int status = 0;
  std::string headline;  ///< A part of it, without anything that Markdown or HTML escapes.
  std::string pointer;   ///< A pointer to a value in the JSON of `analyze`.
  nlohmann::json value;
  Words between{};        ///< The sides for `compare`. Empty: the result is both of them.
  std::string refusal{};  ///< Why `compare` gives no comparison; empty if it gives one.
};

std::ostream& operator<<(std::ostream& stream, const StoredKind& kind) {
  return stream << kind.path;
}

constexpr const char* kTwice = "in A and in B";
constexpr const char* kFault = "a planned fault";
constexpr const char* kFirstSystem = "/answer/systems/0/system";
constexpr const char* kRunStatus = "/run/conclusion/exit_status";
constexpr const char* kSearchStatus = "/random/0/conclusion/exit_status";

std::vector<StoredKind> kinds_of_run() {
  return {
      {"Open",
       "9505dbab/open",
       0,
       "libraft misses the target at 1,000/s",
       kFirstSystem,
       "libraft",
       {},
       kTwice},
      {"Closed", "9db73ab3/closed", 0, "libraft", kRunStatus, 0, {}, kTwice},
      {"RecordedLoad", "9505dbab/rates", 0, "slower than the target", kRunStatus, 0, {}, kTwice},
      {"Kubernetes",
       "9505dbab/kubernetes",
       0,
       "50 Kubernetes nodes",
       kFirstSystem,
       "etcd",
       {},
       kTwice},
      {"Fault", "9505dbab/fault", 0, "an outage of 1.54 s", kRunStatus, 0, {}, kFault},
      {"CheckedWrites", "9505dbab/writes", 0, "an outage of 1.59 s", kRunStatus, 0, {}, kFault},
      {"Replacement",
       "9505dbab/replace-library",
       0,
       "an outage of 1.44 s",
       kRunStatus,
       0,
       {},
       kFault},
      {"FailedStart",
       "9505dbab/failed-start",
       4,
       "killed by SIGSEGV",
       kRunStatus,
       4,
       {},
       "INVALID"}};
}

std::vector<StoredKind> kinds_of_experiment() {
  return {{"Sweep",
           "9505dbab/sweep",
           0,
           "sustains 2,000/s or more",
           kFirstSystem,
           "libraft",
           {},
           kTwice},
          {"InterruptedSweep",
           "b0910d5/sweep-interrupted",
           0,
           "libraft",
           kFirstSystem,
           "libraft",
           {},
           kTwice},
          {"Search", "9505dbab/search", 0, "sustains 1,290/s", kFirstSystem, "sim", {}, kTwice},
          {"Bench",
           "9505dbab/bench",
           0,
           "59 times etcd",
           kFirstSystem,
           "libraft",
           {"system=libraft", "system=etcd"}},
          {"Ab",
           "9505dbab/ab",
           0,
           "cannot be told apart",
           "/answer/settings/0/system",
           "libraft",
           {"executable=./old", "executable=./new"}},
          {"Chaos",
           "9505dbab/chaos",
           0,
           "No measured fault caused an outage",
           "/scorecard/0/system",
           "raft-rs",
           {},
           kFault},
          {"Explain",
           "9505dbab/explain",
           0,
           "waits for 1 round trip and 1 sync",
           "/systems/0/system",
           "raft-rs",
           {},
           "no run.json"},
          {"RandomFailed",
           "9505dbab/random",
           1,
           "kv VIOLATED SAFETY in round 1",
           kSearchStatus,
           1,
           {},
           "a safety violation"},
          {"RandomPassed",
           "9505dbab/random-passed",
           0,
           "passed 1 round with 4 confirmed faults",
           kSearchStatus,
           0,
           {},
           "open it with raftperf analyze"},
          {"Mixed", "a1a605fe", 1, "VIOLATED SAFETY in round 2", kSearchStatus, 1, {}, kTwice}};
}

bool says(const std::string& text, const std::string& part) {
  return has(std::regex_replace(text, std::regex("\n *"), " "), part);
}

class StoredResult : public ToolTest, public testing::WithParamInterface<StoredKind> {
 protected:
  static fs::path path() { return fs::absolute("tests/releases") / GetParam().path; }
};

TEST_P(StoredResult, IsAnalyzed) {
  const StoredKind& kind = GetParam();
  for (const Words& format : {Words{}, Words{"--markdown"}, Words{"--markdown", "--verbose"}}) {
    const Ended ended = run(Words{"analyze", path()} + format);
    EXPECT_EQ(ended.status, kind.status) << ended.err;
    EXPECT_TRUE(says(ended.out, kind.headline)) << ended.out;
  }
  const Ended ended = run({"analyze", path(), "--json"});
  EXPECT_EQ(ended.status, kind.status) << ended.err;
  EXPECT_EQ(nlohmann::json::parse(ended.out).flatten()[kind.pointer], kind.value) << ended.out;
}

TEST_P(StoredResult, IsReported) {
  const StoredKind& kind = GetParam();
  const Ended page = run({"report", path()});
  EXPECT_EQ(page.status, kind.status) << page.err;
  EXPECT_TRUE(says(page.out, kind.headline)) << page.out;
  EXPECT_TRUE(has(read_file(here() / "report.html"), kind.headline));

  const Ended markdown = run({"report", path(), "--markdown"});
  EXPECT_EQ(markdown.status, kind.status) << markdown.err;
  const std::string text = read_file(here() / "report.md");
  EXPECT_TRUE(has(text, kind.headline)) << text;
  EXPECT_FALSE(has(text, "\n. ") || has(text, "# \n") || has(text, "#  ")) << text;
  const std::regex chart(R"(\]\((report-charts/[^)]+)\))");
  for (std::sregex_iterator link(text.begin(), text.end(), chart), end; link != end; ++link) {
    EXPECT_TRUE(read_file(here() / link->str(1)).starts_with("<svg")) << link->str(1);
  }
}

TEST_P(StoredResult, IsComparedOrRefusedWithTheReason) {
  const StoredKind& kind = GetParam();
  const Words sides = kind.between.empty() ? Words{path()} : Words{"--between"} + kind.between;
  for (const Words& format : {Words{}, Words{"--markdown"}, Words{"--json"}}) {
    const Ended ended = run(Words{"compare", path()} + sides + format);
    if (kind.refusal.empty()) {
      EXPECT_EQ(ended.status, 0) << ended.err;
      EXPECT_TRUE(has(ended.out, "p99")) << ended.out;
    } else {
      EXPECT_EQ(ended.status, kind.status == 0 ? 2 : kind.status) << ended.err;
      EXPECT_TRUE(has(ended.err, kind.refusal)) << ended.err;
    }
  }
}

INSTANTIATE_TEST_SUITE_P(Runs, StoredResult, testing::ValuesIn(kinds_of_run()),
                         [](const auto& each) { return each.param.name; });
INSTANTIATE_TEST_SUITE_P(Experiments, StoredResult, testing::ValuesIn(kinds_of_experiment()),
                         [](const auto& each) { return each.param.name; });

}  // namespace
}  // namespace raftperf::e2e
