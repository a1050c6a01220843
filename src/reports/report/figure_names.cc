// SPDX-License-Identifier: Apache-2.0
#include "report/figure_names.h"

#include <fmt/format.h>

#include <cctype>
#include <set>

namespace raftperf::report {
namespace {

/// Lower-case letters and digits, with single dashes between them.
std::string in_a_file_name(const std::string& text) {
  constexpr std::size_t kLengthMax = 120;
  std::string name;
  for (const char c : text.substr(0, kLengthMax)) {
    if (const auto byte = static_cast<unsigned char>(c); std::isalnum(byte) != 0) {
      name += static_cast<char>(std::tolower(byte));
    } else if (!name.empty() && name.back() != '-') {
      name += '-';
    }
  }
  return name.substr(0, name.find_last_not_of('-') + 1);
}

void name_all(Document& document, std::string prefix, std::set<std::string>& taken) {
  prefix = document.experiment.empty() ? prefix : in_a_file_name(document.experiment);
  for (Section& section : document.sections) {
    for (Block& block : section.blocks) {
      auto* figures = std::get_if<Figures>(&block.content);
      for (std::size_t i = 0; figures != nullptr && i < figures->size(); ++i) {
        Figure& figure = (*figures)[i];
        const std::string name =
            in_a_file_name(fmt::format("{:.40} {} {}", prefix, figure.kind, figure.about));
        figure.file = name;
        for (int number = 2; !taken.insert(figure.file).second; ++number) {
          figure.file = fmt::format("{}-{}", name, number);
        }
      }
    }
  }
  for (Document& other : document.others) {
    name_all(other, prefix, taken);
  }
}

}  // namespace

void name_figures(Document& document) {
  std::set<std::string> taken;
  name_all(document, "", taken);
}

}  // namespace raftperf::report
