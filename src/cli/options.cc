// SPDX-License-Identifier: Apache-2.0
#include "cli/options.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <ctime>

#include "base/prefixed.h"
#include "base/say.h"
#include "base/units.h"
#include "kubernetes/plan/plan_model.h"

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
  const bool is_model = !chosen && run::is_kubernetes(options);
  TRY_ASSIGN(
      target.p99_of_max_ns,
      prefixed("--p99-of: ", record::parse_part_latencies(is_model ? run::kKubernetesP99Of
                                                                   : options.text("p99-of"))));
  if (is_model) {
    target.p99_max_ns = parse_duration(run::kKubernetesP99)->count();
    return target;
  }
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
             : fmt::format("results/{:%Y%m%dT%H%M%SZ}-{}", fmt::gmtime(std::time(nullptr)), what);
}

Result<analysis::Target> read_target(Options& options) {
  TRY(options.resolve());
  return target_of(options);
}

Result<std::optional<analysis::Target>> read_chosen_target(Options& options) {
  TRY_ASSIGN(const auto target, read_target(options));
  return options.first_given(is_target) != nullptr ? std::optional(target) : std::nullopt;
}

analysis::Target target_for(const std::optional<analysis::Target>& chosen,
                            std::span<const analysis::SweepRow> rows) {
  if (const auto target = chosen ? chosen : analysis::stored_target(rows)) {
    return *target;
  }
  const auto has_target = [](const analysis::SweepRow& row) {
    return analysis::stored_target({&row, 1}).has_value();
  };
  if (std::ranges::any_of(rows, has_target)) {
    say(stderr,
        "raftperf: warning: the searches had different targets, so the default applies; choose one "
        "with --p99\n");
  }
  return analysis::kDefaultTarget;
}

}  // namespace raftperf::cli
