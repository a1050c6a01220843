// SPDX-License-Identifier: Apache-2.0
#include "analysis/similar_names.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>
#include <set>

#include "base/text_encoding.h"

namespace raftperf::analysis {

std::vector<std::string> similar_name_notes(const std::vector<SweepRow>& rows) {
  std::vector<std::string> notes;
  for (const auto& [plural, member] : {std::pair("systems", &Conditions::system),
                                       {"profiles", &Conditions::profile},
                                       {"durability classes", &Conditions::durability},
                                       {"placements", &Conditions::placement},
                                       {"clusters", &Conditions::cluster},
                                       {"versions", &Conditions::version},
                                       {"machines", &Conditions::machine},
                                       {"builds", &Conditions::build},
                                       {"variants", &Conditions::variant}}) {
    std::set<std::string> names;
    for (const SweepRow& row : rows) {
      names.insert(row.*member);
    }
    std::map<std::string, std::vector<std::string>> spellings;
    for (const std::string& name : names) {
      std::string key = ascii_lower(name);
      key.erase(key.find_last_not_of('.') + 1);
      spellings[key].push_back(name);
    }
    for (const auto& [key, alike] : spellings) {
      if (alike.size() > 1) {
        notes.push_back(fmt::format("{} count as different {}; use one spelling to merge them",
                                    fmt::join(alike, " and "), plural));
      }
    }
  }
  return notes;
}

}  // namespace raftperf::analysis
