// SPDX-License-Identifier: Apache-2.0
#include "cli/options.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <cctype>

#include "base/units.h"

namespace raftperf::cli {

Result<std::chrono::seconds> read_limit(const std::string& text, std::chrono::seconds otherwise) {
  if (text.empty()) {
    return otherwise;
  }
  const auto limit = parse_duration(text);
  if (!limit || *limit < std::chrono::seconds(1)) {
    return Error{fmt::format("--limit '{}': must be a duration of at least 1s; example: 2h", text)};
  }
  return std::chrono::duration_cast<std::chrono::seconds>(*limit);
}

bool is_target(const OptionSpec& spec) { return spec.scope == OptionSpec::Scope::kTarget; }

Result<analysis::Target> target_of(const Options& options) {
  analysis::Target target;
  const bool chosen = options.first_given(is_target) != nullptr;
  for (const auto& [name, limit] : analysis::kTargetPercentiles) {
    const std::string& text = options.text(name);
    if (text.empty() || (chosen && !options.given(name))) {
      continue;
    }
    if (std::isdigit(static_cast<unsigned char>(text.back())) != 0) {
      return Error{fmt::format("--{0} {1}: seconds, or did you mean --{0} {1}ms?", name, text)};
    }
    target.*limit = parse_duration(text)->count();
  }
  return target;
}

std::string out_of(const Options& options, const std::string& what) {
  return options.has_value("out")
             ? options.text("out")
             : fmt::format("results/{:%Y%m%dT%H%M%SZ}-{}",
                           fmt::gmtime(std::chrono::system_clock::now()), what);
}

Result<analysis::Target> read_target(Options& options) {
  TRY(options.resolve());
  return target_of(options);
}

}  // namespace raftperf::cli
