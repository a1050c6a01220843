// SPDX-License-Identifier: Apache-2.0
//
// The result of `explain`, for people and for programs.
#pragma once

#include <string>
#include <vector>

#include "analysis/waits.h"
#include "conclude/conclusion.h"
#include "report/document.h"

namespace raftperf::report {

struct Explained {
  std::vector<analysis::Explanation> systems;
  conclude::Statements statements{};
  std::string operation = "write";  ///< "write", "read", or "request" for a mix of both.
  double rate_per_s = 0;            ///< Of the load.
  std::string why_no_network{};     ///< Empty if round trips were measured.
};

Document explanation_document(const Explained& explained);
record::Json explanation_json(const Explained& explained);

}  // namespace raftperf::report
