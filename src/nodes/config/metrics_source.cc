// SPDX-License-Identifier: Apache-2.0
#include "config/metrics_source.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "config/description_keys.h"
#include "config/toml_reader.h"

namespace raftperf::cluster {
namespace {

void check_metric(TomlReader& table, std::string_view key, const std::string& name) {
  const bool valid = std::ranges::all_of(name, [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_' || c == ':';
  });
  if (!valid) {
    table.fail(key,
               "is not a metric name; give it without labels, e.g. \"process_cpu_seconds_total\"");
  }
}

std::string read_metric(TomlReader& table, std::string_view key) {
  std::string name = table.text(key, "");
  check_metric(table, key, name);
  return name;
}

std::string read_duration_metric(TomlReader& table, std::string_view key) {
  std::string name = read_metric(table, key);
  if (!name.empty() && seconds_per_unit(name) == 0) {
    table.fail(key,
               "has no unit; name a histogram or summary that ends in _seconds, _milliseconds or "
               "_microseconds, without _sum or _count");
  }
  return name;
}

int read_port_offset(TomlReader& table, const std::map<std::string, std::uint16_t>& ports) {
  const std::string name = table.text("port", "client");
  if (name == "client") {
    return 0;
  }
  if (!ports.contains(name) || !ports.contains("client")) {
    table.fail("port", fmt::format("'{0}' is not in [ports]; add it there, e.g. {0} = 9090", name));
    return 0;
  }
  return ports.at(name) - ports.at("client");
}

}  // namespace

double seconds_per_unit(const std::string& name) {
  if (name.ends_with("_seconds")) {
    return 1;
  }
  if (name.ends_with("_milliseconds")) {
    return 1e-3;
  }
  return name.ends_with("_microseconds") ? 1e-6 : 0;
}

MetricsSource read_metrics(TomlReader& top, const std::map<std::string, std::uint16_t>& ports) {
  auto table = top.table("metrics");
  if (!table) {
    return {};
  }
  MetricsSource source{.path = table->text("path", "/metrics"),
                       .port_offset = read_port_offset(*table, ports),
                       .started_only = table->one_of("on", {"all", "started"}, "all") == "started",
                       .syncs = read_duration_metric(*table, "syncs"),
                       .compactions = read_duration_metric(*table, "compactions"),
                       .defragmentations = read_duration_metric(*table, "defragmentations"),
                       .entries = read_metric(*table, "entries"),
                       .defragmenting = read_metric(*table, "defragmenting"),
                       .cpu_seconds = read_metric(*table, "cpu_seconds"),
                       .resident_bytes = read_metric(*table, "resident_bytes"),
                       .network_bytes = table->texts("network_bytes"),
                       .snapshots_installed = read_metric(*table, "snapshots_installed"),
                       .commits = read_duration_metric(*table, "commits"),
                       .database_bytes = read_metric(*table, "database_bytes"),
                       .quota_bytes = read_metric(*table, "quota_bytes")};
  for (const std::string& name : source.network_bytes) {
    check_metric(*table, "network_bytes", name);
  }
  const bool is_path = source.path.starts_with('/') && std::ranges::all_of(source.path, [](char c) {
                         return std::isgraph(static_cast<unsigned char>(c)) != 0;
                       });
  if (!is_path) {
    table->fail("path", "is not a path; start with / and use no spaces, e.g. \"/metrics\"");
  }
  finish_table(*table, "metrics");
  return source;
}

}  // namespace raftperf::cluster
