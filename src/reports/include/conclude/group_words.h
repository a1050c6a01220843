// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "record/groups_record.h"

namespace raftperf::conclude {

/// "half had a new leader after 1.3 s, 99 % after 2.0 s, all after 2.1 s"
std::string failover_words(const record::GroupFailoverRecord& failover);

}  // namespace raftperf::conclude
