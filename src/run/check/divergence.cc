// SPDX-License-Identifier: Apache-2.0
#include "check/divergence.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>

namespace raftperf::run {
namespace {

using Views = std::vector<cluster::NodeView>;

bool has_same_count(const cluster::NodeView& a, const cluster::NodeView& b) {
  return a.last && b.last && a.last->checksum && b.last->checksum &&
         a.last->operation_count == b.last->operation_count;
}

/// By how many revisions `node` is ahead of `other`; 0 if they cannot be compared.
std::int64_t revisions_ahead(const Views& views, std::size_t node, std::size_t other) {
  if (std::max(node, other) >= views.size() || !views[node].last || !views[other].last) {
    return 0;
  }
  const cluster::NodeStatus& own = *views[node].last;
  const cluster::NodeStatus& theirs = *views[other].last;
  return own.applied_index == theirs.applied_index
             ? static_cast<std::int64_t>(own.revision - theirs.revision)
             : 0;
}

}  // namespace

Divergence find_divergence(const Views& before, const Views& after) {
  const auto usual = std::ranges::find_if(after, [&after](const cluster::NodeView& view) {
    return std::ssize(after) < 2 * std::ranges::count_if(
                                       after,
                                       [&view](const auto& other) {
                                         return has_same_count(view, other) &&
                                                view.last->checksum == other.last->checksum;
                                       });
  });
  if (usual == after.end()) {
    return {.words = "no majority agrees"};
  }
  Divergence found;
  for (std::size_t node = 0; node < after.size(); ++node) {
    if (has_same_count(*usual, after[node]) &&
        usual->last->checksum != after[node].last->checksum) {
      found.nodes.push_back(static_cast<int>(node));
    }
  }
  if (found.nodes.empty()) {
    return {.words = "they lag behind the majority"};
  }
  found.words =
      fmt::format("node{} differ{} from the majority", fmt::join(found.nodes, " and node"),
                  found.nodes.size() == 1 ? "s" : "");
  const auto node = static_cast<std::size_t>(found.nodes.front());
  const auto other = static_cast<std::size_t>(usual - after.begin());
  if (const std::int64_t ahead = revisions_ahead(after, node, other); ahead != 0) {
    found.words += fmt::format(
        "; node{} is {} revision{} {}{}", node, std::abs(ahead), std::abs(ahead) == 1 ? "" : "s",
        ahead > 0 ? "ahead" : "behind",
        revisions_ahead(before, node, other) == ahead ? ", as it was before the run" : "");
  }
  return found;
}

}  // namespace raftperf::run
