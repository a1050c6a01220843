// SPDX-License-Identifier: Apache-2.0
#include "base/date_time.h"

#include <gtest/gtest.h>

namespace raftperf {
namespace {

using namespace std::chrono_literals;

TEST(DateTime, IsReadWithItsFractionAndZone) {
  for (const char* text : {"2023-11-14T22:13:20.25Z", "2023-11-14 22:13:20,250 UTC",
                           "2023-11-15 00:13:20.25+02:00", "2023-11-14 05:13:20.25 PM -0500"}) {
    const DateTime time = date_time_at(std::string(text) + " started").value();
    EXPECT_EQ(time.since_1970, 1'700'000'000'250ms) << text;
    EXPECT_EQ(time.size, std::string_view(text).size()) << text;
  }
  EXPECT_EQ(date_time_at("2 Jan 1970 12:01 am", "%d %b %Y").value().since_1970, 24h + 1min);
}

TEST(DateTime, TheNextWordOfALogIsNoSuffix) {
  for (const std::string time : {"1970-01-01 06:00:00.1", "1970-01-01 18:00:00.1"}) {
    const DateTime alone = date_time_at(time).value();
    for (const char* word : {" amqp", " pmem", " PM_WORKER", " am.queue", " -10ms", " +1234567"}) {
      const DateTime found = date_time_at(time + word).value();
      EXPECT_EQ(found.since_1970, alone.since_1970) << time << word;
      EXPECT_EQ(found.size, time.size()) << time << word;
    }
  }
  EXPECT_EQ(date_time_at("1970-01-01 18:00:00 am I the leader").value().since_1970, 18h);
}

TEST(DateTime, MustExist) {
  for (const char* text : {"2023-02-30 10:00:00", "2023-02-03", "23-02-03 10:00:00", ""}) {
    EXPECT_FALSE(date_time_at(text)) << text;
  }
}

}  // namespace
}  // namespace raftperf
