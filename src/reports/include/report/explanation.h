// SPDX-License-Identifier: Apache-2.0
//
// The result of `explain`, for people and for programs.
#pragma once

#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "analysis/waits.h"
#include "base/result.h"
#include "conclude/conclusion.h"
#include "report/document.h"

namespace raftperf::report {

struct Explained {
  std::vector<analysis::Explanation> systems;
  conclude::Statements statements{};
  std::string operation = "write";  ///< "write", "read", or "request" for a mix of both.
  double rate_per_s = 0;            ///< The offered rate of the runs under load.
  std::string why_no_network{};     ///< Empty if round trips were measured.
  /// The user's own delays, for which the medians are predicted.
  std::optional<double> rtt_ms{};
  std::optional<double> sync_ms{};
};

conclude::Conclusion conclusion_on(const Explained& explained);
Document explanation_document(const Explained& explained);
record::Json explanation_json(const Explained& explained);

/// The result of `explain` that `paths` name, as its directory or its file; none for anything else.
Result<std::optional<Explained>> stored_explanation(std::span<const std::filesystem::path> paths);

}  // namespace raftperf::report
