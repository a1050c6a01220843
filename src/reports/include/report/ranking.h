// SPDX-License-Identifier: Apache-2.0
//
// Several searched systems beside each other: who leads in each question, by how much, and how
// certain that is.
#pragma once

#include <string>
#include <vector>

#include "analysis/findings.h"
#include "base/table.h"

namespace raftperf::report {

/// Positions in `answer.systems`, the best first. Systems without a result for `question` come
/// last.
std::vector<std::size_t> order_by(analysis::Question question, const analysis::Answer& answer);

/// "a completes the most writes: 1.14 times b." If the systems cannot be compared, the throughput
/// of each. Empty if none has one.
std::string throughput_sentence(const analysis::Answer& answer);

/// The `throughput_sentence`, who has the lowest p50, who carries the most within the target, and
/// why the answers differ if they do. REQUIRES: the answer has pairs.
std::string ranking_sentences(const analysis::Answer& answer);

/// The throughput of a system relative to that of the first; "-" if they were not compared.
std::string relative_text(const analysis::SystemAnswer& system, const analysis::Answer& answer,
                          bool with_interval);

/// The ratios for each question, with confidence intervals and verdicts. Among many systems, only
/// neighbours are compared.
Table pair_table(const analysis::Answer& answer);

/// " Not compared: a (failed on 2 clusters).", or nothing if the comparison has every system.
std::string uncompared_sentence(const analysis::Answer& answer);

}  // namespace raftperf::report
