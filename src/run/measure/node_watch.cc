// SPDX-License-Identifier: Apache-2.0
#include "measure/node_watch.h"

#include <algorithm>
#include <future>

namespace raftperf::run {

using namespace std::chrono_literals;

std::optional<load::NodeActivity> activity_between(const std::optional<cluster::NodeUsage>& from,
                                                   const std::optional<cluster::NodeUsage>& to) {
  if (!from || !to || to->at <= from->at || to->cpu < from->cpu || to->process != from->process) {
    return std::nullopt;
  }
  const double seconds = std::chrono::duration<double>(to->at - from->at).count();
  const auto share = [seconds](std::chrono::duration<double> time) {
    return time.count() / seconds;
  };
  const auto per_s = [seconds](std::uint64_t before, std::uint64_t after) {
    return static_cast<double>(after - std::min(before, after)) / seconds;
  };
  load::NodeActivity activity{.cpu_share = share(to->cpu - from->cpu)};
  for (const cluster::ThreadUsage& thread : to->threads) {
    const auto earlier = std::ranges::find_if(from->threads, [&](const auto& each) {
      return each.id == thread.id && each.ran <= thread.ran && each.waited <= thread.waited;
    });
    const bool is_new = earlier == from->threads.end();
    // Threads are read a moment after the clock.
    const double ran = std::min(1.0, share(is_new ? thread.ran : thread.ran - earlier->ran));
    const double waited =
        std::min(1 - ran, share(is_new ? thread.waited : thread.waited - earlier->waited));
    // HotSpot's "C1 CompilerThread0" and "C2 CompilerThread0", cut to 15 characters.
    if (thread.name.find("CompilerThre") != std::string::npos) {
      activity.compiler_share += ran;
    }
    if (ran + waited > activity.thread_share + activity.thread_waiting_share) {
      activity.thread = thread.name;
      activity.thread_share = ran;
      activity.thread_waiting_share = waited;
    }
  }
  activity.disk_written_per_s = per_s(from->disk_written, to->disk_written);
  if (const auto busy = busy_share(from->machine, to->machine)) {
    activity.machine_busy_share = *busy + steal_share(from->machine, to->machine).value_or(0);
  }
  if (from->disk_waited && to->disk_waited) {
    activity.disk_wait_share = std::min(1.0, share(*to->disk_waited - *from->disk_waited));
  }
  if (from->network && to->network) {
    activity.sent_per_s = per_s(from->network->sent, to->network->sent);
    activity.received_per_s = per_s(from->network->received, to->network->received);
  }
  return activity;
}

NodeActivities activities_between(const cluster::NodeUsages& from, const cluster::NodeUsages& to) {
  NodeActivities activities;
  for (std::size_t i = 0; i < std::min(from.size(), to.size()); ++i) {
    activities.push_back(activity_between(from[i], to[i]));
  }
  return activities;
}

void NodeWatch::window_started() {
  next_ = clock_.now() + 1s;
  ask();
}

void NodeWatch::sampled() {
  if (const auto now = clock_.now(); next_ && now >= *next_) {
    const auto seconds = 1 + (now - *next_) / 1s;  // More than one if this process did not run.
    *next_ += seconds * 1s;
    second_ += seconds;
    if (under_way_.empty()) {
      ask();
    }
  }
  if (!under_way_.empty() && under_way_.front().usages.wait_for(0s) == std::future_status::ready) {
    take_first();
  }
}

void NodeWatch::window_ended() {
  if (next_) {
    next_.reset();
    ++second_;
    ask();
  }
}

NodeActivities NodeWatch::whole() {
  while (!under_way_.empty()) {
    take_first();
  }
  return activities_between(first_, last_);
}

void NodeWatch::ask() {
  under_way_.push_back({.second = second_, .usages = cluster::read_usage(keepers_)});
}

void NodeWatch::take_first() {
  const std::int64_t second = under_way_.front().second;
  cluster::NodeUsages usages = under_way_.front().usages.get();
  under_way_.pop_front();
  for (auto& usage : usages) {
    if (usage) {
      usage->at = clock_.at(usage->at);
    }
  }
  if (second < 0) {
    first_ = usages;
  } else {
    NodeSeconds rows;
    for (auto& activity : activities_between(last_, usages)) {
      const auto& usage = usages[rows.size()];
      rows.push_back({.activity = activity,
                      .resident_bytes = activity && usage ? usage->resident : std::nullopt});
    }
    report_(second, rows);
  }
  last_ = std::move(usages);
}

}  // namespace raftperf::run
