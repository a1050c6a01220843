// SPDX-License-Identifier: Apache-2.0
#include "report/function_costs.h"

#include <nlohmann/json.hpp>

#include "report/sections.h"
#include "report/temporary_folder_for_test.h"

namespace raftperf::report {
namespace {

class FunctionCosts : public FolderTest {
 protected:
  /// A run of `ok` operations whose leader has these stacks, sampled every millisecond.
  RunInput run(std::uint64_t ok, const std::string& stacks) {
    RunInput made{.folder =
                      write(std::to_string(++runs_) + "/leader.folded", stacks).parent_path()};
    made.record.system = "one";
    made.record.books.ok = ok;
    made.record.flamegraphs = {{.role = "leader", .file = "leader.folded", .interval_us = 1000}};
    made.row = analysis::sweep_row(made.record);
    return made;
  }

  static ProfileComparison compare(const RunInput& a, const RunInput& b) {
    return compare_profiles({{.asked = analysis::asked_of(a.row)}}, {a}, {b});
  }

 private:
  int runs_ = 0;
};

TEST_F(FunctionCosts, TheKernelAndUnnamedCodeCountForTheirCaller) {
  const auto functions = self_samples({{"main;write;[libc.so.6];vfs_write_[k]", 3},
                                       {"main;write;syscall.Syscall6", 2},
                                       {"[etcd];read_[k]", 4}});
  EXPECT_EQ(functions.at("write").at("main"), 5U);
  EXPECT_EQ(functions.at("[etcd]").at(""), 4U);
  EXPECT_EQ(functions.size(), 2U);
}

// B completes half as many operations, so equal counts mean twice the time for each.
TEST_F(FunctionCosts, GrowthIsPerOperationAndBeyondSamplingError) {
  const ProfileComparison comparison =
      compare(run(10'000, "main;parse 2000\nmain;hash 1000\nmain;log;copy 100\nmain;rare 2\n"),
              run(5000,
                  "main;parse 1000\nmain;hash 1000\nmain;log;copy 50\nmain;apply;copy 900\n"
                  "main;rare 6\n"));
  ASSERT_EQ(comparison.roles.size(), 1U);
  EXPECT_NEAR(comparison.roles[0].cpu.a, 310.2, 1e-6);
  const auto& grew = comparison.roles[0].cpu.grew;
  ASSERT_EQ(grew.size(), 2U);
  EXPECT_EQ(grew[0].function, "copy");
  EXPECT_EQ(grew[0].context, "apply");
  EXPECT_NEAR(grew[0].b - grew[0].a, 180, 1e-6);
  EXPECT_EQ(profile_comparison_json(comparison)["roles"][0]["grew"][1]["function"], "hash");
  const std::string text = profile_comparison_text(comparison);
  EXPECT_NE(text.find("10.00  190.00  +180.00\n  from apply\n"), std::string::npos) << text;
}

TEST_F(FunctionCosts, NamesWhatShrankAndWhatWaitsButNotABusierMachine) {
  const auto with_waits = [this](const std::string& cpu, const std::string& wall_clock) {
    RunInput made = run(1000, cpu);
    write(made.folder.filename().string() + "/wall.folded", wall_clock);
    made.record.flamegraphs[0].wall_file = "wall.folded";
    made.record.window.measure_s = 10;
    return made;
  };
  const std::string always = "[waiting];timer;time.Sleep 10000\n";
  const ProfileDifference difference =
      compare(with_waits("main;write 5000\nmain;clone 100\n", always + "[idle];poll 9000\n"),
              with_waits("main;write 6500\n", always + "[waiting];append;std::nap;usleep 6000\n"))
          .roles.at(0);
  EXPECT_TRUE(difference.cpu.grew.empty());
  EXPECT_EQ(difference.cpu.shrank.at(0).function, "clone");
  ASSERT_EQ(difference.waiting.value().grew.size(), 1U);
  EXPECT_EQ(difference.waiting->grew[0].function, "append");
  EXPECT_NEAR(difference.waiting->grew[0].b, 0.6, 1e-9);
  EXPECT_TRUE(difference.waiting->shrank.empty());
}

TEST_F(FunctionCosts, SaysWhyProfilesAreNotCompared) {
  const RunInput a = run(100, "main 1\n");
  RunInput b = run(100, "main\n");
  EXPECT_TRUE(compare(a, b).notes.at(0).ends_with("line 1 is not a stack with a count"));
  b.record.flamegraphs[0].kernel = false;
  EXPECT_TRUE(compare(a, b).notes.at(0).starts_with("only some include the kernel"));
  b.record.flamegraphs.clear();
  EXPECT_TRUE(compare(a, b).notes.at(0).starts_with("both sides need a run with --flamegraph"));
  EXPECT_EQ(profile_comparison_text(compare(b, b)), "");
}

TEST_F(FunctionCosts, TheGraphNestsFramesAndLeavesNarrowOnesToTheirCaller) {
  const RunInput one = run(100, "a 100\na b 300\na;c 400\na;c;d 199\na;narrow 1\n");
  const Inputs inputs{.runs = {one}, .rows = {one.row}};
  const Section section = flamegraphs_section(Subject(inputs));
  EXPECT_EQ(std::get<Figures>(section.blocks.at(1).content).at(0).data["frames"].dump(),
            R"([[null,"all",1000],[0,"a",700],[1,"c",599],[2,"d",199],[0,"a b",300]])");
}

}  // namespace
}  // namespace raftperf::report
