// SPDX-License-Identifier: Apache-2.0
//
// Sets of directed links between nodes, and the notation for them.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/result.h"
#include "host/keeper_client.h"

namespace raftperf::fault {

/// Pairs of a sender and a receiver.
using LinkSet = std::set<std::pair<int, int>>;

/// Both directions between every two of these nodes.
LinkSet links_among(const std::vector<int>& nodes);

/// The nodes at either end, in ascending order.
std::vector<int> ends_of(const LinkSet& links);

/// The links in the notation that `LinkPattern` reads: "0-1+2-to-0".
std::string links_text(const LinkSet& links);

/// For each receiver, the command that makes its supervisor drop this share of the packets. Links
/// of a node without a supervisor are left out.
std::map<int, std::string> drop_commands(const LinkSet& links, int per_mille,
                                         const cluster::Keepers& keepers);

/// Links whose ends are node numbers or roles: "leader-follower1+2-to-all".
class LinkPattern {
 public:
  static Result<LinkPattern> parse(std::string_view text);

  /// The size of the smallest cluster that has all of these links.
  [[nodiscard]] int nodes_min() const;
  [[nodiscard]] bool has_roles() const;

  /// Follower k is the k-th node after the leader. Empty if both ends of each link are one node.
  /// REQUIRES: `nodes` is at least `nodes_min`; with roles, `leader` is one of them.
  [[nodiscard]] LinkSet resolve(int leader, int nodes) const;

 private:
  struct End {
    enum class Kind : std::uint8_t { kNode, kAfterLeader, kFollowers, kAll };

    Kind kind = Kind::kNode;
    int number = 0;

    [[nodiscard]] bool has(int node, int leader, int nodes) const;
  };
  struct Term {
    End from;
    End to;
    bool both_ways = true;
  };

  static Result<End> parse_end(std::string_view text);
  static Result<Term> parse_term(std::string_view text);

  std::vector<Term> terms_;
};

}  // namespace raftperf::fault
