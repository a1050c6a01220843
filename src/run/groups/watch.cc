// SPDX-License-Identifier: Apache-2.0
#include "groups/watch.h"

#include <algorithm>

#include "host/host.h"

namespace raftperf::groups {
namespace {

constexpr std::chrono::milliseconds kTimeout{1000};

}  // namespace

Census take_census(const cluster::Probes& probes, std::size_t count) {
  auto answers = cluster::at_once(
      probes.size(), [&probes](std::size_t node) { return probes[node]->groups(kTimeout); });
  Census census{.started = count};
  std::vector<Leaders> by_node;
  for (Result<wire::GroupLeaders>& answer : answers) {
    census.awaits_quiescence = census.awaits_quiescence || (answer && answer->awaits_quiescence);
    by_node.push_back(answer ? std::move(answer->leaders) : Leaders());
    census.started = std::min(census.started, by_node.back().size());
    census.started_anywhere = std::max(census.started_anywhere, by_node.back().size());
  }
  census.leaders = agreed_leaders(by_node, count);
  return census;
}

Watch::Watch(cluster::Probes probes) : probes_(std::move(probes)), changes_(probes_.size()) {
  for (std::size_t node = 0; node < probes_.size(); ++node) {
    threads_.emplace_back([this, node](const std::stop_token& stop) { follow(stop, node); });
  }
}

void Watch::follow(const std::stop_token& stop, std::size_t node) {
  auto& changes = changes_[node];
  for (bool is_last = false; !is_last;) {
    is_last = stop.stop_requested();  // One more look, so that the history is as new as its end.
    const auto asked = Clock::now();
    auto answer = probes_[node]->groups(kTimeout);
    Leaders leaders = answer ? std::move(answer->leaders) : Leaders();
    if (changes.empty() || changes.back().second != leaders) {
      changes.emplace_back(answer ? Clock::now() : asked, std::move(leaders));
    }
    std::this_thread::sleep_until(is_last ? asked : asked + kInterval);
  }
}

History Watch::finish(std::size_t count,
                      const std::function<double(Clock::time_point)>& seconds_of) {
  std::ranges::for_each(threads_, &std::jthread::request_stop);
  threads_.clear();
  History history{.nodes = probes_.size(), .count = count, .end_s = seconds_of(Clock::now())};
  for (std::size_t node = 0; node < changes_.size(); ++node) {
    for (auto& [time, leaders] : changes_[node]) {
      history.beliefs.push_back(
          {.at_s = seconds_of(time), .node = node, .leaders = std::move(leaders)});
    }
  }
  std::ranges::stable_sort(history.beliefs, {}, &Belief::at_s);
  return history;
}

}  // namespace raftperf::groups
