// SPDX-License-Identifier: Apache-2.0
#include "drivers/http/leader_page.h"

#include <algorithm>

#include "base/reply_text.h"
#include "base/units.h"

namespace raftperf::cluster {
namespace {

/// The number or quoted word that follows `label`; empty if there is none.
std::string_view word_after(std::string_view body, const std::string& label) {
  std::string_view rest = label.empty() ? "" : value_after(body, label);
  rest.remove_prefix(std::min(rest.find_first_not_of(" \""), rest.size()));
  return rest.substr(0, rest.find_first_of(" \",}"));
}

}  // namespace

Result<void> check_leader_page_key(const StatusSource& source, std::string_view key) {
  if (key == "status_path" && !source.setting("status_path").starts_with('/')) {
    return Error::invalid(R"(must be a path that starts with /; example: "/v1/agent/self")");
  }
  if (key == "is_leader" && source.setting("is_leader").empty()) {
    return Error::invalid(R"(is missing; text on the leader's page only, e.g. '"state":"Leader"')");
  }
  return {};
}

StatusSource for_node(StatusSource source, std::size_t node) {
  constexpr std::string_view kNode = "{node}";
  if (const auto text = source.settings.find("is_leader"); text != source.settings.end()) {
    for (std::size_t at = 0; (at = text->second.find(kNode)) != std::string::npos;) {
      text->second.replace(at, kNode.size(), std::to_string(node));
    }
  }
  return source;
}

StatusPage leader_page(const StatusSource& source) {
  const auto parse = [source](std::string_view body) -> Result<NodeStatus> {
    const bool leads = body.find(source.setting("is_leader")) != std::string_view::npos;
    const auto number = [&](const char* key) {
      return parse_digits<std::uint64_t>(word_after(body, source.setting(key))).value_or(0);
    };
    const std::uint64_t queued = number("applied_index");
    return NodeStatus{.role = leads ? NodeStatus::Role::kLeader : NodeStatus::Role::kFollower,
                      .term = number("term"),
                      .applied_index = queued - std::min(queued, number("unapplied")),
                      .version = beginning_of(word_after(body, source.setting("version")))};
  };
  return {.path = source.setting("status_path"), .parse = parse};
}

}  // namespace raftperf::cluster
