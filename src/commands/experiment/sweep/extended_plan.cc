// SPDX-License-Identifier: Apache-2.0
#include "experiment/sweep/extended_plan.h"

#include <algorithm>

#include "plan/settings.h"
#include "record/options.h"

namespace raftperf::sweep {
namespace {

using Loop = record::OptionSpec::Loop;

/// kBoth if the settings leave it open.
Loop loop_of(const std::vector<Setting>& settings) {
  for (const Setting& setting : settings) {
    if (setting.option == "mode") {
      return setting.values.front() == "open" ? Loop::kOpen : Loop::kClosed;
    }
    if (record::is_load(setting.option)) {
      return record::find_option(setting.option)->loop;
    }
  }
  return Loop::kBoth;
}

/// A malformed list is left to the planning of its runs, which names the mistake.
void inherit_knobs(const Setting& inherited, Setting& own) {
  const auto others = run::parse_settings(inherited.values.front());
  if (!others || inherited.values.size() > 1) {
    return;
  }
  for (std::string& value : own.values) {
    if (auto knobs = run::parse_settings(value)) {
      knobs->insert(others->begin(), others->end());
      value = run::to_text(*knobs);
    }
  }
}

}  // namespace

std::vector<Setting> extended(const std::vector<Setting>& inherited, std::vector<Setting> own) {
  const Loop loop = loop_of(own);
  for (const Setting& setting : inherited) {
    const Loop suits = record::find_option(setting.option)->loop;
    const bool is_of_other_loop = loop != Loop::kBoth && (setting.option == "mode" ||
                                                          (suits != Loop::kBoth && suits != loop));
    const auto same = std::ranges::find(own, setting.option, &Setting::option);
    if (same == own.end() && !is_of_other_loop) {
      own.push_back(setting);
      own.back().line = 0;  // The inherited line number refers to another file.
    } else if (same != own.end() && setting.option == "set") {
      inherit_knobs(setting, *same);
    }
  }
  std::ranges::sort(own, {}, [](const Setting& each) { return record::find_option(each.option); });
  return own;
}

}  // namespace raftperf::sweep
