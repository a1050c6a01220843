// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

namespace raftperf::cli {

/// The first of `wanted`, `wanted-2`, ... that does not exist and that no running command was
/// given. Creates nothing. Thread-safe.
std::string claim_default_directory(const std::string& wanted);

}  // namespace raftperf::cli
