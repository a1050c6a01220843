// SPDX-License-Identifier: Apache-2.0
//
// Starts a system with another build of its server, or with more arguments.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

#include "base/result.h"
#include "config/system_descriptor.h"

namespace raftperf::cluster {

/// CRC-32 as eight hexadecimal digits.
std::string checksum_of(std::string_view bytes);

/// The checksum of a program's file, which is read again only when it has changed. Not thread-safe.
Result<std::string> checksum_of_program(const std::filesystem::path& program);

/// The absolute path of the program that a user names: a file, or a bare name in PATH.
Result<std::filesystem::path> find_own_build(const std::string& path);

/// Makes `executable` the user's own build, and drops what the system definition says about its
/// usual one.
void use_own_build(SystemDescriptor& system, std::string executable);

/// Applies the value of `--executable`.
Result<void> choose_executable(SystemDescriptor& system, const std::string& path);

/// Applies the value of `--server-flags`. No error quotes a credential.
Result<void> add_server_flags(SystemDescriptor& system, const std::string& flags);

/// Refuses a script whose `#!` line ends with CR, for which the kernel reports a missing file.
Result<void> check_line_ends(const std::filesystem::path& program);

/// Refuses a chosen executable that is no longer the one whose checksum will be recorded.
Result<void> check_unchanged(const SystemDescriptor& system, const std::filesystem::path& build);

}  // namespace raftperf::cluster
