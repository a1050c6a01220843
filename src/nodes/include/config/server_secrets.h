// SPDX-License-Identifier: Apache-2.0
//
// The credentials in a server's configuration.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "config/system_descriptor.h"
#include "record/secrets.h"

namespace raftperf::record {

/// The knobs that are named like a credential but declared as a choice, a number or a boolean,
/// separated by commas.
std::string public_knobs(const cluster::SystemDescriptor& system);

/// The names and values in a server's knobs, command line and environment, for `redact_echo`.
/// `knobs` overrides the system definition's defaults.
using ServerSettings = std::vector<std::pair<std::string, std::string>>;
ServerSettings server_settings(const cluster::SystemDescriptor& system,
                               const std::map<std::string, std::string>& knobs);

/// Removes from a server's output the credentials in its knobs, command line and environment.
/// `knobs` overrides the system definition's defaults.
std::string without_server_credentials(std::string text, const cluster::SystemDescriptor& system,
                                       const std::map<std::string, std::string>& knobs);

}  // namespace raftperf::record
