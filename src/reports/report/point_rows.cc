// SPDX-License-Identifier: Apache-2.0
#include "report/point_rows.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <set>

#include "base/collections.h"
#include "base/json_text.h"
#include "base/numbers.h"

namespace raftperf::report {

using analysis::Conditions;
using analysis::SweepRow;

std::vector<std::string> configuration_names(const std::vector<Conditions>& configurations) {
  std::map<std::string, std::set<Conditions>> by_system;
  std::set<std::optional<std::uint64_t>> versions;
  for (const Conditions& each : configurations) {
    by_system[each.system].insert(each);
    versions.insert(each.measurement_version);
  }
  std::map<Conditions, std::string> known;
  for (const auto& [system, own] : by_system) {
    const std::vector<Conditions> all(own.begin(), own.end());
    const std::vector<std::string> labels = analysis::all_apart(all);
    for (std::size_t i = 0; i < all.size(); ++i) {
      std::string name = with_version(system + (labels[i].empty() ? "" : ", " + labels[i]), all[i]);
      // Also between systems, since they stand in one table.
      if (const auto version = all[i].measurement_version;
          version && versions.size() > 1 && name.find("measurement version") == std::string::npos) {
        name += fmt::format(", measurement version {}", *version);
      }
      known[all[i]] = std::move(name);
    }
  }
  return to_vector<std::string>(configurations, [&](const auto& each) { return known.at(each); });
}

Figure ranges_chart(const Subject& subject, std::string title, std::string caption,
                    const std::vector<NamedPoint>& points) {
  record::Json rows = record::Json::array();
  for (const auto& [name, row] : points) {
    rows.push_back({{"series", row.system},
                    {"colour", subject.colour_of(row.system)},
                    {"doubt", row.rig == RigStatus::kSuspect
                                  ? fmt::format("{}", fmt::join(reasons_of(row), ", "))
                                  : ""},
                    {"label", name},
                    {"note", row.achieved_per_s ? achieved_text(row) + " achieved" : ""},
                    {"values",
                     {{"p50", micros_json(row.p50_ns)},
                      {"p99", micros_json(row.p99_ns)},
                      {"p99.99", micros_json(row.p99_99_ns)},
                      {"max", micros_json(row.max_ns)}}}});
  }
  return {.title = std::move(title),
          .caption = std::move(caption),
          .kind = "ranges",
          .data = {{"rows", rows}, {"target", subject.target_json()}}};
}

std::string achieved_text(const SweepRow& row) {
  return row.achieved_per_s ? rate_text(*row.achieved_per_s) : "-";
}

Cell caveat_cell(const SweepRow& row) {
  std::vector<std::string_view> words;
  if (row.load == LoadStatus::kOverloaded) {
    words.push_back(to_string(row.load));
  }
  if (row.rig == RigStatus::kSuspect) {
    words.push_back(to_string(row.rig));
  }
  return {fmt::format("{}", fmt::join(words, ", ")), Tone::kDoubt};
}

}  // namespace raftperf::report
