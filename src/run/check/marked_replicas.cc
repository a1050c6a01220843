// SPDX-License-Identifier: Apache-2.0
#include "check/marked_replicas.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/printable.h"

namespace raftperf::run {
namespace {

// A server that replies before it commits may drop a marker, so another follows after this time.
constexpr std::chrono::seconds kMarkerPatience{1};

std::uint64_t newest_marker(const cluster::NodeView& view) {
  return view.last ? view.last->applied_index : 0;
}

}  // namespace

void MarkedReplicas::write_marker() {
  if (const auto written = cluster_.write(cluster_.first_marker + written_++); !written) {
    problem_ = "no write succeeded after the run: " + cluster::printable(written.error());
  }
  marker_due_ = std::chrono::steady_clock::now() + kMarkerPatience;
}

cluster::NodeView MarkedReplicas::view_of(std::size_t node, std::chrono::milliseconds timeout) {
  using Contact = cluster::NodeView::Contact;
  const auto asked = std::chrono::steady_clock::now();
  const auto list = cluster_.list(node, timeout);
  if (!list) {
    problem_ =
        fmt::format("node{} did not list its writes: {}", node, cluster::printable(list.error()));
    const bool is_silent = std::chrono::steady_clock::now() >= asked + timeout;
    return {.contact = is_silent ? Contact::kSilent : Contact::kGone, .last = {}};
  }
  const NumberSet numbers = intersection(list->numbers.distinct(), {markers().numbers});
  const std::uint64_t end = numbers.empty() ? 0 : numbers.back().end;
  cluster::NodeStatus status;
  status.role = cluster::NodeStatus::Role::kFollower;
  status.applied_index = status.commit_index = end - std::min(end, cluster_.first_marker);
  status.operation_count = list->count;
  return {.contact = Contact::kAnswers, .last = status, .asked = asked};
}

std::vector<cluster::NodeView> MarkedReplicas::look(std::chrono::milliseconds timeout) {
  if (!foremost_ && std::chrono::steady_clock::now() >= marker_due_) {
    write_marker();
  }
  std::vector<cluster::NodeView> views;
  views.reserve(cluster_.nodes);
  for (std::size_t node = 0; node < cluster_.nodes; ++node) {
    views.push_back(view_of(node, timeout));
  }
  const auto newest = std::ranges::max_element(views, {}, newest_marker);
  if (newest_marker(*newest) <= expired_) {
    foremost_.reset();
    return views;
  }
  if (!foremost_ || newest_marker(views[*foremost_]) < newest_marker(*newest)) {
    foremost_ = static_cast<std::size_t>(newest - views.begin());
  }
  views[*foremost_].last.value().role = cluster::NodeStatus::Role::kLeader;
  return views;
}

void MarkedReplicas::expire_markers() {
  expired_ = written_;
  foremost_.reset();
  marker_due_ = {};
}

load::SentWrites MarkedReplicas::markers() const {
  const NumberRun numbers{cluster_.first_marker, cluster_.first_marker + written_};
  return {.numbers = numbers, .unknown = {numbers}};
}

}  // namespace raftperf::run
