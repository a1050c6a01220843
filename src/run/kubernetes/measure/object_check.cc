// SPDX-License-Identifier: Apache-2.0
#include "kubernetes/measure/object_check.h"

#include <fmt/format.h>

#include "base/numbers.h"
#include "kubernetes/measure/stores.h"
#include "measure/node_logs.h"

namespace raftperf::run {
namespace {

Result<void> compare_all(const SessionContext& context, load::Objects& objects) {
  TRY_ASSIGN(const auto store, open_store(context));
  const std::vector<load::Group>& groups = context.load.workload.mix.groups;
  for (std::size_t group = 0; group < groups.size(); ++group) {
    if (groups[group].objects > 0) {
      TRY_ASSIGN(const auto stored, store->stored(groups[group]));
      objects.compare(static_cast<std::uint16_t>(group), stored, std::chrono::steady_clock::now());
    }
  }
  return {};
}

}  // namespace

record::CheckRecord check_objects(const SessionContext& context, load::Objects& objects,
                                  record::VerificationRecord& record) {
  const auto read = compare_all(context, objects);
  const load::Objects::Comparison found = objects.comparison();
  record::CheckRecord check{.name = "objects"};
  if (found.wrong > 0) {
    check.status = SafetyStatus::kViolated;
    check.detail = fmt::format("{} objects are wrong: {}", found.wrong, found.example);
    record.status = VerificationStatus::kFailed;
    record.missing = found.wrong;
    record.detail = check.detail;
  } else if (!read) {
    check.status = SafetyStatus::kUndecided;
    check.detail =
        "the objects could not be read: " + without_known_credentials(context, read.error());
    check.has_failed = true;
    if (!record.replicas_differ) {
      record.status = VerificationStatus::kNotDone;
      record.detail = check.detail;
    }
  } else {
    check.status = SafetyStatus::kOk;
    check.detail =
        fmt::format("all {} objects are as acknowledged", report::count_text(found.compared));
    check.writes = found.compared;
    record.missing = 0;
    if (!record.replicas_differ) {
      record.status = VerificationStatus::kPassed;
      record.detail = fmt::format("{}; {}", check.detail, record.detail);
    }
  }
  return check;
}

}  // namespace raftperf::run
