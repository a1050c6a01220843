// SPDX-License-Identifier: Apache-2.0
#include "host/log_clock.h"

#include <fmt/format.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <sstream>
#include <system_error>
#include <utility>

#include "base/units.h"

namespace raftperf::cluster {

LogClock::LogClock(std::filesystem::path log)
    : log_(std::move(log)),
      changes_(::inotify_init1(IN_CLOEXEC | IN_NONBLOCK)),
      stop_(::eventfd(0, EFD_CLOEXEC)) {
  if (!stop_.valid() || ::inotify_add_watch(changes_.get(), log_.c_str(), IN_MODIFY) < 0) {
    return;
  }
  try {
    thread_ = std::thread([this] { watch(); });
  } catch (const std::system_error&) {
    return;  // The node matters more than the dates of its log.
  }
}

LogClock::~LogClock() {
  if (thread_.joinable()) {
    (void)::eventfd_write(stop_.get(), 1);
    thread_.join();
  }
}

void LogClock::watch() {
  constexpr std::chrono::milliseconds kResolution{2};  // It bounds the cost of a busy log.
  std::array waiting{pollfd{.fd = changes_.get(), .events = POLLIN, .revents = 0},
                     pollfd{.fd = stop_.get(), .events = POLLIN, .revents = 0}};
  while (waiting[1].revents == 0) {
    std::array<char, 4096> events{};
    (void)!::read(changes_.get(), events.data(), events.size());
    note_size();
    std::this_thread::sleep_for(kResolution);
    (void)::poll(waiting.data(), waiting.size(), -1);
  }
}

void LogClock::note_size() {
  constexpr std::size_t kMarksMax = 100'000;
  std::error_code error;
  const std::uint64_t size = std::filesystem::file_size(log_, error);
  const std::scoped_lock lock(mutex_);
  if (error || size <= (marks_.empty() ? 0 : marks_.back().size)) {
    return;
  }
  if (marks_.size() == kMarksMax) {  // The older half loses half of its resolution.
    for (std::size_t i = 0; i < kMarksMax / 4; ++i) {
      marks_[i] = marks_[(2 * i) + 1];
    }
    marks_.erase(marks_.begin() + (kMarksMax / 4), marks_.begin() + (kMarksMax / 2));
  }
  marks_.push_back({.size = size, .time = std::chrono::steady_clock::now()});
}

std::string LogClock::marks_text(std::string_view offset) const {
  constexpr int kMarksPerResponse = 500;  // They fit into a new socket's buffer.
  const std::scoped_lock lock(mutex_);
  const auto now = std::chrono::steady_clock::now();
  auto mark = std::ranges::upper_bound(marks_, parse_digits<std::uint64_t>(offset).value_or(0), {},
                                       &LogMark::size);
  std::string text;
  for (int count = 0; count < kMarksPerResponse && mark != marks_.end(); ++count, ++mark) {
    text += fmt::format("{} {} ", mark->size, (now - mark->time) / std::chrono::microseconds{1});
  }
  return text;
}

std::vector<LogMark> read_log_marks(const Keepers& keepers, std::size_t node,
                                    std::uint64_t offset) {
  constexpr int kResponsesMax = 250;  // A log that grows fast has ever more marks.
  const auto& keeper = keepers.nodes.at(node);
  std::vector<LogMark> marks;
  for (int responses = 0; keeper && responses < kResponsesMax; ++responses) {
    const auto text = ask_keeper(*keeper, fmt::format("{} log-marks {}", keepers.word, offset),
                                 std::chrono::seconds{1});
    const auto now = std::chrono::steady_clock::now();
    const std::size_t known = marks.size();
    std::istringstream numbers(text ? *text : "");
    std::uint64_t size = 0;
    for (std::int64_t age_us = 0; numbers >> size >> age_us; offset = size) {
      marks.push_back({.size = size, .time = now - std::chrono::microseconds{age_us}});
    }
    if (marks.size() == known) {
      break;
    }
  }
  return marks;
}

}  // namespace raftperf::cluster
