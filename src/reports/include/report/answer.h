// SPDX-License-Identifier: Apache-2.0
//
// What is known of each system, for whoever draws it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "analysis/findings.h"
#include "report/printed.h"

namespace raftperf::report {

/// "a", "a and b", "a, b and c".
std::string listed(const std::vector<std::string>& parts);
/// "p99 up to 10 ms"
std::string target_text(const analysis::Target& target);
/// "20,000/s", "6,000/s or more", "less than 2,000/s". REQUIRES: it has a rate or missed one.
std::string carried_text(const analysis::SystemAnswer& system);
/// "With p99 up to 10 ms openraft carries 60,000/s and libraft 20,000/s or more."
std::string answer_sentence(const analysis::Answer& answer);

/// With that sentence as its headline, after whatever outranks it.
conclude::Conclusion answer_conclusion(const analysis::Answer& answer);
/// Its table and what qualifies it, and then the details by topic.
Blocks answer_blocks(const analysis::Answer& answer);
/// The whole answer.
std::string answer_text(const analysis::Answer& answer, Format format = Format::kText,
                        Detail detail = Detail::kFull);

/// The command of raftperf that says more about it; `folder` holds the runs. Empty: none.
/// `arguments` has, by a system's name, the words that select it where the name alone does not.
std::string next_command(const analysis::Answer& answer, const std::string& folder,
                         const std::map<std::string, std::string>& arguments = {});

/// "p99 / p50", "p99.9", "dropped".
std::string criterion_text(analysis::Criterion criterion);
/// "p99 is 3.04 times p50", "3.68 % never sent".
std::string failure_text(const analysis::Failure& failure);

}  // namespace raftperf::report
