// SPDX-License-Identifier: Apache-2.0
//
// The result of `chaos --random`, as its directory holds it.
#pragma once

#include <filesystem>

#include "report/document.h"
#include "report/inputs.h"

namespace raftperf::report {

inline constexpr const char* kSearchFile = "random.json";
/// How the id of a section with a search's summary begins.
inline constexpr const char* kSearchSection = "random-";

/// Reads a `kSearchFile`, and the summary beside it.
Result<StoredSearch> read_search(const std::filesystem::path& file);

/// The exit status of the inputs, given that of their runs. A search has judged its own rounds.
ExitStatus status_with_searches(const Inputs& inputs, ExitStatus of_runs);

/// The document on the runs of `inputs`, led by their searches.
Document with_searches(const Inputs& inputs, Document of_runs = {});

}  // namespace raftperf::report
