// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>

#include "measure/session_hooks.h"

namespace raftperf::run {

/// A server may quote a request's credentials when it refuses them.
std::string without_credentials(std::string text, const drivers::DriverConfig& driver);

/// Records what the cluster replied when it refused operations.
std::unique_ptr<SessionHook> make_refusal_hook(SessionState& state);

}  // namespace raftperf::run
