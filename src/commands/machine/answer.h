// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>

#include "conclude/conclusion.h"

namespace raftperf::machine {

/// What `raftperf machine` says.
struct Answer {
  conclude::Statements findings;
  std::string result;   ///< Whole sentences, which follow those of the findings.
  std::string details;  ///< Labelled lines.

  [[nodiscard]] conclude::Conclusion conclusion() const {
    return conclude::conclusion_of(findings, result);
  }
};

/// The text for a terminal: the headline, the advice, and the details.
std::string answer_text(const Answer& answer);

/// `headline`, `advice`, the codes of the `findings` and `exit_status`, followed by the metrics in
/// `figures`.
nlohmann::ordered_json answer_json(const Answer& answer, const nlohmann::ordered_json& figures);

}  // namespace raftperf::machine
