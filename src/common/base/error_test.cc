// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "base/prefixed.h"

namespace raftperf {
namespace {

TEST(Error, KeepsItsAdviceApartFromAProblemWithSemicolons) {
  const Error error = Error::invalid("'{}' is no list", "a; b")
                          .advise("use {}", "commas")
                          .advise("")
                          .advise("see --help");
  EXPECT_EQ(error.message, "'a; b' is no list; use commas; see --help");
  EXPECT_EQ(error.problem(), "'a; b' is no list");
  EXPECT_EQ(error.advice(), "use commas; see --help");
}

TEST(Error, KeepsItsCodeAndAdviceOnItsWayUp) {
  const auto inner = []() -> Result<int> {
    return Error::not_found("no {file}").advise("build it");
  };
  const auto outer = [&inner]() -> Result<void> {
    TRY(prefixed("--executable: ", inner()));
    return {};
  };
  EXPECT_EQ(outer().code(), ErrorCode::kNotFound);
  EXPECT_EQ(outer().failure().problem(), "--executable: no {file}");
  EXPECT_EQ(outer().failure().advice(), "build it");
  EXPECT_EQ(Result<int>(1).code(), ErrorCode::kOk);
}

TEST(Error, OfAPlugInNeedsOnlyAMessage) {
  const Result<void> failed = Error{"no JVM; install one"};
  EXPECT_EQ(failed.code(), ErrorCode::kUnspecified);
  EXPECT_EQ(failed.failure().problem(), failed.error());
}

}  // namespace
}  // namespace raftperf
