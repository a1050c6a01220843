// SPDX-License-Identifier: Apache-2.0
#include "report/group_lines.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cmath>

#include "base/collections.h"
#include "base/escape.h"
#include "base/numbers.h"
#include "conclude/group_words.h"

namespace raftperf::report {
namespace {

std::vector<std::string> leader_parts(const record::GroupsRecord& groups) {
  std::vector parts{
      fmt::format("{}, {} active", count_text(groups.count), count_text(groups.active))};
  if (groups.started < groups.count) {
    parts.push_back("the largest count that started was " + count_text(groups.started));
    return parts;
  }
  if (!groups.leaders.empty()) {
    parts.push_back(fmt::format(
        "the nodes led {}", fmt::join(to_vector<std::string>(groups.leaders, count_text), " + ")));
  }
  if (groups.last_step && groups.election_s) {
    parts.push_back(fmt::format("the last {} had leaders {:.1f} s after their start",
                                count_text(*groups.last_step), *groups.election_s));
  }
  if (groups.changed_leader > 0U && groups.failovers.empty()) {
    parts.push_back(count_text(groups.changed_leader.value_or(0)) +
                    " changed their leader during the load");
  }
  return parts;
}

std::vector<std::string> cost_parts(const record::GroupsRecord& groups) {
  std::vector<std::string> parts;
  const auto add = [&parts](const std::optional<double>& value, double unit,
                            std::string_view words) {
    if (value) {
      parts.push_back(fmt::format(
          "{} {}", count_text(static_cast<std::uint64_t>(std::llround(*value / unit))), words));
    }
  };
  add(groups.memory_bytes, 0x1p20, "MiB");
  add(groups.cores, 0.01, "% of a core");
  add(groups.threads, 1, "threads");
  add(groups.descriptors, 1, "descriptors");
  add(groups.packets_per_s, 1, "packets/s");
  if (groups.entries_per_sync) {
    parts.push_back(fmt::format("{:.2f} entries per sync", *groups.entries_per_sync));
  }
  return parts;
}

}  // namespace

Blocks group_lines(const record::RunRecord& record) {
  if (!record.groups) {
    return {};
  }
  Blocks lines = field("groups", leader_parts(*record.groups));
  if (std::vector<std::string> costs = cost_parts(*record.groups); !costs.empty()) {
    lines += field("each node", std::move(costs));
  }
  return lines +
         fields("failover",
                to_vector<std::string>(
                    record.groups->failovers, [](const record::GroupFailoverRecord& each) {
                      return fmt::format("{}: of the {} groups of node{}, {}{}",
                                         printable_text(each.fault), count_text(each.groups),
                                         fmt::join(each.nodes, ","), conclude::failover_words(each),
                                         each.without_leader > 0
                                             ? fmt::format(" for {:.0f} s", each.watched_s)
                                             : "");
                    }));
}

}  // namespace raftperf::report
