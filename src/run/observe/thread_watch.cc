// SPDX-License-Identifier: Apache-2.0
#include "observe/thread_watch.h"

#include <sys/eventfd.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

#include "host/poll_until.h"

namespace raftperf::observe {
namespace {

using load::Duration;
using load::TimePoint;
using std::chrono::milliseconds;
using WatchClock = std::chrono::steady_clock;

constexpr milliseconds kSupervisorTimeout{500};
constexpr Duration kSampleGapMin = milliseconds{3};
constexpr std::size_t kResponseMax = 64U << 10U;
// A sample takes 200 bytes to 2 KB, by the number of active threads.
constexpr std::size_t kEpisodeSamplesMax = 60'000;
constexpr std::size_t kBaselineSamplesMax = 6'000;

}  // namespace

TimePoint ClockOffset::correct(TimePoint sent, Duration there, TimePoint received) {
  offset_ =
      std::clamp(offset_, there - received.time_since_epoch(), there - sent.time_since_epoch());
  return TimePoint(there - offset_);
}

ThreadWatch::ThreadWatch(const cluster::Keepers& keepers, Duration baseline_every)
    : baseline_every_(baseline_every), wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)) {
  for (const auto& keeper : keepers.nodes) {
    auto connection = keeper ? net::connect_to(*keeper, kSupervisorTimeout) : Error{};
    links_.push_back({.connection = connection ? *std::move(connection) : FileDescriptor()});
  }
  if (keepers.any() && wake_.valid()) {
    ask(WatchClock::now(), false);
    await_responses();
    thread_ = std::thread([this] { run(); });
  }
}

ThreadWatch::~ThreadWatch() { (void)finish(); }

void ThreadWatch::update(TimePoint now, std::optional<TimePoint> stalled_from) {
  const TimePoint from = stalled_from.value_or(load::kNever);
  bool has_news = stalled_from_.exchange(from) != from;
  if (!stalled_from && !has_news && now >= baseline_at_) {
    baseline_at_ = now + baseline_every_;
    wants_baseline_ = true;
    has_news = true;
  }
  if (has_news && thread_.joinable()) {
    (void)::eventfd_write(wake_.get(), 1);
  }
}

void ThreadWatch::run() {
  TimePoint sampled_stall = load::kNever;
  TimePoint next = load::kNever;
  while (!ending_) {
    wait(next);
    const TimePoint now = WatchClock::now();
    const TimePoint stall = stalled_from_;
    if (stall != load::kNever && stall != sampled_stall) {
      episodes_.emplace_back();
    }
    if (stall != sampled_stall || now >= next) {
      ask(now, false);
      sampled_stall = stall;
      next = load::kNever;
      if (stall != load::kNever) {
        episodes_.back().length = now - stall;
        next = now + std::max(kSampleGapMin, (now - stall) / 3);
      }
    } else if (wants_baseline_.exchange(false)) {
      ask(now, stall == load::kNever);
    }
  }
  ask(WatchClock::now(), false);
  await_responses();
}

void ThreadWatch::ask(TimePoint now, bool is_baseline) {
  for (Link& link : links_) {
    if (link.connection.valid() && !link.asked) {
      link.asked = now;
      link.is_baseline = is_baseline;
      cluster::tell(link.connection, "threads");
    }
  }
}

void ThreadWatch::wait(TimePoint deadline) {
  std::vector<pollfd> waiting;
  waiting.reserve(links_.size() + 1);
  for (const Link& link : links_) {
    waiting.push_back({.fd = link.connection.get(), .events = POLLIN, .revents = 0});
  }
  waiting.push_back({.fd = wake_.get(), .events = POLLIN, .revents = 0});
  (void)cluster::poll_until(waiting, deadline);
  if (eventfd_t count = 0; waiting.back().revents != 0) {
    (void)::eventfd_read(wake_.get(), &count);
  }
  for (std::size_t node = 0; node < links_.size(); ++node) {
    if (waiting[node].revents != 0) {
      receive(static_cast<int>(node));
    }
  }
}

void ThreadWatch::await_responses() {
  const TimePoint deadline = WatchClock::now() + kSupervisorTimeout;
  while (std::ranges::any_of(links_, [](const Link& link) { return link.asked.has_value(); })) {
    if (WatchClock::now() >= deadline) {
      return;
    }
    wait(deadline);
  }
}

void ThreadWatch::receive(int node) {
  Link& link = links_[static_cast<std::size_t>(node)];
  std::array<char, 4096> buffer{};
  const ssize_t got = ::recv(link.connection.get(), buffer.data(), buffer.size(), MSG_DONTWAIT);
  if (got < 0 && (errno == EAGAIN || errno == EINTR)) {
    return;
  }
  link.response.append(buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
  if (got > 0 && !link.response.ends_with('\n') && link.response.size() < kResponseMax) {
    return;
  }
  const TimePoint now = WatchClock::now();
  auto sample = cluster::parse_thread_sample(std::exchange(link.response, ""));
  const auto asked = std::exchange(link.asked, std::nullopt);
  if (!sample || !asked) {
    link.connection.reset();
    return;
  }
  const TimePoint at = link.offset.correct(*asked, sample->at, now);
  keep({.node = node, .at = at, .is_baseline = link.is_baseline, .sample = *std::move(sample)});
}

void ThreadWatch::keep(NodeSample sample) {
  if (sample.is_baseline) {
    baseline_.push_back(std::move(sample));
    if (baseline_.size() > kBaselineSamplesMax) {
      // Every second round of samples.
      std::size_t position = 0;
      std::erase_if(baseline_,
                    [&](const NodeSample&) { return position++ / links_.size() % 2 == 1; });
    }
    return;
  }
  episodes_.back().samples.push_back(std::move(sample));
  if (++episode_samples_ > kEpisodeSamplesMax) {
    const auto present = episodes_.end() - 1;
    std::ranges::sort(episodes_.begin(), present, std::greater(), &Episode::length);
    episodes_.erase(episodes_.begin() + (present - episodes_.begin()) / 2, present);
    episode_samples_ = 0;
    for (const Episode& episode : episodes_) {
      episode_samples_ += episode.samples.size();
    }
  }
}

std::vector<NodeSample> ThreadWatch::finish() {
  if (thread_.joinable()) {
    ending_ = true;
    (void)::eventfd_write(wake_.get(), 1);
    thread_.join();
  }
  std::vector<NodeSample> samples = std::exchange(baseline_, {});
  for (Episode& episode : std::exchange(episodes_, {})) {
    std::ranges::move(episode.samples, std::back_inserter(samples));
  }
  std::ranges::sort(samples, {}, &NodeSample::at);
  return samples;
}

}  // namespace raftperf::observe
