// SPDX-License-Identifier: Apache-2.0
//
// Several systems in one experiment.
#pragma once

#include <string>
#include <vector>

#include "config/system_descriptor.h"
#include "plan/option_values.h"
#include "plan/place.h"

namespace raftperf::experiment {

using record::OptionSpec;
using run::Options;
using run::Place;

/// Whether the system definition is of a running service, which raftperf does not start.
bool is_service(const cluster::SystemDescriptor& system);

/// The name in records and tables of a system given by name or by path.
std::string name_of(const std::string& system, const Place& place);

/// The systems without repetitions. Two different system definitions with the same name are an
/// error.
Result<std::vector<std::string>> distinct_systems(const std::vector<std::string>& systems,
                                                  const Place& place);

/// The first durability class that all of these systems offer; empty: they have none in common.
std::string common_durability(const std::vector<std::string>& systems, const Place& place);

/// Adapts the options that an experiment has for `all` its systems to one of them. If it mixes
/// services with clusters that it starts, each kind gets only the options that apply to it.
Options options_for(const std::string& system, const std::vector<std::string>& all, Options options,
                    const Place& place);

}  // namespace raftperf::experiment
