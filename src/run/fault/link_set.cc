// SPDX-License-Identifier: Apache-2.0
#include "fault/link_set.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/units.h"

namespace raftperf::fault {

LinkSet links_among(const std::vector<int>& nodes) {
  LinkSet links;
  for (const int from : nodes) {
    for (const int to : nodes) {
      if (from != to) {
        links.emplace(from, to);
      }
    }
  }
  return links;
}

std::vector<int> ends_of(const LinkSet& links) {
  std::set<int> ends;
  for (const auto& [from, to] : links) {
    ends.insert({from, to});
  }
  return {ends.begin(), ends.end()};
}

std::string links_text(const LinkSet& links) {
  std::vector<std::string> terms;
  for (const auto& [from, to] : links) {
    const bool both_ways = links.contains({to, from});
    if (!both_ways || from < to) {
      terms.push_back(fmt::format("{}{}{}", from, both_ways ? "-" : "-to-", to));
    }
  }
  return fmt::format("{}", fmt::join(terms, "+"));
}

std::map<int, std::string> drop_commands(const LinkSet& links, int per_mille,
                                         const cluster::Keepers& keepers) {
  std::map<int, std::string> commands;
  for (const auto& [from, to] : links) {
    const auto& sender = keepers.nodes.at(static_cast<std::size_t>(from));
    if (sender && keepers.nodes.at(static_cast<std::size_t>(to))) {
      commands.try_emplace(to, fmt::format("drop {}", per_mille));
      commands[to] += " " + sender->host;
    }
  }
  return commands;
}

Result<LinkPattern::End> LinkPattern::parse_end(std::string_view text) {
  if (text == "all" || text == "followers") {
    return End{.kind = text == "all" ? End::Kind::kAll : End::Kind::kFollowers};
  }
  if (text == "leader" || text == "follower") {
    return End{.kind = End::Kind::kAfterLeader, .number = text == "leader" ? 0 : 1};
  }
  const std::size_t digits = std::min(text.size(), text.find_first_of("0123456789"));
  const std::string_view word = text.substr(0, digits);
  const int number = parse_digits<std::uint16_t>(text.substr(digits)).value_or(0);
  const bool is_numbered = number > 0 || text.substr(digits) == "0";
  if (is_numbered && (word.empty() || word == "node")) {
    return End{.kind = End::Kind::kNode, .number = number};
  }
  if (number > 0 && word == "follower") {
    return End{.kind = End::Kind::kAfterLeader, .number = number};
  }
  return Error::invalid("unknown node {}", in_quotes(text))
      .advise("use a number, leader, follower1, follower2 and so on, followers or all");
}

Result<LinkPattern::Term> LinkPattern::parse_term(std::string_view text) {
  constexpr std::string_view kOneWay = "-to-";
  const std::size_t dash = text.find('-');
  if (dash == std::string_view::npos) {
    return Error::invalid("expected links as A-B, or A-to-B for one direction, joined by '+'");
  }
  Term term{.both_ways = !text.substr(dash).starts_with(kOneWay)};
  TRY_ASSIGN(term.from, parse_end(text.substr(0, dash)));
  TRY_ASSIGN(term.to, parse_end(text.substr(dash + (term.both_ways ? 1 : kOneWay.size()))));
  const bool is_single =
      term.to.kind == End::Kind::kNode || term.to.kind == End::Kind::kAfterLeader;
  if (is_single && term.from.kind == term.to.kind && term.from.number == term.to.number) {
    return Error::invalid("{} is no link", in_quotes(text)).advise("name two different nodes");
  }
  return term;
}

Result<LinkPattern> LinkPattern::parse(std::string_view text) {
  LinkPattern pattern;
  for (std::size_t from = 0; from <= text.size();) {
    const std::size_t plus = std::min(text.size(), text.find('+', from));
    TRY_ASSIGN(pattern.terms_.emplace_back(), parse_term(text.substr(from, plus - from)));
    from = plus + 1;
  }
  return pattern;
}

int LinkPattern::nodes_min() const {
  int nodes = 2;
  for (const Term& term : terms_) {
    const bool is_among_followers =
        term.from.kind == End::Kind::kFollowers && term.to.kind == End::Kind::kFollowers;
    nodes = std::max({nodes, term.from.number + 1, term.to.number + 1, is_among_followers ? 3 : 0});
  }
  return nodes;
}

bool LinkPattern::has_roles() const {
  const auto is_role = [](const End& end) {
    return end.kind == End::Kind::kAfterLeader || end.kind == End::Kind::kFollowers;
  };
  return std::ranges::any_of(
      terms_, [&](const Term& term) { return is_role(term.from) || is_role(term.to); });
}

bool LinkPattern::End::has(int node, int leader, int nodes) const {
  switch (kind) {
    case Kind::kNode:
      return node == number;
    case Kind::kAfterLeader:
      return node == (leader + number) % nodes;
    case Kind::kFollowers:
      return node != leader;
    case Kind::kAll:
      break;
  }
  return true;
}

LinkSet LinkPattern::resolve(int leader, int nodes) const {
  LinkSet links;
  for (const Term& term : terms_) {
    for (int from = 0; from < nodes; ++from) {
      for (int to = 0; to < nodes; ++to) {
        if (from == to || !term.from.has(from, leader, nodes) || !term.to.has(to, leader, nodes)) {
          continue;
        }
        links.emplace(from, to);
        if (term.both_ways) {
          links.emplace(to, from);
        }
      }
    }
  }
  return links;
}

}  // namespace raftperf::fault
