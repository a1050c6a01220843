// SPDX-License-Identifier: Apache-2.0
#include "drivers/http/status_document.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <nlohmann/json.hpp>

#include "base/reply_text.h"

namespace raftperf::cluster {

using Json = nlohmann::json;

Result<NodeStatus> parse_status_document(std::string_view text) {
  const Json json = Json::parse(text, nullptr, false);
  if (!json.is_object()) {
    return Error::bad_response("status document: not a JSON object: {}", beginning_of(text));
  }
  std::string mistake;  // The first one.
  const auto expect = [&](bool is_right, const char* field, const char* allowed) {
    if (!is_right && mistake.empty()) {
      mistake =
          fmt::format("status document: '{}' is missing or wrong; allowed: {}", field, allowed);
    }
  };
  const auto number = [&](const char* field) {
    const auto value = whole_number(json, field);
    expect(value || json.value(field, Json()).is_null(), field, "a whole number from 0, or null");
    return value;
  };
  const auto node_or_nobody = [&](const char* field) {
    const auto value = number(field);
    expect(!value || *value <= std::numeric_limits<int>::max(), field, "the index of a node");
    return value ? static_cast<int>(*value) : -1;
  };
  using Role = NodeStatus::Role;
  constexpr std::array kRoles{Role::kFollower, Role::kCandidate, Role::kLeader, Role::kUnavailable};
  const auto* const role = std::ranges::find_if(
      kRoles, [&](Role each) { return json.value("role", Json()) == Json(to_string(each)); });
  expect(role != kRoles.end(), "role", "follower, candidate, leader, unavailable");
  const auto term = number("term");
  expect(term.has_value(), "term", "a whole number from 0");
  NodeStatus status{.node = node_or_nobody("node"),
                    .role = role != kRoles.end() ? *role : Role::kUnavailable,
                    .leader = node_or_nobody("leader"),
                    .term = term.value_or(0),
                    .commit_index = number("commit_index").value_or(0),
                    .applied_index = number("applied_index").value_or(0),
                    .operation_count = number("operation_count"),
                    .checksum = number("checksum"),
                    .run_token = number("run_token"),
                    .version = "",
                    .database_bytes = 0,
                    .has_ledger = json.value("applied_writes", Json()) == Json(true)};
  return mistake.empty() ? Result<NodeStatus>(std::move(status)) : Error::bad_response(mistake);
}

}  // namespace raftperf::cluster
