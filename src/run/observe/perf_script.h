// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <istream>
#include <string>

#include "record/folded_stacks.h"

namespace raftperf::observe {

/// Folds the output of `perf script -F ip,sym,dso`. Adjacent frames without a symbol in the same
/// file become one. REQUIRES: the stream can seek.
record::FoldedStacks fold_perf_script(std::istream& script);

/// Passes on each line of that output that is no frame, with the folded stack that follows it.
void read_perf_script(
    std::istream& script,
    const std::function<void(const std::string& line, const std::string& stack)>& take);

/// Demangles the names that perf has not, as those of Rust's v0 scheme, if c++filt is installed.
record::FoldedStacks demangled(const record::FoldedStacks& stacks);

}  // namespace raftperf::observe
