// SPDX-License-Identifier: Apache-2.0
//
// Why a trace was not read, and what to do about it. The reader proposes options, and the message
// names only those with which a trial could read the file.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "plan/trace_form.h"

namespace raftperf::run {

using TraceOptions = std::vector<TraceOption>;

TraceOptions one_of(const char* option, std::initializer_list<std::string> values);

struct TraceRefusal {
  std::size_t line = 0;  ///< 0 if it concerns the whole file.
  std::string problem{};
  std::string edit{};           ///< What to change in the file; empty if an option should do.
  TraceOptions options{};       ///< Alternatives, each of which settles the problem.
  bool needs_all_rows = false;  ///< The first rows may have this problem although the file has not.
};

/// Keeps the refusal behind an `Error`, which lacks its other fields.
class Refuser {
 public:
  Error operator()(TraceRefusal refusal) {
    last_ = std::move(refusal);
    return Error::invalid(last_.problem);
  }
  [[nodiscard]] const TraceRefusal& last() const { return last_; }

 private:
  TraceRefusal last_;
};

struct TraceTrial {
  /// The number of arrivals with these options, or the refusal.
  std::function<std::variant<std::uint64_t, TraceRefusal>(const TraceForm&)> read;
  bool has_all_rows = true;  ///< False if `read` sees only the start of a long file.
};

/// One line: "FILE:LINE: the problem; the edit, or pass OPTION or OPTION". If neither an edit nor
/// an option helps, it states the problem to which the first option leads.
Error refusal_error(const std::string& file, const TraceRefusal& refusal, const TraceForm& form,
                    const TraceTrial& trial);

}  // namespace raftperf::run
