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
  std::string pointer;   ///< To a value in the JSON of `analyze`.
  nlohmann::json value;
  Words between{};        ///< For `compare`. Empty: the result is both of its sides.
  std::string refusal{};  ///< Why `compare` gives no comparison; empty if it gives one.
};

std::ostream& operator<<(std::ostream& stream, const StoredKind& kind) {
  return stream << kind.path;
}

std::vector<StoredKind> stored_kinds() {
  const std::string twice = "in A and in B";
  const std::string fault = "a planned fault";
  const std::string first_system = "/answer/systems/0/system";
  const std::string status = "/run/conclusion/exit_status";
  const std::string verdict = "/random/0/conclusion/exit_status";
  return {
      {"Open",
       "9505dbab/open",
       0,
       "libraft misses the target at 1,000/s",
       first_system,
       "libraft",
       {},
       twice},
      {"Closed", "9db73ab3/closed", 0, "libraft", status, 0, {}, twice},
      {"RecordedLoad", "9505dbab/rates", 0, "slower than the target", status, 0, {}, twice},
      {"Kubernetes",
       "9505dbab/kubernetes",
       0,
       "50 Kubernetes nodes",
       first_system,
       "etcd",
       {},
       twice},
      {"Fault", "9505dbab/fault", 0, "an outage of 1.54 s", status, 0, {}, fault},
      {"CheckedWrites", "9505dbab/writes", 0, "an outage of 1.59 s", status, 0, {}, fault},
      {"Replacement", "9505dbab/replace-library", 0, "an outage of 1.44 s", status, 0, {}, fault},
      {"FailedStart", "9505dbab/failed-start", 4, "killed by SIGSEGV", status, 4, {}, "INVALID"},
      {"Sweep",
       "9505dbab/sweep",
       0,
       "sustains 2,000/s or more",
       first_system,
       "libraft",
       {},
       twice},
      {"InterruptedSweep",
       "b0910d5/sweep-interrupted",
       0,
       "libraft",
       first_system,
       "libraft",
       {},
       twice},
      {"Search", "9505dbab/search", 0, "sustains 1,290/s", first_system, "sim", {}, twice},
      {"Bench",
       "9505dbab/bench",
       0,
       "59 times etcd",
       first_system,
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
       fault},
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
       verdict,
       1,
       {},
       "a safety violation"},
      {"RandomPassed",
       "9505dbab/random-passed",
       0,
       "passed 1 round with 4 confirmed faults",
       verdict,
       0,
       {},
       "open it with raftperf analyze"},
      {"Mixed", "a1a605fe", 1, "VIOLATED SAFETY in round 2", verdict, 1, {}, twice}};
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

INSTANTIATE_TEST_SUITE_P(Of, StoredResult, testing::ValuesIn(stored_kinds()),
                         [](const auto& each) { return each.param.name; });

}  // namespace
}  // namespace raftperf::e2e
