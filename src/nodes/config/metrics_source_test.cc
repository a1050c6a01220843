// SPDX-License-Identifier: Apache-2.0
#include "config/metrics_source.h"

#include <gtest/gtest.h>

#include "config/toml_reader.h"

namespace raftperf::cluster {
namespace {

Result<MetricsSource> metrics_of(const std::string& keys) {
  TRY_ASSIGN(const toml::table table, parse_toml("[metrics]\n" + keys, "x.toml"));
  TomlReader::Mistakes mistakes;
  TomlReader top(table, "x.toml", "", mistakes);
  MetricsSource source = read_metrics(top, {{"client", 8000}, {"admin", 8100}});
  TRY(mistakes.report());
  return source;
}

TEST(MetricsSource, NamesAPortAndMetrics) {
  const auto source = metrics_of("port = 'admin'\nsyncs = 'wal_milliseconds'");
  ASSERT_TRUE(source.ok()) << source.error();
  EXPECT_EQ(source->path, "/metrics");
  EXPECT_EQ(source->port_offset, 100);
  EXPECT_EQ(seconds_per_unit(source->syncs), 1e-3);
}

TEST(MetricsSource, EachMistakeIsNamed) {
  for (const auto& [keys, message] :
       {std::pair("syncs = 'wal_seconds_sum'", "metrics.syncs: has no unit"),
        std::pair("entries = 'a{b=\"c\"}'", "metrics.entries: is not a metric name"),
        std::pair("network_bytes = ['a b']", "metrics.network_bytes: is not a metric name"),
        std::pair("port = 'peer'", "'peer' is not in [ports]"),
        std::pair("path = 'metrics'", "metrics.path: is not a path"),
        std::pair("sync = 'wal_seconds'", "metrics.sync")}) {
    const auto source = metrics_of(keys);
    ASSERT_FALSE(source.ok()) << keys;
    EXPECT_NE(source.error().find(message), std::string::npos) << source.error();
  }
}

}  // namespace
}  // namespace raftperf::cluster
