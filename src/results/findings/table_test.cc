// SPDX-License-Identifier: Apache-2.0
#include "findings/table.h"

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "findings/codes.h"

namespace raftperf::conclude {
namespace {

TEST(Findings, HaveOneRowEach) {
  for (const Definition& finding : definitions()) {
    EXPECT_EQ(find_definition(finding.code), &finding) << finding.code;
    EXPECT_EQ(parse_effect(to_string(finding.effect)), finding.effect);
  }
}

TEST(Findings, OfTheSystemNeverCastDoubtOnTheMeasurement) {
  for (const Definition& finding : definitions()) {
    const bool caveats = finding.effect == Effect::kSuspect || finding.effect == Effect::kInvalid;
    EXPECT_FALSE(caveats && finding.subject == Subject::kSystem) << finding.code;
  }
}

TEST(Findings, AdviseNothingThatAClosedLoopLacks) {
  const auto is_open_only = [](std::string_view code) {
    return code.starts_with("rig_") || code == "dropped" || code == "achieved" ||
           code == "cap_bound" || code == "backlog_at_start" || code == "bottleneck_in_flight";
  };
  for (const Definition& finding : definitions()) {
    for (Circumstances others = 0; others < 2 * kSynced; ++others) {
      const std::string_view advice = advice_for(finding, others | kClosedLoop);
      for (const char* lacking : {"the rate", "lower rate", "--max-inflight", "--pace"}) {
        EXPECT_TRUE(is_open_only(finding.code) || advice.find(lacking) == std::string_view::npos)
            << finding.code << ": " << advice;
      }
    }
  }
}

TEST(Findings, DoNotAdviseWhatWasAlreadyDoneOrCannotHelp) {
  for (const Definition& finding : definitions()) {
    EXPECT_EQ(advice_for(finding, kAutoWarmup).find("--warmup auto"), std::string_view::npos);
    EXPECT_EQ(advice_for(finding, kSharedCore).find("--workers"), std::string_view::npos);
    EXPECT_EQ(advice_for(finding, kExternal | kDisrupted).find("logs/"), std::string_view::npos);
  }
}

TEST(Findings, AnUnknownCodeSpoilsATrial) {
  EXPECT_TRUE(Codes("steal of_a_later_release").any_means(InSearch::kSpoils));
  EXPECT_FALSE(Codes("steal rig_late").any_means(InSearch::kSpoils));
  EXPECT_FALSE(Codes("").any_means(InSearch::kSpoils));
  EXPECT_EQ(definition_of("of_a_later_release").words, "of_a_later_release");
}

TEST(Findings, TheReferenceIsCurrent) {
  std::ostringstream page;
  page << std::ifstream("docs/FINDINGS.md").rdbuf();
  EXPECT_EQ(page.str(), findings_reference()) << "update it with: make reference";
}

}  // namespace
}  // namespace raftperf::conclude
