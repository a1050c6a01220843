// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "report/document.h"

namespace raftperf::report {

/// Gives each figure a `file` of its own, made of its experiment, its kind and what it is about. It
/// has a number only where those are equal.
void name_figures(Document& document);

}  // namespace raftperf::report
