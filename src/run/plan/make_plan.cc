// SPDX-License-Identifier: Apache-2.0
#include "plan/make_plan.h"

#include "config/server_secrets.h"
#include "kubernetes/plan/plan_objects.h"
#include "plan/admission_limit.h"
#include "plan/plan_conditions.h"
#include "plan/plan_faults.h"
#include "plan/plan_flamegraph.h"
#include "plan/plan_groups.h"
#include "plan/plan_load.h"
#include "plan/plan_placement.h"
#include "plan/plan_preset.h"
#include "plan/plan_system.h"
#include "plan/plan_target.h"
#include "plan/plan_values.h"
#include "plan/plan_workers.h"
#include "plan/plan_workload.h"
#include "record/options.h"

namespace raftperf::run {

Result<Plan> make_plan(Options& options, const std::string& system, const Place& place) {
  reserve_namespaces(options);
  Plan plan;
  plan.system = system;
  plan.plugin_dir = place.build;
  plan.profile = options.text("profile");
  TRY_ASSIGN(plan.target, target_of(options));
  TRY(plan_preset(options));
  plan_deployment(options);
  plan.check_perf = check_perf_size(options);
  TRY(plan_load(options, plan.load));
  TRY(plan_system(options, place, plan));
  TRY(plan_groups(options, plan));
  TRY(plan_workload(options, plan));
  TRY(plan_values(plan));
  TRY(plan_objects(options, plan));
  TRY(plan_faults(options, place, plan));
  TRY(plan_clients(options, place, plan));
  TRY(plan_flamegraph(options, plan));
  plan_workers(options, plan);
  plan_cores(plan);
  admit_all_clients(plan);
  plan.auto_warmup = options.text("warmup") == "auto";
  plan.verify = options.text("verify") == "on";
  if (options.has_value("out")) {
    plan.out = options.text("out");
  }
  if (options.has_value("hdr-out")) {
    plan.hdr_out = options.text("hdr-out");
  }
  plan.options = options.records();
  const std::string exempt = plan.servers ? record::public_knobs(*plan.servers) : "";
  for (record::OptionRecord& option : plan.options) {
    option.value = record::redact_option(option.name, option.value, exempt);
  }
  if (plan.servers && !plan.servers->choice.checksum.empty()) {
    plan.options.push_back({.name = std::string(record::kChecksumOption),
                            .value = plan.servers->choice.checksum,
                            .source = "executable"});
  }
  if (!exempt.empty()) {
    plan.options.push_back(
        {.name = std::string(record::kPublicKnobsOption), .value = exempt, .source = "system"});
  }
  return plan;
}

}  // namespace raftperf::run
