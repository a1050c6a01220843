// SPDX-License-Identifier: Apache-2.0
#include "analysis/configuration_labels.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "analysis/comparison.h"
#include "base/collections.h"

namespace raftperf::analysis {
namespace {

/// Conditions for people, in the order in which they are named. Empty: not known, or the default.
using Texts = std::array<std::string, 13>;
constexpr std::size_t kSize = 3;
constexpr std::size_t kAddresses = 5;
constexpr std::size_t kVariant = 11;

Texts texts_of(const Conditions& of) {
  return {
      of.burst ? fmt::format("burst {}", *of.burst) : "",
      of.profile,
      of.durability,
      of.nodes ? fmt::format("{} node{}", *of.nodes, *of.nodes == 1 ? "" : "s") : "",
      of.placement,
      of.cluster.empty() ? "" : "at " + of.cluster,
      of.topology,
      of.node_machines.empty() ? "" : "nodes on " + of.node_machines,
      of.version.empty() ? "" : "version " + of.version,
      of.machine,
      of.build,
      of.variant,
      of.measurement_version ? fmt::format("measurement version {}", *of.measurement_version) : ""};
}

using Parts = std::vector<std::string>;

/// Each option of the variant, and each knob of its `set`.
Parts parts_of(const Conditions& conditions) {
  Parts parts;
  for (const auto& [key, value] : asked_of(SweepRow{{.variant = conditions.variant}})) {
    if (key == "set") {
      append(parts, knobs_in(value));
    } else if (key != "system" && key != "mode") {
      parts.push_back(fmt::format("{}{}{}", key, key.empty() ? "" : "=", value));
    }
  }
  return parts;
}

/// The parts of each list that not all lists have.
std::vector<std::string> without_shared(std::vector<Parts> lists) {
  std::map<std::string, std::size_t> lists_with;
  for (const Parts& parts : lists) {
    for (const std::string& part : std::set(parts.begin(), parts.end())) {
      ++lists_with[part];
    }
  }
  std::vector<std::string> texts;
  for (Parts& parts : lists) {
    std::erase_if(parts, [&](const std::string& part) { return lists_with[part] == lists.size(); });
    texts.push_back(fmt::format("{}", fmt::join(parts, " ")));
  }
  return texts;
}

std::vector<Texts> all_texts(const std::vector<Conditions>& all) {
  auto variants = to_vector<Parts>(all, parts_of);
  const std::vector<std::string> differing = without_shared(std::move(variants));
  std::map<std::string, std::set<std::string>> spellings;
  for (std::size_t i = 0; i < all.size(); ++i) {
    spellings[differing[i]].insert(all[i].variant);
  }
  std::vector<Texts> texts;
  for (std::size_t i = 0; i < all.size(); ++i) {
    texts.push_back(texts_of(all[i]));
    if (spellings[differing[i]].size() == 1) {  // Otherwise only their order tells them apart.
      texts.back()[kVariant] = differing[i];
    }
  }
  return texts;
}

std::string named_against(const Texts& own, const std::vector<Texts>& others) {
  std::array<bool, std::tuple_size_v<Texts>> named{};
  std::vector<Texts> alike;  // as far as both are known
  for (const Texts& theirs : others) {
    bool told = theirs == own;
    for (std::size_t i = 0; i < own.size(); ++i) {
      // A list of addresses is long, and the size of the cluster says enough.
      const bool counts = i != kAddresses || own[kSize] == theirs[kSize];
      if (counts && own[i] != theirs[i] && !own[i].empty() && !theirs[i].empty()) {
        named[i] = told = true;
      }
    }
    if (!told) {
      alike.push_back(theirs);
    }
  }
  for (const bool only_named : {true, false}) {
    for (std::size_t i = 0; i < own.size(); ++i) {
      if (!own[i].empty() && (named[i] || !only_named)) {
        named[i] |= std::erase_if(alike, [i](const Texts& each) { return each[i].empty(); }) > 0;
      }
    }
  }
  std::string text;
  for (std::size_t i = 0; i < own.size(); ++i) {
    text += named[i] ? (text.empty() ? "" : ", ") + own[i] : "";
  }
  return text;
}

/// A bit for each condition that is known.
unsigned known_of(const Texts& texts) {
  unsigned known = 0;
  for (const std::string& text : texts) {
    known = known << 1U | (text.empty() ? 0U : 1U);
  }
  return known;
}

/// Among configurations with the same known conditions, two examples of each condition's values
/// tell as much as all of them.
std::vector<std::string> labels_of(const std::vector<Texts>& all) {
  std::map<unsigned, std::vector<std::size_t>> by_known;
  std::map<std::pair<std::size_t, std::string>, std::set<std::string>> values;
  std::set<Texts> examples;
  for (std::size_t at = 0; at < all.size(); ++at) {
    const Texts& texts = all[at];
    by_known[known_of(texts)].push_back(at);
    for (std::size_t i = 0; i < texts.size(); ++i) {
      std::set<std::string>& seen = values[{i, i == kAddresses ? texts[kSize] : ""}];
      if (!texts[i].empty() && seen.size() < 2 && seen.insert(texts[i]).second) {
        examples.insert(texts);
      }
    }
  }
  std::vector<std::string> labels(all.size());
  for (const auto& [known, group] : by_known) {
    std::vector<Texts> others(examples.begin(), examples.end());
    std::ranges::copy_if(all, std::back_inserter(others),
                         [mask = known](const Texts& texts) { return known_of(texts) != mask; });
    for (const std::size_t at : group) {
      labels[at] = named_against(all[at], others);
    }
  }
  return labels;
}

/// The knobs and checksums usually follow from the rest, so they are named only where that is
/// equal.
void name_servers(const std::vector<Conditions>& all, const std::vector<Texts>& texts,
                  std::vector<std::string>& labels) {
  std::map<Texts, std::vector<std::size_t>> twins;
  for (std::size_t i = 0; i < all.size(); ++i) {
    twins[texts[i]].push_back(i);
  }
  for (const auto& [shared, indices] : twins) {
    std::vector<Parts> lists;
    for (const std::size_t i : indices) {
      Parts& parts = lists.emplace_back(knobs_in(all[i].knobs));
      for (const auto& [name, checksum] :
           {std::pair("server ", all[i].server), {"description ", all[i].description}}) {
        if (!checksum.empty()) {
          parts.push_back(name + checksum);
        }
      }
    }
    const std::vector<std::string> own = without_shared(std::move(lists));
    for (std::size_t i = 0; i < indices.size(); ++i) {
      std::string& label = labels[indices[i]];
      label += (label.empty() || own[i].empty() ? "" : ", ") + own[i];
    }
  }
}

}  // namespace

std::vector<std::string> all_apart(const std::vector<Conditions>& all) {
  const std::vector<Texts> texts = all_texts(all);
  std::vector<std::string> labels = labels_of(texts);
  name_servers(all, texts, labels);
  return labels;
}

}  // namespace raftperf::analysis
