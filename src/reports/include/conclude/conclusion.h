// SPDX-License-Identifier: Apache-2.0
//
// The one place where findings become a headline, a piece of advice and an exit status.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/exit_status.h"
#include "findings/table.h"

namespace raftperf::conclude {

/// A finding as it enters a conclusion.
struct Statement {
  std::string code;
  Effect effect = Effect::kResult;
  /// A sentence without its full stop. Empty: the result, or an earlier message, already says it.
  std::string text{};
  std::string advice{};
  std::vector<std::string> evidence{};  ///< Lines of a log.
};

using Statements = std::vector<Statement>;

/// A statement with the effect and the general advice that the table of findings has for `code`.
Statement statement(std::string_view code, std::string text = "");

struct Conclusion {
  /// What outranks the result, the most serious first, and then the result.
  std::string headline;
  /// The log lines of the first statement in the headline that has some.
  std::vector<std::string> evidence;
  std::string advice;  ///< Empty if there is none.
  ExitStatus status = kDone;
  /// The status says no more than that the run is OVERLOADED or INVALID.
  bool has_only_caveats = false;
  /// The length of the headline's first statement; 0 if the headline begins with the result.
  std::size_t lead_size = 0;
};

/// `result` is the command's own answer in whole sentences, and may be empty.
Conclusion conclusion_of(Statements statements, std::string_view result = "");

}  // namespace raftperf::conclude
