// SPDX-License-Identifier: Apache-2.0
#include "plan/run_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <random>

#include "drivers/protocol.h"

namespace raftperf::run {
namespace {

constexpr std::size_t kRootMax = 128;
constexpr std::chrono::milliseconds kTimeout{5000};

}  // namespace

Result<void> check_key_root(std::string_view root) {
  const bool is_plain = std::ranges::all_of(root, [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '/' || c == '-' || c == '_' || c == '.';
  });
  const bool has_names = root.find_first_not_of('/') != std::string_view::npos &&
                         !root.starts_with('.') && root.find("//") == std::string_view::npos &&
                         root.find("/.") == std::string_view::npos;
  if (!is_plain || !has_names || root.size() > kRootMax) {
    return Error::invalid("not a key path")
        .advise("use up to {} letters, digits and . _ - with / between names (example: team/bench)",
                kRootMax);
  }
  return {};
}

cluster::StatusSource key_source(cluster::StatusSource status, const std::string& client_protocol) {
  if (status.is_unreported()) {
    status.protocol = client_protocol;
  }
  return status;
}

bool can_delete_keys(std::string_view protocol, const drivers::DriverConfig& driver) {
  const drivers::Protocol& known = drivers::protocol_named(protocol);
  return known.is_templated() ? driver.settings.contains("delete_path")
                              : known.confine_keys != nullptr;
}

std::string assign_key_prefix(std::string_view protocol, std::string_view root,
                              drivers::DriverConfig& driver) {
  root.remove_suffix(root.ends_with('/') ? 1 : 0);
  // Independent of --seed: two runs with the same options must not share keys that are listed or
  // deleted. All others are written again by the next run, so that they do not pile up.
  const bool is_own = can_delete_keys(protocol, driver) || driver.settings.contains("list_path");
  const std::string prefix =
      is_own ? fmt::format("{}/{:08x}/", root, std::random_device()()) : fmt::format("{}/", root);
  const auto confine = drivers::protocol_named(protocol).confine_keys;
  return confine == nullptr ? "" : confine(prefix, driver.settings);
}

Result<void> RunKeys::prepare() { return ask_any_node(&cluster::StatusProbe::prepare_keys); }

Result<void> RunKeys::remove() { return ask_any_node(&cluster::StatusProbe::remove_keys); }

Result<void> RunKeys::ask_any_node(Request request) {
  std::string problem;
  for (std::size_t left = probes_.size(); left > 0; --left) {
    const auto done = (*probes_[node_].*request)(kTimeout);
    if (done) {
      return {};
    }
    problem = done.error();
    node_ = (node_ + 1) % probes_.size();
  }
  return Error::invalid(problem);
}

}  // namespace raftperf::run
