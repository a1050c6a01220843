// SPDX-License-Identifier: Apache-2.0
//
// The value of `--server-flags`: words between blanks, which quotes may hold together. Unlike in a
// shell, nothing is expanded.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace raftperf::cluster {

/// Views into `flags`, with their quotes.
inline std::vector<std::string_view> flag_words(std::string_view flags) {
  constexpr std::string_view kBlanks = " \t\r\n";
  std::vector<std::string_view> words;
  for (std::size_t start = flags.find_first_not_of(kBlanks); start < flags.size();) {
    std::size_t end = start;
    while (end < flags.size() && kBlanks.find(flags[end]) == std::string_view::npos) {
      const bool opens = flags[end] == '"' || flags[end] == '\'';
      end = (opens ? std::min(flags.find(flags[end], end + 1), flags.size() - 1) : end) + 1;
    }
    words.push_back(flags.substr(start, end - start));
    start = flags.find_first_not_of(kBlanks, end);
  }
  return words;
}

/// The arguments that a server receives.
inline Result<std::vector<std::string>> split_flags(std::string_view flags) {
  std::vector<std::string> arguments;
  for (const std::string_view word : flag_words(flags)) {
    std::string& argument = arguments.emplace_back();
    char quote = 0;
    for (const char c : word) {
      if (quote == 0 && (c == '"' || c == '\'')) {
        quote = c;
      } else if (c == quote) {
        quote = 0;
      } else {
        argument += c;
      }
    }
    if (quote != 0) {
      return Error::invalid("a quote is not closed").advise("example: \"--label 'two words'\"");
    }
  }
  return arguments;
}

}  // namespace raftperf::cluster
