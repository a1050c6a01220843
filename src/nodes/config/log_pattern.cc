// SPDX-License-Identifier: Apache-2.0
#include "config/log_pattern.h"

#include <algorithm>
#include <array>
#include <cstdlib>

#include "config/description_keys.h"
#include "config/toml_reader.h"

namespace raftperf::cluster {
namespace {

// regcomp recurses into every group, and copies what a bound repeats.
constexpr std::size_t kPatternMax = 2048;
constexpr double kCopiesMax = 10'000;

/// An upper bound of how often `{N}` and `{M,N}` copy one part of the expression.
double copies_in(const std::string& expression) {
  double nested = 1;
  double single = 1;
  for (std::size_t at = 1; (at = expression.find('{', at)) != std::string::npos; ++at) {
    char* end = nullptr;
    double bound = std::strtod(expression.c_str() + at + 1, &end);
    bound = std::max({1.0, bound, *end == ',' ? std::strtod(end + 1, nullptr) : 0});
    if (expression[at - 1] == ')' || expression[at - 1] == '}') {
      nested *= bound;
    } else {
      single = std::max(single, bound);
    }
  }
  return nested * single;
}

}  // namespace

Result<LogPattern> LogPattern::compile(const std::string& expression) {
  if (expression.size() > kPatternMax || copies_in(expression) > kCopiesMax) {
    return Error::invalid("is too large")
        .advise("use at most {} characters, and * instead of large bounds", kPatternMax);
  }
  auto compiled = std::make_unique<regex_t>();
  if (const int error = ::regcomp(compiled.get(), expression.c_str(), REG_EXTENDED); error != 0) {
    std::array<char, 128> reason{};
    ::regerror(error, compiled.get(), reason.data(), reason.size());
    return Error::invalid("is not a regular expression ({})", reason.data())
        .advise("use POSIX extended syntax");
  }
  LogPattern pattern;
  pattern.compiled_.reset(compiled.release(), [](regex_t* owned) {
    ::regfree(owned);
    delete owned;
  });
  return pattern;
}

std::optional<std::string> LogPattern::match(const std::string& line) const {
  std::array<regmatch_t, 2> groups{};
  if (::regexec(compiled_.get(), line.c_str(), groups.size(), groups.data(), 0) != 0) {
    return std::nullopt;
  }
  const auto [from, to] = groups[1];
  return from < 0
             ? ""
             : line.substr(static_cast<std::size_t>(from), static_cast<std::size_t>(to - from));
}

std::map<std::string, std::string> read_patterns(TomlReader& top, const char* name) {
  std::map<std::string, std::string> patterns;
  auto table = top.table(name);
  if (!table) {
    return patterns;
  }
  for (const DescriptionKey& key : description_keys(name)) {
    const std::string cause(key.name);
    const std::string expression = table->text(cause, "");
    if (expression.empty()) {
      continue;
    }
    if (const auto compiled = LogPattern::compile(expression); !compiled) {
      table->fail(cause, compiled.error());
    }
    patterns[cause] = expression;
  }
  table->finish();
  return patterns;
}

}  // namespace raftperf::cluster
