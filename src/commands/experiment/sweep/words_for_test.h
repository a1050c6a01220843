// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "experiment/sweep/plan.h"

namespace raftperf::sweep {

inline Result<Plan> parse(const std::string& text) {
  return parse_plan(text, "p.toml",
                    {.systems = {"aeron", "braft", "libraft"}, .built = {"libraft"}});
}

inline std::vector<Point> points_of(const std::string& plan, std::uint64_t seed = 1) {
  return points_in_order(parse(plan).value(), seed).value();
}

inline std::vector<std::string> names_of(const std::vector<Point>& points) {
  std::vector<std::string> names;
  for (const Point& point : points) {
    names.push_back(point.name());
  }
  return names;
}

}  // namespace raftperf::sweep
