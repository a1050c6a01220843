// SPDX-License-Identifier: Apache-2.0
//
// What the command lines of the servers in systems/ have in common. A mistake is one line on
// stderr: the option, the value, what is allowed and an example.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>

#include "base/arguments.h"
#include "base/result.h"

namespace raftperf::server {

/// Reads the words into what was declared. The exit status where that was all: after --help, or
/// after a mistake.
std::optional<int> parse(const Arguments& arguments, int argc, const char* const* argv);

/// Says what is wrong with the values; the exit status.
int refuse(const Arguments& arguments, const Error& mistake);

/// An option that is a duration: what was typed, and where it goes.
struct DurationOption {
  std::string_view name;
  const std::string& text;
  std::chrono::milliseconds least;
  std::chrono::milliseconds& to;
};
/// Reads them in order. Up to a day each.
Result<void> read_durations(std::initializer_list<DurationOption> options);

/// --node is an index in --nodes.
Result<void> check_node(std::int64_t node, std::size_t nodes);

/// Whether --join-as and --founders fit the node and the list.
Result<void> check_joining(std::uint64_t node, std::uint64_t member, std::size_t founders,
                           std::size_t nodes);

}  // namespace raftperf::server
