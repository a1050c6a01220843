// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>

#include "plan/option_values.h"
#include "plan/plan.h"

namespace raftperf::run {

/// How a run can account for each write (docs/SAFETY.md).
enum class WriteProof : std::uint8_t {
  kNone,
  kLedger,  ///< Each request carries an identity, which the servers record.
  kChains,  ///< Each compare-and-set expects the value of the one before.
  kKeys,    ///< Each write has its own key. Only this one changes the load.
};

/// Whether servers list the writes that they applied, if these are a profile's protocol and
/// requests.
bool has_ledger(const std::string& protocol, const drivers::SettingMap& requests);

/// Whether the plan's writes are the puts of wire/SPEC.md, over whichever protocol.
bool has_puts(const ClientPlan& plan);

/// The smallest value that carries the identity of one of the plan's writes; 0: none does.
std::uint32_t identity_size(const ClientPlan& plan);

/// What the protocol, the profile and the workload allow.
WriteProof write_proof(const ClientPlan& plan);

/// Says why this system or these options cannot have `--check writes`.
Result<void> can_check_writes(const Options& options, const Plan& plan);

/// What would give this run a check of every write, as a clause.
std::string way_to_check_writes(const Options& options, const Plan& plan);

}  // namespace raftperf::run
