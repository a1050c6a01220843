// SPDX-License-Identifier: Apache-2.0
#include "systems/common/command_line.h"

#include <fmt/format.h>

#include "base/units.h"
#include "wire/cpp/members.h"

namespace raftperf::server {

std::optional<int> parse(const Arguments& arguments, int argc, const char* const* argv) {
  const auto end = arguments.parse({argv + 1, argv + argc});
  if (!end) {
    return std::nullopt;
  }
  if (end->kind != EarlyEnd::Kind::kHelp) {
    return refuse(arguments, Error{fmt::format("{}; see --help", end->text)});
  }
  fmt::print("{}", end->text);
  return 0;
}

int refuse(const Arguments& arguments, const Error& mistake) {
  fmt::print(stderr, "{}: {}\n", arguments.name(), mistake.message);
  return 2;
}

Result<void> read_durations(std::initializer_list<DurationOption> options) {
  constexpr std::chrono::hours kMost{24};
  for (const DurationOption& option : options) {
    const auto parsed = parse_duration(option.text);
    if (!parsed) {
      return Error{fmt::format("{}: {}", option.name, parsed.error())};
    }
    option.to = std::chrono::duration_cast<std::chrono::milliseconds>(*parsed);
    if (option.to != *parsed || option.to < option.least || option.to > kMost) {
      return Error{fmt::format("{}: '{}' must be whole milliseconds from {} to {}, e.g. 100ms",
                               option.name, option.text, format_duration(option.least),
                               format_duration(kMost))};
    }
  }
  return {};
}

Result<void> check_node(std::int64_t node, std::size_t nodes) {
  if (node < 0 || static_cast<std::size_t>(node) >= nodes) {
    return Error{fmt::format("--node: {} is not one of the {} nodes in --nodes, from 0 to {}", node,
                             nodes, nodes - 1)};
  }
  return {};
}

Result<void> check_joining(std::uint64_t node, std::uint64_t member, std::size_t founders,
                           std::size_t nodes) {
  if (member % wire::kIdsPerGeneration != node) {
    return Error{"--join-as: it must be --node plus a multiple of 1000"};
  }
  return founders <= nodes ? Result<void>() : Error{"--founders: --nodes lists fewer"};
}

}  // namespace raftperf::server
