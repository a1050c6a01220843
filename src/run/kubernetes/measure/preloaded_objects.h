// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "kubernetes/load/objects.h"
#include "measure/session_context.h"

namespace raftperf::run {

/// Creates the objects of the mix. The result follows their revisions.
Result<std::shared_ptr<load::Objects>> preload_objects(const SessionContext& context);

}  // namespace raftperf::run
