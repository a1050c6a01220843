// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "cli/command.h"
#include "cli/options.h"

namespace raftperf::cli {

struct RandomRequest {
  std::string system;
  std::string within;
  Output output = Output::kText;
  bool is_verbose = false;
  std::string jobs{};
  std::vector<std::string> without{};
};

/// `raftperf chaos SYSTEM --random`. REQUIRES: resolved options.
Result<int> execute_random_chaos(const RandomRequest& request, const Options& options,
                                 const Place& place);

}  // namespace raftperf::cli
