// SPDX-License-Identifier: Apache-2.0
#include "metrics/outcome.h"

#include "base/enum_name.h"

namespace raftperf::load {

std::string_view to_string(Outcome outcome) noexcept {
  return enum_name(outcome, {"ok", "rejected", "unknown"});
}

std::string_view to_string(Reason reason) noexcept {
  return enum_name(reason, {"ok", "mismatch", "not_leader", "busy", "apply_failed", "error",
                            "timeout", "lost", "ambiguous", "unprocessed"});
}

}  // namespace raftperf::load
