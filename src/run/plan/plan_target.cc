// SPDX-License-Identifier: Apache-2.0
#include "plan/plan_target.h"

#include <cctype>

#include "base/prefixed.h"
#include "base/units.h"
#include "kubernetes/plan/plan_model.h"

namespace raftperf::run {
namespace {

analysis::Target workload_target(const Options& options) {
  if (!is_kubernetes(options)) {
    return analysis::kDefaultTarget;
  }
  return {.p99_max_ns = parse_duration(kKubernetesP99).value().count(),
          .p99_of_max_ns = record::parse_part_latencies(kKubernetesP99Of).value()};
}

}  // namespace

Result<analysis::Target> given_target(const Options& options) {
  analysis::Target target;
  if (options.given("p99-of")) {
    TRY_ASSIGN(target.p99_of_max_ns,
               prefixed("--p99-of: ", record::parse_part_latencies(options.text("p99-of"))));
  }
  for (const auto& [name, limit] : analysis::kTargetPercentiles) {
    const std::string& text = options.text(name);
    if (text.empty() || !options.given(name)) {
      continue;
    }
    if (std::isdigit(static_cast<unsigned char>(text.back())) != 0) {
      return Error::invalid("--{0} {1}: seconds, or did you mean --{0} {1}ms?", name, text);
    }
    target.*limit = options.duration(name).count();
  }
  target.mark_all_given();
  return target;
}

Result<analysis::Target> target_of(const Options& options) {
  TRY_ASSIGN(const analysis::Target given, given_target(options));
  return workload_target(options).with(given);
}

}  // namespace raftperf::run
