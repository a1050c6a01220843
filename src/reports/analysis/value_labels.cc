// SPDX-License-Identifier: Apache-2.0
#include "analysis/value_labels.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "record/options.h"

namespace raftperf::analysis {
namespace {

/// `asked` with an entry for each knob in place of `set`.
Asked with_knobs(Asked asked) {
  const std::string list = value_of(asked, "set");
  asked.erase("set");
  for (std::string_view rest = list; !rest.empty();) {
    const std::string_view knob = rest.substr(0, rest.find(','));
    const std::size_t equals = std::min(knob.find('='), knob.size());
    const std::string name(knob.substr(0, equals));
    asked[asked.contains(name) ? "set." + name : name] =
        knob.substr(std::min(equals + 1, knob.size()));
    rest.remove_prefix(std::min(rest.size(), knob.size() + 1));
  }
  return asked;
}

std::string value_label(const Asked& asked, const std::set<std::string>& keys) {
  std::string label;
  for (const std::string& key : keys) {
    const std::string value = value_of(asked, key);
    const bool names_itself = (key == "executable" || key == "server_flags") && !value.empty();
    label += fmt::format("{}{}{}", label.empty() ? "" : " ", names_itself ? "" : key + "=",
                         value.empty() ? "default" : value);
  }
  return label;
}

}  // namespace

void label_values(std::vector<ValueResult>& values) {
  std::vector<Asked> all;
  std::set<std::string> keys;
  for (const ValueResult& value : values) {
    for (const auto& [key, text] : all.emplace_back(with_knobs(value.asked))) {
      keys.insert(key);
    }
  }
  std::erase_if(keys, [&all](const std::string& key) {
    return std::ranges::all_of(all, [&](const Asked& asked) {
      return value_of(asked, key) == value_of(all.front(), key);
    });
  });
  const auto count_labels = [&all](const std::set<std::string>& used) {
    std::set<std::string> labels;
    for (const Asked& asked : all) {
      labels.insert(value_label(asked, used));
    }
    return labels.size();
  };
  // These follow from the executable, so they are named only where it has changed in place.
  for (const std::string_view implied : {record::kChecksumOption, std::string_view("version")}) {
    std::set<std::string> fewer = keys;
    fewer.erase(std::string(implied));
    if (count_labels(fewer) == values.size()) {
      keys = std::move(fewer);
    }
  }
  // The same knobs can be listed in another order.
  const bool are_distinct = count_labels(keys) == values.size();
  if (!are_distinct) {
    keys.insert("set");
  }
  for (std::size_t i = 0; i < values.size(); ++i) {
    values[i].label = value_label(are_distinct ? all[i] : values[i].asked, keys);
  }
}

}  // namespace raftperf::analysis
