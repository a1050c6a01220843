// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "plan/make_plan.h"

namespace raftperf::run {

/// The plan of `raftperf run SYSTEM WORDS...`. REQUIRES: each option is followed by its value.
inline Result<Plan> plan_words(const std::string& system, const std::vector<std::string>& words,
                               const Place& place) {
  Options options;
  for (std::size_t i = 0; i + 1 < words.size(); i += 2) {
    TRY(options.give(words[i].substr(2), words[i + 1]));
  }
  return make_plan(options, system, place);
}

namespace planning {

using Words = std::vector<std::string>;

inline const Place kHere{.executable = {}, .build = "no-such-build", .root = "."};

/// With the address of a cluster that is never asked.
inline Result<Plan> plan(const std::string& system, Words words) {
  if (system != "sim") {
    words.insert(words.begin(), {"--nodes", "127.0.0.1:9100"});
  }
  return plan_words(system, words, kHere);
}

inline std::string error_of(const std::string& system, const Words& words) {
  const auto planned = plan(system, words);
  return planned ? "" : planned.error();
}

inline std::string recorded(const std::string& system, const std::string& name,
                            const Words& words = {}) {
  const auto session = plan(system, words);
  EXPECT_TRUE(session.ok()) << session.error();
  const auto option = std::find_if(session->options.begin(), session->options.end(),
                                   [&](const auto& each) { return each.name == name; });
  return option->value + " by " + option->source;
}

}  // namespace planning

}  // namespace raftperf::run
